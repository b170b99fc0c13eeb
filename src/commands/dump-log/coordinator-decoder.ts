/**
 * Decodes the records of __consumer_offsets, __transaction_state and __share_group_state to JSON that contains the
 * key's type, the value's version, and the fields of both.
 */

import { withStatusNames } from '../../admin/records/transaction-status.ts';
import { javaError } from '../../console/dump/java-error.ts';
import { decodeMessage, decodePrefix } from '../../protocol/codec.ts';
import { messageJson } from '../../protocol/message-json.ts';
import { consumerProtocolAssignment, consumerProtocolSubscription } from '../../protocol/messages/consumer-protocol.ts';
import * as group from '../../protocol/records/group.ts';
import * as share from '../../protocol/records/share.ts';
import * as shareGroup from '../../protocol/records/share-group.ts';
import * as streamsGroup from '../../protocol/records/streams-group.ts';
import * as transaction from '../../protocol/records/transaction.ts';
import type { Message } from '../../protocol/schema.ts';
import type { Decoder } from './decoder.ts';

interface Schemas {
  readonly keys: ReadonlyMap<number, Message>;
  readonly values: ReadonlyMap<number, Message>;
}

/** Replaces parts of a value's JSON with something more readable. */
type Explain = (type: number, json: string) => string;

function schemasOf(...modules: readonly object[]): Schemas {
  const all = modules.flatMap((module) => Object.values(module) as Message[]);
  const ofKind = (kind: Message['kind']) =>
    new Map(all.flatMap((one) => (one.kind === kind ? [[one.apiKey as number, one] as const] : [])));
  return { keys: ofKind('coordinator-key'), values: ofKind('coordinator-value') };
}

function versionOf(bytes: Buffer, what: string): number {
  if (bytes.length < 2) throw new RangeError(`Could not read version from ${what}'s buffer.`);
  return bytes.readInt16BE(0);
}

function bodyJson(message: Message, version: number, bytes: Buffer, what: string): string {
  try {
    return messageJson(message, version, decodeMessage(message, version, bytes, 2));
  } catch (error) {
    const why = (error as Error).message;
    throw new RangeError(`Could not read record with version ${version} from ${what}'s buffer due to: ${why}.`);
  }
}

function coordinatorDecoder({ keys, values }: Schemas, explain: Explain = (_, json) => json): Decoder {
  return ({ offset, key, value }) => {
    if (key === null) {
      const text = `Failed to decode message at offset ${offset} using the specified decoder (message had a missing key)`;
      throw javaError(`the record at offset ${offset} has no key, but this decoder requires one`, {
        exception: 'java.lang.RuntimeException',
        text,
        hint: 'check that the decoder matches the topic',
      });
    }
    try {
      const type = versionOf(key, 'key');
      const keySchema = keys.get(type);
      const valueSchema = values.get(type);
      if (keySchema === undefined || valueSchema === undefined) {
        return { key: `Unknown record type ${type} at offset ${offset}, skipping.`, value: undefined };
      }
      const keyText = `{"type":"${type}","data":${bodyJson(keySchema, 0, key, 'key')}}`;
      if (value === null) return { key: keyText, value: '<DELETE>' };
      const version = versionOf(value, 'value');
      const data = explain(type, bodyJson(valueSchema, version, value, 'value'));
      return { key: keyText, value: `{"version":"${version}","data":${data}}` };
    } catch (error) {
      return { key: `Error at offset ${offset}, skipping. ${(error as Error).message}`, value: undefined };
    }
  };
}

const GROUP_METADATA = group.groupMetadataKey.apiKey;
const MEMBER_BYTES = /"(subscription|assignment)":"([A-Za-z0-9+/=]*)"/g;

/** Decodes the subscriptions and assignments of consumers. Those of other protocols stay encoded. */
function explainMembers(type: number, json: string): string {
  if (type !== GROUP_METADATA || !json.startsWith('{"protocolType":"consumer"')) return json;
  return json.replace(MEMBER_BYTES, (whole, field: string, text: string) => {
    const message: Message = field === 'subscription' ? consumerProtocolSubscription : consumerProtocolAssignment;
    try {
      const bytes = Buffer.from(text, 'base64');
      const version = bytes.readInt16BE(0);
      return `"${field}":${messageJson(message, version, decodePrefix(message, version, bytes, 2).value)}`;
    } catch {
      return whole;
    }
  });
}

export function offsetsDecoder(): Decoder {
  return coordinatorDecoder(schemasOf(group, shareGroup, streamsGroup), explainMembers);
}

export function transactionLogDecoder(): Decoder {
  return coordinatorDecoder(schemasOf(transaction), (_, json) => withStatusNames(json));
}

export function shareGroupStateDecoder(): Decoder {
  return coordinatorDecoder(schemasOf(share));
}

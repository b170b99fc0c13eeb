/**
 * Decodes the records of __consumer_offsets, __transaction_state and __share_group_state to JSON that contains the
 * key's type, the value's version, and the fields of both.
 */

import { bodyJson, type Schemas, schemasOf, versionOf } from '../../admin/records/coordinator-records.ts';
import { javaError } from '../../cli/dump/java-error.ts';
import { decodePrefix } from '../../protocol/codec.ts';
import { messageJson } from '../../protocol/message-json.ts';
import { consumerProtocolAssignment, consumerProtocolSubscription } from '../../protocol/messages/consumer-protocol.ts';
import * as group from '../../protocol/records/group.ts';
import * as share from '../../protocol/records/share.ts';
import * as shareGroup from '../../protocol/records/share-group.ts';
import * as streamsGroup from '../../protocol/records/streams-group.ts';
import * as transaction from '../../protocol/records/transaction.ts';
import type { Message } from '../../protocol/schema.ts';
import type { Decoder } from './decoder.ts';

/** Replaces parts of a value's JSON with something more readable. */
type Explain = (type: number, json: string) => string;

function partJson(message: Message, version: number, bytes: Buffer, what: string): string {
  try {
    return bodyJson(message, bytes, version);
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
      const keyText = `{"type":"${type}","data":${partJson(keySchema, 0, key, 'key')}}`;
      if (value === null) return { key: keyText, value: '<DELETE>' };
      const version = versionOf(value, 'value');
      const data = explain(type, partJson(valueSchema, version, value, 'value'));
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
  return coordinatorDecoder(schemasOf(transaction));
}

export function shareGroupStateDecoder(): Decoder {
  return coordinatorDecoder(schemasOf(share));
}

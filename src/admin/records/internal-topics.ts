/** Decodes the records of the coordinators' internal topics to JSON. */
import { decodeMessage } from '../../protocol/codec.ts';
import { messageJson } from '../../protocol/message-json.ts';
import * as group from '../../protocol/records/group.ts';
import * as share from '../../protocol/records/share.ts';
import * as shareGroup from '../../protocol/records/share-group.ts';
import * as streamsGroup from '../../protocol/records/streams-group.ts';
import * as transaction from '../../protocol/records/transaction.ts';
import type { Message } from '../../protocol/schema.ts';
import type { Origin } from './decode.ts';
import { withStatusNames } from './transaction-status.ts';

/** Indexes the schemas by kind and record type. */
function schemasOf(...modules: object[]): ReadonlyMap<string, Message> {
  const messages: Message[] = modules
    .flatMap((module) => Object.values(module))
    .filter((value) => typeof value === 'object' && value !== null && 'kind' in value);
  return new Map(messages.map((message) => [`${message.kind} ${message.apiKey}`, message]));
}

const TOPICS = new Map([
  ['__consumer_offsets', schemasOf(group, shareGroup, streamsGroup)],
  ['__transaction_state', schemasOf(transaction)],
  ['__share_group_state', schemasOf(share)],
]);

export function hasInternalFormat(topic: string): boolean {
  return TOPICS.has(topic);
}

/** Returns undefined for other topics, unknown record types and corrupt records. */
export function decodeInternal(bytes: Buffer, { topic, part, key }: Origin): string | undefined {
  const schemas = TOPICS.get(topic);
  if (schemas === undefined || key === null) return undefined;
  try {
    // A key starts with the record type, and a value with its version.
    const message = schemas.get(`coordinator-${part} ${key.readInt16BE(0)}`);
    if (message === undefined) return undefined;
    const version = part === 'key' ? 0 : bytes.readInt16BE(0);
    const json = messageJson(message, version, decodeMessage(message, version, bytes, 2));
    return message === transaction.transactionLogValue ? withStatusNames(json) : json;
  } catch {
    return undefined;
  }
}

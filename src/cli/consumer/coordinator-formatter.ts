/**
 * Kafka's formatters for internal topics. Each record of a matching type is printed as JSON, without a separator.
 * Records of unknown types and records without a key are skipped.
 */

import { bodyJson, type Schemas, schemasOf, versionOf } from '../../admin/records/coordinator-records.ts';
import { EXIT } from '../../base/kts-error.ts';
import * as group from '../../protocol/records/group.ts';
import * as share from '../../protocol/records/share.ts';
import * as shareGroup from '../../protocol/records/share-group.ts';
import * as transaction from '../../protocol/records/transaction.ts';
import type { Message } from '../../protocol/schema.ts';
import { CommandError } from '../command-error.ts';
import type { BulkOutput } from './bulk-output.ts';
import type { FormatRecord } from './formatter.ts';

const PACKAGE = 'org.apache.kafka.tools.consumer.';

interface Topic {
  readonly schemas: Schemas;
  readonly isWanted: (type: number) => boolean;
}

const all = () => true;

function topicOf(className: string): Topic | undefined {
  switch (className.startsWith(PACKAGE) ? className.slice(PACKAGE.length) : '') {
    case 'OffsetsMessageFormatter':
      return { schemas: schemasOf(group), isWanted: (type) => type === 0 || type === 1 };
    case 'GroupMetadataMessageFormatter':
      return { schemas: schemasOf(group), isWanted: (type) => type === 2 };
    case 'ShareGroupMessageFormatter':
      return { schemas: schemasOf(shareGroup), isWanted: all };
    case 'group.share.ShareGroupStateMessageFormatter':
      return { schemas: schemasOf(share), isWanted: all };
    case 'TransactionLogMessageFormatter':
      return { schemas: schemasOf(transaction), isWanted: all };
    default:
      return undefined;
  }
}

/** Returns undefined if the class is not a formatter for an internal topic. */
export function coordinatorFormatter(className: string, output: BulkOutput): FormatRecord | undefined {
  const topic = topicOf(className);
  if (topic === undefined) return undefined;
  const { keys, values } = topic.schemas;
  return (record) => {
    const { key, value } = record;
    if (key === null) return;
    const text = readable(record.offset, () => {
      const type = versionOf(key, 'key');
      const keyMessage = keys.get(type);
      if (keyMessage === undefined || !topic.isWanted(type)) return undefined;
      const keyJson = bodyJson(keyMessage, key, 0);
      const valueJson = value === null ? 'null' : versionedJson(values.get(type) as Message, value);
      return `{"key":{"type":${type},"data":${keyJson}},"value":${valueJson}}`;
    });
    if (text === undefined) return;
    const bytes = Buffer.from(text);
    output.bytes(bytes, 0, bytes.length);
  };
}

function versionedJson(message: Message, bytes: Buffer): string {
  const version = versionOf(bytes, 'value');
  return `{"version":${version},"data":${bodyJson(message, bytes, version)}}`;
}

/** Reports a failure to decode as an error that names the record. */
export function readable<T>(offset: number, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    const text = `Could not read record at offset ${offset} due to: ${(cause as Error).message}`;
    throw new CommandError(`cannot decode the record at offset ${offset}: ${(cause as Error).message}`, {
      stage: 'run',
      exitCode: EXIT.failed,
      strictText: text,
      exception: 'java.lang.RuntimeException',
      hint: 'check that the formatter matches the topic, or use --skip-message-on-error to skip such records',
    });
  }
}

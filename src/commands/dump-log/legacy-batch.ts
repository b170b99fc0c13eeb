/** Prints messages in the legacy formats v0 and v1, which old log directories may still contain. */

import type { LogBatch } from '../../cli/dump/log-file.ts';
import { isOldIntact, oldCrcAt } from '../../protocol/batch/batch.ts';
import { type OldHeader, oldHeaderAt, oldMessageAt, oldRecords } from '../../protocol/batch/old-messages.ts';
import { knownCodec } from './codec-names.ts';

export interface LegacyRecord {
  readonly offset: number;
  readonly timestamp: number;
  readonly timestampType: string;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly crc: number;
  readonly isIntact: boolean;
}

function typeOf({ magic, isLogAppendTime }: OldHeader): string {
  if (magic === 0) return 'NoTimestampType';
  return isLogAppendTime ? 'LogAppendTime' : 'CreateTime';
}

export function printLegacyBatch({ bytes, at, size, position }: LogBatch, out: (text: string) => void): void {
  const header = oldHeaderAt(bytes, at);
  out(`offset: ${header.offset}`);
  out(
    ` position: ${position} ${typeOf(header)}: ${header.timestamp} size: ${size} magic: ${header.magic}` +
      ` compresscodec: ${knownCodec(header.codec)} crc: ${oldCrcAt(bytes, at)} isvalid: ${isOldIntact(bytes, at, size)}\n`,
  );
}

/** Returns the inner messages of a compressed wrapper message, or the message itself if it is not compressed. */
export function legacyRecords({ bytes, at, size }: Omit<LogBatch, 'position'>): LegacyRecord[] {
  return oldRecords(oldMessageAt(bytes, at, size)).map((record) => ({
    offset: record.offset,
    timestamp: record.timestamp,
    timestampType: typeOf(record),
    key: record.key,
    value: record.value,
    crc: oldCrcAt(record.bytes, 0),
    isIntact: isOldIntact(record.bytes, 0, record.bytes.length),
  }));
}

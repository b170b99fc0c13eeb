/**
 * Reads the entries of offset and time indexes. The indexes of a running Kafka broker are padded with zeros, which mark
 * the end of the entries.
 */
import { int32At, int64At } from '../../protocol/batch/batch.ts';

export const OFFSET_ENTRY_BYTES = 8;
export const TIME_ENTRY_BYTES = 12;

export interface OffsetEntry {
  readonly offset: number;
  readonly position: number;
}

export interface TimeEntry {
  readonly timestamp: number;
  readonly offset: number;
}

export function offsetEntries(bytes: Buffer, baseOffset: number): OffsetEntry[] {
  const entries: OffsetEntry[] = [];
  for (let at = 0; at + OFFSET_ENTRY_BYTES <= bytes.length; at += OFFSET_ENTRY_BYTES) {
    const relative = int32At(bytes, at);
    if (relative === 0 && at > 0) break;
    entries.push({ offset: baseOffset + relative, position: int32At(bytes, at + 4) });
  }
  return entries;
}

export function timeEntries(bytes: Buffer, baseOffset: number): TimeEntry[] {
  const entries: TimeEntry[] = [];
  for (let at = 0; at + TIME_ENTRY_BYTES <= bytes.length; at += TIME_ENTRY_BYTES) {
    const relative = int32At(bytes, at + 8);
    if (relative === 0 && at > 0) break;
    entries.push({ timestamp: int64At(bytes, at), offset: baseOffset + relative });
  }
  return entries;
}

/** Reads the offsets of segments, and of batches in any message format. */
import { basename } from 'node:path';
import type { LogBatch } from '../../cli/dump/log-file.ts';
import { int64At, lastOffsetAt, MAGIC_V2, magicAt } from '../../protocol/batch/batch.ts';

export function lastOffsetOf({ bytes, at }: LogBatch): number {
  return magicAt(bytes, at) < MAGIC_V2 ? int64At(bytes, at) : lastOffsetAt(bytes, at);
}

/** Returns the base offset in a segment's file name, or 0 if the name does not start with one. */
export function firstOffsetOf(path: string): number {
  return Number(/^\d+/.exec(basename(path))?.[0] ?? 0);
}

/** The offsets of segments and of batches in every message format. */
import { basename } from 'node:path';
import type { LogBatch } from '../../console/dump/log-file.ts';
import { int64At, lastOffsetAt, MAGIC_V2, magicAt } from '../../protocol/batch/batch.ts';

export function lastOffsetOf({ bytes, at }: LogBatch): number {
  return magicAt(bytes, at) < MAGIC_V2 ? int64At(bytes, at) : lastOffsetAt(bytes, at);
}

/** Returns the offset that a segment is named after, or 0 when the file has another name. */
export function firstOffsetOf(path: string): number {
  return Number(/^\d+/.exec(basename(path))?.[0] ?? 0);
}

/** Helpers for the parts of a write that are ranges of files. */
import type { FileRange } from './runtime.ts';

/** Releases the file ranges among the parts of a write that is not sent, or has ended. */
export function releaseRanges(parts: readonly (Uint8Array | FileRange)[]): void {
  for (const part of parts) if (!(part instanceof Uint8Array)) part.release();
}

/**
 * Starts writing a file's dirty pages to the disk, as the kernel's own background write-back would. The call has no
 * `WAIT` flag, because waiting consumes the file's write-back error, which the next fsync must report.
 */
import { libc } from './libc.ts';

const SYNC_FILE_RANGE_WRITE = 2;

/** Blocks while the disk's queue is full. `length` must be positive, because 0 means the rest of the file. */
export function startWritingPages(descriptor: number, position: number, length: number): void {
  const calls = libc();
  if (typeof calls === 'string') throw new Error(calls);
  if (calls.sync_file_range(descriptor, BigInt(position), BigInt(length), SYNC_FILE_RANGE_WRITE) !== 0) {
    throw new Error('sync_file_range has failed');
  }
}

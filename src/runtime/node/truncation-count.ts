/**
 * Counts the process's truncations of files, in memory that other threads can read. A thread that sends a range of a file
 * cannot call `FileRange.check`. While the count is unchanged, the event loop's last check still holds.
 */

let count: Int32Array | null = null;

/** Counting begins with the first call. */
export function truncationCount(): Int32Array {
  count ??= new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  return count;
}

/** Must be called before the file changes. */
export function countTruncation(): void {
  if (count !== null) Atomics.add(count, 0, 1);
}

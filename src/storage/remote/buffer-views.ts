/**
 * Byte ranges that span several chunks. They are passed on as views, because a copy of every batch at a chunk boundary
 * would cause a full garbage collection about once a second, which delays all other clients.
 */

/** Returns views of a range of the bytes that the buffers hold in sequence. */
export function viewsOf(buffers: readonly Buffer[], position: number, length: number): Buffer[] {
  const views: Buffer[] = [];
  let start = position;
  for (const buffer of buffers) {
    if (start + length <= 0) break;
    if (start < buffer.length) views.push(buffer.subarray(Math.max(0, start), start + length));
    start -= buffer.length;
  }
  return views;
}

/** Returns the only view, or a copy of several. */
export function joinViews(views: readonly Buffer[]): Buffer {
  return views.length === 1 ? (views[0] as Buffer) : Buffer.concat(views);
}

/** Copies bytes that may be in shared memory, where `TypedArray.set` takes up to ten times as long as `Buffer.copy`. */

/** Below this size, `set` is faster, because it avoids a native call. */
const NATIVE_COPY_BYTES = 512;

export function copyInto(target: Uint8Array, position: number, bytes: Uint8Array): void {
  if (bytes.length < NATIVE_COPY_BYTES) target.set(bytes, position);
  else Buffer.prototype.copy.call(bytes, target, position);
}

/** Copies the parts one after the other, and returns the position after the last. */
export function copyAllInto(target: Uint8Array, position: number, parts: readonly Uint8Array[]): number {
  let at = position;
  for (const part of parts) {
    copyInto(target, at, part);
    at += part.length;
  }
  return at;
}

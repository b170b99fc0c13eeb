/** What the implementations of ObjectStore share. */
import { printable } from '../base/printable.ts';
import { type ObjectSource, ObjectStoreError } from './object-store.ts';
import { isPlainKey } from './store-location.ts';

export function asSource(content: ObjectSource | Uint8Array): ObjectSource {
  if (!(content instanceof Uint8Array)) return content;
  return {
    size: content.length,
    read: async (target, position) => target.set(content.subarray(position, position + target.length)),
  };
}

/** Returns the key. Throws if it could name something outside the store. */
export function checkedKey(key: string, location: string): string {
  if (isPlainKey(key)) return key;
  throw new ObjectStoreError('rejected', `invalid object key '${printable(key)}' in ${location}`);
}

export function closedError(location: string): ObjectStoreError {
  return new ObjectStoreError('unavailable', `the connection to ${location} is closed`);
}

export function endsEarlyError(object: string, expectedBytes: number): ObjectStoreError {
  return new ObjectStoreError('corrupt', `${object} is shorter than the expected ${expectedBytes} bytes`);
}

export function tooLargeError(object: string, maxBytes: number): ObjectStoreError {
  return new ObjectStoreError('corrupt', `${object} is larger than the expected maximum of ${maxBytes} bytes`);
}

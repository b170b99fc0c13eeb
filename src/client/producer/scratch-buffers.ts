/**
 * Converts keys and values to bytes for a batch. Strings are encoded into a reused buffer, and bytes are used in place.
 * The results of `key` and `value` are valid until the next call, which is long enough for an append.
 */

import type { Bytes } from '../../protocol/batch/record-encoding.ts';
import { describeValue } from '../describe-value.ts';
import type { Data } from './record.ts';

const SCRATCH_BYTES = 64 * 1024;
/** UTF-8 needs at most three bytes per UTF-16 code unit. */
const MAX_UNIT_BYTES = 3;

interface Slot {
  source: Buffer;
  start: number;
  end: number;
}

export class ScratchBuffers {
  readonly #keys = Buffer.allocUnsafeSlow(SCRATCH_BYTES);
  readonly #values = Buffer.allocUnsafeSlow(SCRATCH_BYTES);
  readonly #key: Slot = { source: this.#keys, start: 0, end: 0 };
  readonly #value: Slot = { source: this.#values, start: 0, end: 0 };

  key(data: Data): Bytes | null {
    return data === null ? null : fill('key', this.#key, this.#keys, data);
  }

  value(data: Data): Bytes | null {
    return data === null ? null : fill('value', this.#value, this.#values, data);
  }
}

function fill(part: 'key' | 'value', slot: Slot, scratch: Buffer, data: Uint8Array | string): Bytes {
  if (typeof data === 'string') {
    const fits = data.length * MAX_UNIT_BYTES <= SCRATCH_BYTES;
    slot.source = fits ? scratch : Buffer.from(data);
    slot.end = fits ? scratch.write(data, 0) : slot.source.length;
  } else {
    if (!ArrayBuffer.isView(data)) throw wrongData(part, data);
    slot.source = Buffer.isBuffer(data) ? data : Buffer.from(data.buffer, data.byteOffset, data.byteLength);
    slot.end = slot.source.length;
  }
  return slot;
}

/** The error for data that is not bytes after serialization. */
function wrongData(part: 'key' | 'value', data: unknown): TypeError {
  const way = data instanceof Promise ? 'serializers must be synchronous' : `set ${part}Serializer for other types`;
  return new TypeError(
    `the ${part} of a record is ${describeValue(data)}; it must be a string, bytes or null (${way})`,
  );
}

/** Synchronous calls into Node's zlib that report how much input they consumed and share one limit on their output. */
import { zlibModule } from '../../runtime/modules/builtin-modules.ts';

const MIN_CHUNK_BYTES = 1024;
const MAX_CHUNK_BYTES = 1 << 20;

/** Collects the output of the members or frames of one compressed stream. */
export class BoundedOutput {
  readonly #parts: Buffer[] = [];
  remainingBytes: number;

  constructor(maxBytes: number) {
    this.remainingBytes = maxBytes;
  }

  get last(): Buffer {
    return this.#parts.at(-1) as Buffer;
  }

  /** Throws the same error as zlib's `maxOutputLength` if the total exceeds the limit. */
  add(part: Buffer): void {
    this.remainingBytes -= part.length;
    if (this.remainingBytes < 0) throw Object.assign(new RangeError('too large'), { code: 'ERR_BUFFER_TOO_LARGE' });
    this.#parts.push(part);
  }

  bytes(): Buffer {
    return this.#parts.length === 1 ? this.last : Buffer.concat(this.#parts);
  }
}

/** The result of a zlib call with the documented `info` option, which Node's type declarations omit. */
interface ZlibInfo {
  readonly buffer: Buffer;
  readonly engine: { readonly bytesWritten: number };
}

/**
 * Decompresses into `output` and returns the number of input bytes consumed. Node collects chunks and concatenates
 * them, so the call is fastest when `expectedBytes` covers the whole result.
 */
export function decompressOnce(
  method: 'gunzipSync' | 'inflateRawSync' | 'zstdDecompressSync',
  input: Uint8Array,
  expectedBytes: number,
  output: BoundedOutput,
): number {
  const chunkSize = Math.min(Math.max(expectedBytes, MIN_CHUNK_BYTES), MAX_CHUNK_BYTES);
  const options = { maxOutputLength: Math.max(output.remainingBytes, 1), chunkSize, info: true };
  const { buffer, engine } = zlibModule()[method](input, options) as unknown as ZlibInfo;
  output.add(buffer);
  return engine.bytesWritten;
}

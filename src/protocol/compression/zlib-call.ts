/** Synchronous calls into Node's zlib that report how much input they consumed and share one limit on their output. */
import { zlibModule } from '../../runtime/modules/builtin-modules.ts';
import { ZlibDecoder, type ZlibFormat } from '../../runtime/modules/zlib-decoder.ts';
import { KEPT_SCRATCH_BYTES, type ScratchBuffer } from './scratch-buffer.ts';

const MIN_CHUNK_BYTES = 1024;
const MAX_CHUNK_BYTES = 1 << 20;

/** The same error as for zlib's `maxOutputLength`. */
const tooLarge = (): Error => Object.assign(new RangeError('too large'), { code: 'ERR_BUFFER_TOO_LARGE' });

const chunkBytes = (expectedBytes: number): number =>
  Math.min(Math.max(expectedBytes, MIN_CHUNK_BYTES), MAX_CHUNK_BYTES);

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

  /** Throws if the total exceeds the limit. */
  add(part: Buffer): void {
    this.remainingBytes -= part.length;
    if (this.remainingBytes < 0) throw tooLarge();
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
  const chunkSize = chunkBytes(expectedBytes);
  const options = { maxOutputLength: Math.max(output.remainingBytes, 1), chunkSize, info: true };
  const { buffer, engine } = zlibModule()[method](input, options) as unknown as ZlibInfo;
  output.add(buffer);
  return engine.bytesWritten;
}

const decoders: Partial<Record<ZlibFormat, ZlibDecoder | null>> = {};

/**
 * Decompresses all of `input` into `scratch`, without creating a context. Returns null if the runtime cannot do that, or
 * if the input is not plainly valid. The caller then uses `decompressOnce`, which decides what is corrupt.
 */
export function decompressIntoScratch(
  format: ZlibFormat,
  input: Uint8Array,
  expectedBytes: number,
  maxBytes: number,
  scratch: ScratchBuffer,
): Buffer | null {
  if (decoders[format] === undefined) decoders[format] = ZlibDecoder.open(format);
  const decoder = decoders[format];
  if (decoder === null) return null;
  // zstd checks a frame differently if its content fits into the first output buffer. That buffer has the same size as
  // in `decompressOnce`, so that the verdict does not depend on the path or on the size of `scratch`.
  const firstBytes = Math.min(chunkBytes(expectedBytes), maxBytes + 1);
  // The decoder has finished only when it leaves room in the output, so the output may exceed the limit by one byte.
  const output = decoder.decode(input, scratch.reserve(firstBytes, firstBytes), (full) => {
    if (full.length > maxBytes) throw tooLarge();
    return scratch.reserve(full.length + 1, maxBytes + 1, full);
  });
  // A context's window can become as large as its output.
  if (output !== null && output.length > KEPT_SCRATCH_BYTES) decoder.release();
  return output;
}

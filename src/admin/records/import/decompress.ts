/** Streaming decompression of gzip and zstd input. The format is detected from the first bytes, not from a file name. */
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { splitZstdFrames, startsWithZstdFrame } from '../../../protocol/compression/zstd.ts';

export type Chunks = AsyncIterable<Buffer>;

const MAGIC_BYTES = 4;
const OUTPUT_CHUNK_BYTES = 1 << 16;

/** The input is corrupt or truncated, so that the rest of it cannot be read. */
export class CorruptInputError extends Error {}

/** Lets the first bytes of a stream be inspected before the stream is read. */
export class ChunkReader {
  readonly #iterator: AsyncIterator<Buffer>;
  #buffered: Buffer = Buffer.alloc(0);

  constructor(chunks: Chunks) {
    this.#iterator = chunks[Symbol.asyncIterator]();
  }

  /** Returns the buffered bytes without consuming them: at least `size`, unless the input ends earlier. */
  async peek(size: number): Promise<Buffer> {
    while (this.#buffered.length < size) {
      const next = await this.#iterator.next();
      if (next.done) break;
      this.#buffered = this.#buffered.length === 0 ? next.value : Buffer.concat([this.#buffered, next.value]);
    }
    return this.#buffered;
  }

  /** Consumes bytes that `peek` has returned. */
  skip(size: number): void {
    this.#buffered = this.#buffered.subarray(size);
  }

  async *rest(): Chunks {
    try {
      if (this.#buffered.length > 0) yield this.#buffered;
      for (let next = await this.#iterator.next(); !next.done; next = await this.#iterator.next()) yield next.value;
    } finally {
      await this.#iterator.return?.();
    }
  }
}

async function* decode(chunks: Chunks, decoder: ReturnType<typeof createGunzip>): Chunks {
  let inputError: unknown;
  const written = (async () => {
    try {
      for await (const chunk of chunks) {
        if (decoder.destroyed) return;
        await new Promise<void>((resolve) => {
          decoder.once('close', resolve).write(chunk, () => {
            decoder.off('close', resolve);
            resolve();
          });
        });
      }
      decoder.end();
    } catch (error) {
      inputError = error;
      // Ending the decoder, rather than destroying it, delivers the output that precedes the error.
      decoder.end();
    }
  })();
  try {
    for await (const chunk of decoder) yield chunk as Buffer;
  } catch (error) {
    throw inputError ?? new CorruptInputError((error as Error).message, { cause: error });
  }
  await written;
  if (inputError !== undefined) throw inputError;
}

/** Yields the decompressed input, or the input itself if it is not compressed. */
export async function* decompress(chunks: Chunks): Chunks {
  const reader = new ChunkReader(chunks);
  const head = await reader.peek(MAGIC_BYTES);
  const options = { chunkSize: OUTPUT_CHUNK_BYTES };
  if (head[0] === 0x1f && head[1] === 0x8b) return yield* decode(reader.rest(), createGunzip(options));
  if (!startsWithZstdFrame(head)) return yield* reader.rest();
  try {
    for await (const frame of splitZstdFrames(reader.rest())) yield* decode(frame, createZstdDecompress(options));
  } catch (error) {
    const isReadError = (error as NodeJS.ErrnoException).syscall !== undefined;
    throw isReadError ? error : new CorruptInputError((error as Error).message, { cause: error });
  }
}

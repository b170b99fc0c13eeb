/**
 * Compression codecs for record batches, all synchronous. gzip and zstd use Node's zlib. snappy and lz4 use optional
 * native packages, loaded on first use, and fall back to TypeScript implementations.
 *
 * Decompression never exceeds the caller's limit: it throws DecompressedTooLargeError beyond the limit, and
 * ProtocolError for corrupt data.
 */
import { zlibModule } from '../../runtime/modules/builtin-modules.ts';
import { ProtocolError } from '../kafka-error.ts';
import { decompressGzip } from './gzip.ts';
import { compressLz4, decompressLz4 } from './lz4.ts';
import type { ScratchBuffer } from './scratch-buffer.ts';
import { compressSnappy, decompressSnappy } from './snappy.ts';
import { compressZstd, decompressZstd } from './zstd.ts';

/** The codec ids used in a batch's attributes. */
export const CODEC = { none: 0, gzip: 1, snappy: 2, lz4: 3, zstd: 4 } as const;
export type CodecName = keyof typeof CODEC;

const CODEC_NAMES: readonly CodecName[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

/** Returns the name that Kafka's tools print, or `unknown` for an invalid id. */
export function codecName(codec: number): CodecName | 'unknown' {
  return CODEC_NAMES[codec] ?? 'unknown';
}

/** Returns null for an unknown codec name. */
export function codecOf(name: string): number | null {
  const index = CODEC_NAMES.indexOf(name as CodecName);
  return index < 0 ? null : index;
}

/** The decompressed size would exceed the caller's limit. */
export class DecompressedTooLargeError extends ProtocolError {}

/** Kafka's default levels. The lz4 implementation has a single speed, so its level is accepted and ignored. */
const DEFAULT_GZIP_LEVEL = -1;
const DEFAULT_ZSTD_LEVEL = 3;

/** Compresses with any codec except none. An undefined `level` selects the codec's default. */
export function compress(codec: number, level: number | undefined, bytes: Uint8Array): Buffer {
  switch (codec) {
    case CODEC.gzip:
      return zlibModule().gzipSync(bytes, { level: level ?? DEFAULT_GZIP_LEVEL });
    case CODEC.snappy:
      return compressSnappy(bytes);
    case CODEC.lz4:
      return compressLz4(bytes);
    case CODEC.zstd:
      return compressZstd(bytes, level ?? DEFAULT_ZSTD_LEVEL);
    default:
      throw new ProtocolError(`unknown compression type id ${codec}`);
  }
}

/**
 * Decompresses to at most `maxBytes` (at least 1). With `scratch`, which is faster, the result is valid only until the
 * caller uses `scratch` again.
 */
export function decompress(codec: number, bytes: Uint8Array, maxBytes: number, scratch?: ScratchBuffer): Uint8Array {
  const tooLarge = () =>
    new DecompressedTooLargeError(`${codecName(codec)} data decompresses to more than ${maxBytes} bytes`);
  switch (codec) {
    case CODEC.gzip:
      return guarded(codec, tooLarge, () => decompressGzip(bytes, maxBytes, scratch));
    case CODEC.snappy:
      return decompressSnappy(bytes, { maxBytes, tooLarge, scratch });
    case CODEC.lz4:
      return decompressLz4(bytes, { maxBytes, tooLarge, scratch });
    case CODEC.zstd:
      return guarded(codec, tooLarge, () => decompressZstd(bytes, maxBytes, scratch));
    default:
      throw new ProtocolError(`unknown compression type id ${codec}`);
  }
}

function guarded(codec: number, tooLarge: () => Error, run: () => Buffer): Buffer {
  try {
    return run();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE') throw tooLarge();
    throw new ProtocolError(`corrupt ${codecName(codec)} data: ${(error as Error).message}`, { cause: error });
  }
}

/** The registry of compression codecs. All four are built in, and a program may replace any of them. */
import { promisify } from 'node:util';
import { DEFAULT_MAX_DECOMPRESSED_BYTES } from '../../protocol/batch/record.ts';
import { CODEC, compress, decompress } from '../../protocol/compression/compression.ts';
import { zlibModule } from '../../runtime/modules/builtin-modules.ts';
import type { CompressionTypes } from './enums.ts';
import { KafkaJSNotImplemented } from './errors.ts';

export interface Codec {
  compress(encoder: { readonly buffer: Buffer }): Promise<Buffer>;
  decompress(buffer: Buffer): Promise<Buffer>;
}

function builtIn(type: number): () => Codec {
  const codec: Codec = {
    // gzip is slow enough to be worth a trip to the thread pool.
    compress: async ({ buffer }) =>
      type === CODEC.gzip ? promisify(zlibModule().gzip)(buffer) : compress(type, undefined, buffer),
    decompress: async (buffer) => Buffer.from(decompress(type, buffer, DEFAULT_MAX_DECOMPRESSED_BYTES)),
  };
  return () => codec;
}

const BUILT_IN: Readonly<Record<number, () => Codec>> = Object.fromEntries(
  [CODEC.gzip, CODEC.snappy, CODEC.lz4, CODEC.zstd].map((type) => [type, builtIn(type)]),
);

// biome-ignore lint/suspicious/noExplicitAny: codec packages declare their own types
type Registry = Record<Exclude<CompressionTypes, typeof CompressionTypes.None>, () => any>;

/** For each compression type, a function that returns an object with async `compress` and `decompress` methods. */
export const CompressionCodecs = { ...BUILT_IN } as Registry;

const registered: Readonly<Record<number, (() => Codec) | undefined>> = CompressionCodecs;

export function codecFor(type: number): Codec {
  const create = registered[type];
  if (create === undefined) throw new KafkaJSNotImplemented(`Unknown compression type ${type}`);
  return create();
}

/** Whether the program has registered its own codec. */
export function isReplaced(type: number): boolean {
  return registered[type] !== BUILT_IN[type];
}

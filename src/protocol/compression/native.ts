/**
 * The optional native packages for checksums and codecs: loaded on first use, and skipped silently where they are not
 * installed or do not run. Callers have a TypeScript form for that case, which gives the same bytes.
 *
 * They are required at run time by name, so that a bundle leaves them out and finds them beside the installed package.
 */
import { createRequire } from 'node:module';

export interface NativeCrc {
  crc32c(input: Uint8Array): number;
}

export interface NativeSnappy {
  compressSync(input: Uint8Array, options: { copyOutputData: boolean }): Buffer;
  uncompressSync(input: Uint8Array, options: { asBuffer: true; copyOutputData: boolean }): Buffer;
}

export interface NativeLz4 {
  /** Takes the inflated size (little-endian, four bytes; an upper bound serves as well) before the block. */
  uncompressSync(input: Uint8Array): Buffer;
}

const require = createRequire(import.meta.url);

function load<T>(name: string): T | null {
  try {
    return require(name) as T;
  } catch {
    return null;
  }
}

/** Loads the package once and remembers the result. */
function once<T>(name: string): () => T | null {
  let found: T | null | undefined;
  return () => {
    if (found === undefined) found = load<T>(name);
    return found;
  };
}

export const nativeCrc = once<NativeCrc>('@node-rs/crc32');
export const nativeSnappy = once<NativeSnappy>('snappy');
export const nativeLz4 = once<NativeLz4>('lz4-napi');

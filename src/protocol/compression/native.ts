/**
 * Optional native packages for checksums and codecs. They are loaded on first use and silently skipped if they are
 * missing or fail to load; callers then use an equivalent TypeScript implementation.
 *
 * They are required by name at run time, so that no bundler tries to include their binaries.
 */
import { installedPackages } from '../../runtime/modules/installed-files.ts';

export interface NativeCrc {
  crc32c(input: Uint8Array, previous?: number): number;
}

export interface NativeSnappy {
  compressSync(input: Uint8Array, options: { copyOutputData: boolean }): Buffer;
  uncompressSync(input: Uint8Array, options: { asBuffer: true; copyOutputData: boolean }): Buffer;
}

export interface NativeLz4 {
  /**
   * The input is the decompressed size (four bytes, little-endian; an upper bound also works) followed by the block.
   */
  uncompressSync(input: Uint8Array): Buffer;
}

function load<T>(name: string): T | null {
  try {
    return installedPackages()(name) as T;
  } catch {
    return null;
  }
}

/** Loads the package once and caches the result. */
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

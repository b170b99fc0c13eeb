/** Finds SQLite's WebAssembly file. The build puts a compressed copy beside the worker that runs queries. */
import fs from 'node:fs';
import path from 'node:path';
import zlib from 'node:zlib';
import { installedPackages, ownFile } from '../modules/installed-files.ts';

declare const __KTS_BUILT__: true | undefined;

export const COMPRESSED_BINARY = 'sqlite3.wasm.br';

export function readSqliteBinary(): Uint8Array {
  if (typeof __KTS_BUILT__ === 'undefined')
    return fs.readFileSync(installedPackages().resolve('@sqlite.org/sqlite-wasm/sqlite3.wasm'));
  return zlib.brotliDecompressSync(fs.readFileSync(path.join(ownFile() as string, '..', COMPRESSED_BINARY)));
}

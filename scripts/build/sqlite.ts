/** Copies SQLite's WebAssembly file, which is in the public domain, to the folder of the worker that runs queries. */
import path from 'node:path';
import { promisify } from 'node:util';
import zlib from 'node:zlib';
import { COMPRESSED_BINARY, readSqliteBinary } from '../../src/runtime/sqlite/binary.ts';
import { readJson, writeFile } from './files.ts';
import type { Notice } from './notices.ts';

export const SQLITE_NOTICE: Notice = {
  title: `SQLite, from @sqlite.org/sqlite-wasm ${readJson('package.json').devDependencies['@sqlite.org/sqlite-wasm']}`,
  text: 'SQLite is in the public domain. See https://sqlite.org/copyright.html\n',
};

/** Returns the file that it has written. */
export async function copySqlite(outdir: string): Promise<string> {
  const file = path.join(outdir, 'addons', 'sql', COMPRESSED_BINARY);
  return writeFile(file, await promisify(zlib.brotliCompress)(readSqliteBinary()));
}

/** Copies SQLite's WebAssembly file, which is in the public domain, to the folder of the worker that runs queries. */
import path from 'node:path';
import { promisify } from 'node:util';
import zlib from 'node:zlib';
import { COMPRESSED_BINARY, readSqliteBinary } from '../../src/runtime/sqlite/binary.ts';
import { writeFile } from './files.ts';

/** Returns the file that it has written. */
export async function copySqlite(outdir: string): Promise<string> {
  const file = path.join(outdir, 'addons', 'sql', COMPRESSED_BINARY);
  return writeFile(file, await promisify(zlib.brotliCompress)(readSqliteBinary()));
}

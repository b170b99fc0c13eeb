/** The folders and files that the steps of the build share. */
import fs from 'node:fs';
import path from 'node:path';

export const ROOT: string = path.resolve(import.meta.dirname, '../..');
export const SOURCE: string = path.join(ROOT, 'src');
export const DIST: string = path.join(ROOT, 'dist');

export const entryFile = (name: string): string => path.join(SOURCE, 'entry', `${name}.ts`);

export const readJson = (...names: string[]) => JSON.parse(fs.readFileSync(path.resolve(ROOT, ...names), 'utf8'));

export function filesBelow(directory: string): string[] {
  const entries = fs.readdirSync(directory, { recursive: true, withFileTypes: true });
  return entries.filter((entry) => entry.isFile()).map((entry) => path.join(entry.parentPath, entry.name));
}

/** Creates the folder if necessary, and returns `file`. */
export function writeFile(file: string, data: string | Uint8Array): string {
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, data);
  return file;
}

/** The modules that every combined node imports dynamically as it starts. */
export const NODE_PARTS: readonly string[] = [
  'server/broker/broker-node.ts',
  'server/broker/coordinating-broker.ts',
  'server/controller/controller-node.ts',
  'broker/handlers/admin-apis.ts',
  'controller/handlers/controller-handlers.ts',
].map((name) => path.join(SOURCE, name));

/** Files that contain secrets. They are readable only by their owner from the moment they have content. */
import type { Files } from './runtime.ts';

const OWNER_READS_AND_WRITES = 0o600;
const OWNER_ONLY = 0o700;

export function makePrivateDirectory(files: Files, path: string): void {
  if (files.statSync(path) !== null) return;
  files.makeDirectorySync(path);
  files.chmodSync(path, OWNER_ONLY);
}

/** Replaces the file atomically. A node that watches the file sees either the old or the new content. */
export function writePrivateFile(files: Files, path: string, content: Uint8Array | string): void {
  const temporary = `${path}.new`;
  files.removeSync(temporary);
  files.writeFileSync(temporary, '');
  files.chmodSync(temporary, OWNER_READS_AND_WRITES);
  files.writeFileSync(temporary, content);
  files.renameSync(temporary, path);
}

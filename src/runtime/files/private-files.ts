/** Files that contain secrets. They are readable only by their owner from the moment they have content. */
import { dirname, join } from 'node:path';
import type { Files } from '../runtime.ts';

const OWNER_READS_AND_WRITES = 0o600;
const OWNER_ONLY = 0o700;

/** On Windows, modes do not restrict other users, so the inherited access control list is replaced. */
function restrictToOwner(files: Files, path: string, mode: number): void {
  files.chmodSync(path, mode);
  if (!files.hasAccessLists?.()) return;
  const { execFileSync } = process.getBuiltinModule('node:child_process');
  const { username } = process.getBuiltinModule('node:os').userInfo();
  const icacls = join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32', 'icacls.exe');
  const grant = `${username}:${mode === OWNER_ONLY ? '(OI)(CI)' : ''}F`;
  try {
    execFileSync(icacls, [path, '/inheritance:r', '/grant:r', grant], { stdio: 'ignore', windowsHide: true });
  } catch (cause) {
    // The path is new and empty. If it stayed, the next attempt would use it unrestricted.
    files.removeTreeSync(path);
    throw new Error(`cannot restrict ${path} to the user ${username}; choose a location on an NTFS drive`, { cause });
  }
}

export function makePrivateDirectory(files: Files, path: string): void {
  if (files.statSync(path) !== null) return;
  files.makeDirectorySync(path);
  restrictToOwner(files, path, OWNER_ONLY);
}

/** The file has its mode from the start, because another user who opened it before a later chmod could still read it. */
function createPrivateFile(files: Files, path: string): void {
  files.openSync(path, 'create', OWNER_READS_AND_WRITES).close();
  restrictToOwner(files, path, OWNER_READS_AND_WRITES);
}

/** Creates an empty file if there is none. A file that another process creates at the same time is never replaced. */
export function makePrivateFile(files: Files, path: string): void {
  if (files.statSync(path) !== null) return;
  makePrivateDirectory(files, dirname(path));
  createPrivateFile(files, path);
}

/** Replaces the file atomically. A node that watches the file sees either the old or the new content. */
export function writePrivateFile(files: Files, path: string, content: Uint8Array | string): void {
  const temporary = `${path}.new`;
  files.removeSync(temporary);
  createPrivateFile(files, temporary);
  files.writeFileSync(temporary, content);
  files.renameSync(temporary, path);
}

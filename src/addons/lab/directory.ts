/** The lab's temporary directory. Its lock ends with the process, so the next lab can remove what a killed one has left. */
import { join } from 'node:path';
import { randomHex } from '../../base/random-hex.ts';
import { tryOr } from '../../base/try-or.ts';
import type { Files, Runtime } from '../../runtime/runtime.ts';

const NAME = /^kts-lab-[0-9a-f]{16}$/;
const LOCK = '.lock';
/** Created after the lock is taken, so that a lab which is just starting does not look abandoned. */
const DATA = 'data';

export interface LabDirectory {
  readonly path: string;
  remove(): void;
}

export function makeLabDirectory({ files, random }: Runtime, parent: string): LabDirectory {
  for (const name of tryOr(() => files.listSync(parent), [])) {
    // The directory of another user cannot be read.
    if (NAME.test(name)) tryOr(() => removeIfAbandoned(files, join(parent, name)), undefined);
  }
  const root = join(parent, `kts-lab-${randomHex(random, 8)}`);
  files.makeDirectorySync(root);
  files.chmodSync(root, 0o700);
  const lock = files.lockSync(join(root, LOCK));
  files.makeDirectorySync(join(root, DATA));
  const remove = (): void => {
    lock?.release();
    files.removeTreeSync(root);
  };
  return { path: join(root, DATA), remove };
}

function removeIfAbandoned(files: Files, root: string): void {
  const isLab = [LOCK, DATA].every((name) => files.statSync(join(root, name)) !== null);
  const lock = isLab ? files.lockSync(join(root, LOCK)) : null;
  if (lock === null) return;
  lock.release();
  files.removeTreeSync(root);
}

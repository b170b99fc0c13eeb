/** Performs the changes of `Files.startChanges`, in whichever thread calls these functions. */
import type { ChangesRequest, FileChange, FileHandle, Files, OpenMode, ThreadedWrite } from '../runtime.ts';

const PREFETCH_BYTES = 64 * 1024;

export interface ChangesOutcome {
  readonly error: Error | null;
  /** The number of changes that succeeded. */
  readonly completed: number;
}

/** Stops at the first error. The changes can be repeated from the beginning. */
export function applyChanges(files: Files, changes: readonly FileChange[]): ChangesOutcome {
  for (const [completed, change] of changes.entries()) {
    try {
      applyChange(files, change);
    } catch (error) {
      return { error: error as Error, completed };
    }
  }
  return { error: null, completed: changes.length };
}

/** Implements `Files.startChanges` without a thread: applies the changes now, and reports the outcome later. */
export function changeOnEventLoop(files: Files, { changes, done }: ChangesRequest): ThreadedWrite {
  const { error, completed } = applyChanges(files, changes);
  let isReported = false;
  const wait = (): void => {
    if (isReported) return;
    isReported = true;
    done(error, completed);
  };
  void Promise.resolve().then(wait);
  return { wait, cancel: () => false };
}

function applyChange(files: Files, change: FileChange): void {
  const { path } = change;
  const withFile = (mode: OpenMode, use: (file: FileHandle) => void): void => {
    const file = files.openSync(path, mode);
    try {
      use(file);
    } finally {
      file.close();
    }
  };
  switch (change.kind) {
    case 'create':
      withFile('create', () => {});
      break;
    case 'write':
      withFile('create', (file) => file.writevSync([change.bytes], change.position));
      break;
    case 'empty':
      // ext4 flushes a file on close if it was truncated to zero, so a file that is already empty is left alone.
      withFile('create', (file) => file.sizeSync() > 0 && file.truncateSync(0));
      break;
    case 'prefetch':
      withFile('r', prefetchEnds);
      break;
    case 'sync':
      withFile('rw', (file) => file.syncSync());
      break;
    case 'rename':
      if (files.statSync(path) !== null) files.renameSync(path, change.to);
      break;
    case 'remove':
      files.removeSync(path);
  }
}

function prefetchEnds(file: FileHandle): void {
  const size = file.sizeSync();
  const bytes = new Uint8Array(Math.min(size, PREFETCH_BYTES));
  for (const position of new Set([0, size - bytes.length])) file.readSync(bytes, 0, bytes.length, position);
}

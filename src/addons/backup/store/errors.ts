/** The errors of a directory or a bucket of backups. */
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { isMissingOrCorrupt, ObjectStoreError } from '../../../object-store/object-store.ts';

const DISK_FULL = 'free some space, for example with kts backup prune; the earlier backups are unchanged';
const PERMISSIONS = 'check the permissions; backups are private to the user who made them';
const PATH = 'check the path';
const HINTS: Readonly<Record<string, string>> = {
  ...{ ENOSPC: DISK_FULL, EDQUOT: DISK_FULL, EFBIG: 'use a file system that allows larger files' },
  ...{ EACCES: PERMISSIONS, EPERM: PERMISSIONS, EROFS: 'use a writable file system', EIO: 'check the disk' },
  ...{ ENOENT: PATH, ENOTDIR: PATH, EISDIR: PATH, EEXIST: PATH, ELOOP: PATH, ENAMETOOLONG: PATH },
};

/** A file of a backup is corrupt or missing. */
export class CorruptBackupError extends KtsError {
  constructor(message: string) {
    super(message, {
      hint: 'kts backup verify shows which backups can still be restored with --backup ID; kts restore --skip-corrupt restores what is intact',
    });
  }
}

export function corruptFile(path: string, reason: string): CorruptBackupError {
  return new CorruptBackupError(`${path} is corrupt: ${reason}`);
}

export function isFileError(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && ('path' in error || String((error as NodeJS.ErrnoException).code) in HINTS);
}

/** Whether an error shows that a backup is unusable. A lack of permission says nothing about the backup. */
export function isCorruption(error: unknown): error is Error {
  return error instanceof CorruptBackupError || (isFileError(error) && error.code === 'EIO');
}

/** Turns the failure of a call on a bucket into a KtsError. An outage or a denial says nothing about a backup. */
export async function explained<Result>(call: Promise<Result>): Promise<Result> {
  try {
    return await call;
  } catch (cause) {
    if (!(cause instanceof ObjectStoreError)) throw cause;
    if (isMissingOrCorrupt(cause)) throw new CorruptBackupError(cause.message);
    if (cause.failure === 'rejected') throw new KtsError(cause.message, { cause });
    const hint = 'try again when the store is available';
    throw new KtsError(cause.message, { hint, exitCode: EXIT.unreachable, cause });
  }
}

/** Runs `work`, and gives an error of the file system the name of the directory and a hint. */
export async function explainingFileErrors<Result>(
  verb: 'read' | 'write',
  directory: string,
  work: () => Promise<Result>,
): Promise<Result> {
  try {
    return await work();
  } catch (cause) {
    if (!isFileError(cause)) throw cause;
    const hint = HINTS[cause.code ?? ''] ?? PERMISSIONS;
    throw new KtsError(`cannot ${verb} the backups in ${directory}: ${cause.message}`, { hint, cause });
  }
}

/**
 * Explains why a node's directory cannot be created or written: the cause, the directory's owner, the current user, and
 * the fix.
 */
import { dirname } from 'node:path';
import { KtsError } from '../../base/kts-error.ts';
import { unwritableFolder } from '../../runtime/files/write-access.ts';

const PERMISSION_ERRORS: ReadonlySet<string | undefined> = new Set(['EACCES', 'EPERM', 'EROFS']);
const MKDIR_ERRORS: ReadonlySet<string | undefined> = new Set(['ENOENT', 'EEXIST', 'ENOTDIR']);

/** Returns a KtsError for a directory error, and any other error unchanged. */
export function explainDirectoryError(error: unknown): unknown {
  const { code, path, syscall } = errnoOf(error);
  if (syscall === 'mkdir' && path !== undefined && MKDIR_ERRORS.has(code)) {
    const why = code === 'ENOENT' ? 'its file system does not support directories' : 'a file with that name exists';
    const hint = 'choose another directory with log.dirs, or with --data-dir for a node without a file';
    return new KtsError(`${path} cannot be created: ${why}`, { hint, cause: error });
  }
  if (!PERMISSION_ERRORS.has(code) || path === undefined) return error;
  const folder = unwritableFolder(dirname(path));
  if (folder === null) return error;
  const { path: name, ownerId, userId } = folder;
  if (ownerId === userId || code === 'EROFS') {
    return new KtsError(`${name} cannot be written`, {
      hint: 'check its permissions with ls -ld, and whether it is mounted read-only',
      cause: error,
    });
  }
  return new KtsError(
    `${name} cannot be written: it belongs to user ${ownerId}, and this node runs as user ${userId}`,
    {
      hint: `chown -R ${userId} ${name}, or run the node as user ${ownerId} (docker run --user ${ownerId}, in compose user: "${ownerId}")`,
      cause: error,
    },
  );
}

function errnoOf(error: unknown): Pick<NodeJS.ErrnoException, 'code' | 'path' | 'syscall'> {
  const { code, path, syscall, cause } = (error ?? {}) as NodeJS.ErrnoException;
  if (code !== undefined && path !== undefined) return { code, path, ...(syscall === undefined ? {} : { syscall }) };
  return cause === undefined || cause === error ? {} : errnoOf(cause);
}

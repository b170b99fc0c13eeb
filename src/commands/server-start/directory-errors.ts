/**
 * Explains why a node's directory cannot be created or written: the cause, the directory's owner, the current user, and
 * the fix.
 */
import { dirname } from 'node:path';
import { KtsError } from '../../base/kts-error.ts';
import { refusedFolder } from '../../runtime/write-access.ts';

const REFUSALS: ReadonlySet<string | undefined> = new Set(['EACCES', 'EPERM', 'EROFS']);
const UNMAKEABLE: ReadonlySet<string | undefined> = new Set(['ENOENT', 'EEXIST', 'ENOTDIR']);

/** Returns a KtsError for a directory error, and any other error unchanged. */
export function explainRefusal(error: unknown): unknown {
  const { code, path, syscall } = errnoOf(error);
  if (syscall === 'mkdir' && path !== undefined && UNMAKEABLE.has(code)) {
    const why = code === 'ENOENT' ? 'its file system takes no directories' : 'a file is in its place';
    const hint = 'name another directory: log.dirs in the file of the node, or --data-dir without one';
    return new KtsError(`${path} cannot be made: ${why}`, { hint, cause: error });
  }
  if (!REFUSALS.has(code) || path === undefined) return error;
  const folder = refusedFolder(dirname(path));
  if (folder === null) return error;
  const { path: name, ownerId, userId } = folder;
  if (ownerId === userId || code === 'EROFS') {
    return new KtsError(`${name} cannot be written`, { hint: 'ls -ld and mount tell why', cause: error });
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

/** Reads a cluster file up to its size limit, in whichever encoding an editor saved it. */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { decodeText } from '../../base/text-encoding.ts';
import type { Files } from '../../runtime/runtime.ts';
import { type ClusterFile, parseClusterFile } from './cluster-file.ts';
import { MAX_FILE_BYTES, tooLargeError } from './yaml-events.ts';

function readBytes(files: Files, path: string): Buffer {
  try {
    return files.readFileSync(path, files.statSync(path)?.isSpecial ? MAX_FILE_BYTES + 1 : undefined);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') {
      throw new KtsError(`there is no file ${path}`, { exitCode: EXIT.notFound, cause });
    }
    throw new KtsError(`${path} cannot be read: ${(cause as Error).message}`, { exitCode: EXIT.usage, cause });
  }
}

export function readClusterFile(files: Files, path: string): ClusterFile {
  if ((files.statSync(path)?.size ?? 0) > MAX_FILE_BYTES) throw tooLargeError(path);
  const bytes = readBytes(files, path);
  if (bytes.length > MAX_FILE_BYTES) throw tooLargeError(path);
  return parseClusterFile(decodeText(bytes, 'utf8'), path);
}

/** Opens the backups at a directory or an `s3://` URL. Only a URL loads the S3 client. */
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import type { Runtime } from '../../../runtime/runtime.ts';
import type { BackupStore } from './backup-store.ts';
import { BackupDirectory } from './directory.ts';
import { explainingFileErrors } from './errors.ts';

/**
 * Matches the scheme of a URL, or of a mistyped one. A single letter is a Windows drive, and an unknown name before a
 * colon needs a slash after it, because `backup-10:30` is a directory.
 */
const URL_START = /^\s*(?:[a-z][a-z0-9+.-]+:[/\\]+|(?:s3[an]?|gc?s|https?|file)(?::|;?\/\/))/i;

/** Otherwise a backup that was meant for a bucket would succeed on the local disk. */
function rejectUrl({ files }: Runtime, place: string): void {
  // The rest of a URL may hold a secret.
  const start = URL_START.exec(place)?.[0];
  if (start === undefined || isDirectory(files, place)) return;
  throw new KtsError(`invalid backup location '${start}…': the only supported URL is s3://BUCKET/PREFIX`, {
    hint: 'name a compatible service with ?endpoint=https://HOST, and a directory by its path, with ./ first if it looks like a URL',
    exitCode: EXIT.usage,
  });
}

function isDirectory(files: Runtime['files'], path: string): boolean {
  try {
    return files.statSync(path)?.isDirectory === true;
  } catch {
    // Windows rejects a name with a colon.
    return false;
  }
}

/** `verb` is for the message of a file system's error. */
export async function withBackups<Result>(
  runtime: Runtime,
  place: string,
  verb: 'read' | 'write',
  work: (store: BackupStore) => Promise<Result>,
): Promise<Result> {
  if (place.startsWith('s3://')) return (await import('./bucket.ts')).withBucket(runtime, place, work);
  rejectUrl(runtime, place);
  return explainingFileErrors(verb, place, () => work(new BackupDirectory(runtime.files, place)));
}

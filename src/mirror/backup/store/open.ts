/** Opens the backups at a directory or an `s3://` URL. Only a URL loads the S3 client. */
import type { Runtime } from '../../../runtime/runtime.ts';
import type { BackupStore } from './backup-store.ts';
import { BackupDirectory } from './directory.ts';
import { explainingFileErrors } from './errors.ts';

/** `verb` is for the message of a file system's error. */
export async function withBackups<Result>(
  runtime: Runtime,
  place: string,
  verb: 'read' | 'write',
  work: (store: BackupStore) => Promise<Result>,
): Promise<Result> {
  if (/^s3:\/\//i.test(place)) return (await import('./bucket.ts')).withBucket(runtime, place, work);
  return explainingFileErrors(verb, place, () => work(new BackupDirectory(runtime.files, place)));
}

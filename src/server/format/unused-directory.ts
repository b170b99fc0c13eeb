/**
 * A local cluster's own files are written last, so a start that is killed early leaves formatted directories that
 * belong to no node. They would block the next cluster.
 */
import { join } from 'node:path';
import { BOOTSTRAP_SNAPSHOT, snapshotFileName } from '../../raft/log/snapshot-files.ts';
import type { Files } from '../../runtime/runtime.ts';
import { METADATA_TOPIC_DIRECTORY } from '../../storage/file-names.ts';

const IDENTITY = 'meta.properties';

/** Makes a directory formattable again if it contains nothing but the files that formatting writes. */
export function forgetUnusedFormat(files: Files, directory: string): void {
  const metadata = join(directory, METADATA_TOPIC_DIRECTORY);
  const inside = (path: string) => (files.statSync(path)?.isDirectory ? files.listSync(path) : []);
  const written = new Set([IDENTITY, METADATA_TOPIC_DIRECTORY, snapshotFileName(BOOTSTRAP_SNAPSHOT)]);
  const found = [...inside(directory), ...inside(metadata)];
  if (found.includes(IDENTITY) && found.every((name) => written.has(name))) files.removeSync(join(directory, IDENTITY));
}

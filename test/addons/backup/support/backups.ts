/** Two test clusters and a directory for backups of the first, all reset after each test. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, afterEach } from 'vitest';
import { deleteRecordsBefore } from '../../../../src/admin/topics/delete-records.ts';
import { deleteTopics, listTopics } from '../../../../src/client/admin/topics.ts';
import { type BackupOptions, backUp, type RestoreOptions, restoreBackup } from '../../../../src/entry/client.ts';
import type { ClusterOptions } from '../../../../src/entry/testing.ts';
import { twoClusters } from '../../mirror/support/two-clusters.ts';
import { eventually } from '../../testing/support/shared-cluster.ts';

export async function backups(options: ClusterOptions = {}) {
  const { source, target, start } = await twoClusters(options);
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-backup-'));
  const directory = path.join(folder, 'backups');
  afterEach(() => fs.rmSync(directory, { recursive: true, force: true }));
  afterAll(() => fs.rmSync(folder, { recursive: true, force: true }));
  const topicsOf = async (side: typeof source) =>
    (await listTopics(side.connect())).flatMap(({ name, isInternal }) => (isInternal ? [] : [name])).sort();
  const fileOf = (id: number, name = '') => path.join(directory, `backup-${String(id).padStart(6, '0')}`, name);
  return {
    ...{ source, target, start, folder, directory, topicsOf, fileOf },
    backUp: (more: Partial<BackupOptions> = {}) => backUp({ cluster: source.connect() }, { directory, ...more }),
    restore: (more: Partial<RestoreOptions> = {}, side = target) =>
      restoreBackup({ cluster: side.connect() }, { directory, ...more }),
    deleteRecords: (offset: number, topic = 'orders') =>
      deleteRecordsBefore(source.connect(), [{ topic, partition: 0, beforeOffset: offset }]),
    async deleteTopic(name: string) {
      await deleteTopics(source.connect(), [name]);
      await eventually(() => topicsOf(source)).not.toContain(name);
    },
    /** Flips a bit of the last byte. */
    corrupt(id: number, name = 'records.bin') {
      const bytes = fs.readFileSync(fileOf(id, name));
      bytes.writeUInt8((bytes.at(-1) as number) ^ 1, bytes.length - 1);
      fs.writeFileSync(fileOf(id, name), bytes);
    },
  };
}

/** A failed write, upload, listing or lookup never costs a backup, and never passes for a complete one. */
import fs from 'node:fs';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { createBackup } from '../../../src/addons/backup/create/create.ts';
import { MomentLookup } from '../../../src/addons/backup/create/moment-lookup.ts';
import { pruneBackupsIn } from '../../../src/addons/backup/prune.ts';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { pruneBackups, verifyBackups } from '../../../src/entry/client.ts';
import { FailingDisk } from '../../support/failing-disk.ts';
import { runTool } from '../../support/run-tool.ts';
import { errorReply, S3Mock } from '../../support/s3-mock.ts';
import { backups } from './support/backups.ts';

const { source, target, directory, backUp, restore, topicsOf } = await backups();
const DENIED = errorReply(403, 'AccessDenied');

beforeEach(async () => void (await source.cluster.createTopics({ orders: { records: ['a'] } })));

async function verifiedIds(place = directory): Promise<number[]> {
  const listing = await verifyBackups(place);
  expect(listing.faults).toEqual([]);
  return listing.backups.map(({ id }) => id);
}

async function twoFullBackups(): Promise<void> {
  await backUp();
  await backUp({ full: true });
}

it('keeps the chain intact at whichever step the disk fills up', async () => {
  await backUp();
  await source.cluster.produce('orders', ['b']);
  const disk = new FailingDisk();
  const { bootstrapServers } = source.cluster;
  const cluster = new ClusterClient({ runtime: disk.runtime, settings: { bootstrapServers } });
  onTestFinished(() => cluster.close());
  for (const step of [/^writev/, /^sync .*records/, /^write .*manifest/, /^write .*kts-backups/, /^rename.*2\.part$/]) {
    disk.failAt(step);
    await expect(createBackup(cluster, undefined, { directory })).rejects.toThrow(/cannot write the backups.*ENOSPC/);
    expect(await verifiedIds()).toEqual([1]);
    expect(fs.globSync('backup-*', { cwd: directory })).toEqual(['backup-000001']);
  }
  expect(await backUp()).toMatchObject({ id: 2, full: 1, records: 1 });
  await restore();
  expect(await target.values()).toEqual(['a', 'b']);
});

it('prunes on a full disk, and writes the index once there is room', async () => {
  await twoFullBackups();
  const disk = new FailingDisk();
  disk.fails = (call) => call.startsWith('write') && fs.readdirSync(directory).includes('backup-000001');
  await pruneBackupsIn(disk.runtime, { directory, keep: 1 });
  expect(await verifiedIds()).toEqual([2]);
});

it('prunes nothing if the newest backup cannot be read', async () => {
  await twoFullBackups();
  const disk = new FailingDisk();
  const prune = () => pruneBackupsIn(disk.runtime, { directory, keep: 1 });
  disk.failAt(/^read .*000002/, 'EIO');
  expect(await prune()).toMatchObject({ removed: [], warnings: [expect.stringContaining('EIO')] });
  disk.code = 'EACCES';
  await expect(prune()).rejects.toThrow('EACCES');
  expect(await verifiedIds()).toEqual([1, 2]);
});

it('reports a group whose offsets it cannot read, and keeps the backup that has them', async () => {
  await source.commit('billing', 1);
  await backUp();
  await source.cluster.addFault({ api: 'OffsetFetch', error: 'GROUP_AUTHORIZATION_FAILED' });
  expect((await backUp({ full: true })).missing).toEqual([expect.stringContaining('billing')]);
  expect((await pruneBackups({ directory, keep: 1 })).removed).toEqual([]);
  expect((await restore()).missing).toEqual([expect.stringContaining('billing')]);
});

it('restores nothing if it cannot see whether the groups have members', async () => {
  await source.commit('billing', 1);
  await backUp();
  await target.cluster.addFault({ api: 'ListGroups', error: 'UNKNOWN_SERVER_ERROR' });
  await expect(restore()).rejects.toThrow();
  expect(await topicsOf(target)).toEqual([]);
});

it('leaves a bucket unchanged after a failed upload, listing or download', async () => {
  const mock = await S3Mock.start();
  onTestFinished(() => mock.close());
  for (const [name, value] of Object.entries({ ...mock.env, AWS_SESSION_TOKEN: '' })) vi.stubEnv(name, value);
  const bucket = { directory: mock.url('kafka') };
  await backUp(bucket);
  await backUp({ ...bucket, full: true });
  await source.cluster.produce('orders', ['b']);
  const before = new Map(mock.objects);
  mock.fault = ({ operation, key }) => (operation === 'put' && key.includes('records') ? DENIED : undefined);
  await expect(backUp(bucket)).rejects.toThrow('AccessDenied');
  mock.fault = ({ operation }) => (operation === 'list' ? DENIED : undefined);
  await expect(backUp(bucket)).rejects.toThrow('AccessDenied');
  await expect(pruneBackups({ ...bucket, keep: 1 })).rejects.toThrow('AccessDenied');
  mock.fault = ({ operation, key }) => (operation === 'get' && key.includes('kts-backups') ? DENIED : undefined);
  await expect(backUp(bucket)).rejects.toThrow('AccessDenied');
  mock.fault = ({ operation, key }) =>
    operation === 'get' && key.includes('records') ? errorReply(404, 'NoSuchKey') : undefined;
  expect((await pruneBackups({ ...bucket, keep: 1 })).removed).toEqual([]);
  expect(new Map(mock.objects)).toEqual(before);
});

it('warns that transactions may lack their records in a partition that it could not read', async () => {
  await source.cluster.createTopics({ invoices: { records: ['A'] } });
  await source.cluster.produce('orders', ['b'], { transaction: 'commit' });
  await source.cluster.addFault({ api: 'Fetch', topic: 'invoices', error: 'TOPIC_AUTHORIZATION_FAILED' });
  await backUp();
  expect((await restore()).missing.join('\n')).toContain('transactions may lack their records in topic invoices');
});

it.each([
  [false, []],
  [true, [expect.stringContaining('billing may repeat work')]],
])('doubts a moving group without its log only if transactions commit meanwhile: %s', async (isBusy, missing) => {
  const transact = () => source.cluster.produce('orders', ['b', 'c', 'd', 'e', 'f'], { transaction: 'commit' });
  let offset = 0;
  await transact();
  await source.commit('billing', offset);
  await source.cluster.addFault({ api: 'Fetch', topic: '__consumer_offsets', error: 'TOPIC_AUTHORIZATION_FAILED' });
  const { take } = MomentLookup.prototype;
  const spy = vi.spyOn(MomentLookup.prototype, 'take').mockImplementation(async function (this: MomentLookup, ...args) {
    await source.commit('billing', ++offset);
    if (isBusy) await transact();
    return take.apply(this, args);
  });
  onTestFinished(() => spy.mockRestore());
  await backUp();
  expect((await restore()).missing).toEqual(missing);
});

it('names the restored time, a missing store and the conflicting durations', async () => {
  await backUp();
  const [until, address] = ['2020-01-01T00:00:00.000Z', target.cluster.bootstrapServers];
  const restored = await runTool(['restore', directory, '--until', until, '--dry-run', '--bootstrap-server', address]);
  expect(restored.stdout).toContain(`up to ${until} (backup 1`);
  const { stderr } = await runTool(['tiered', 'list', `${directory}-none`]);
  expect(stderr).toMatch(/-none\/? does not exist.*kts.remote.storage.url/s);
  const cutover = await runTool(['mirror', 'cutover', '--timeout', '2s', '--to-bootstrap-server', address]);
  expect(cutover.stderr).toContain('--timeout (2s) must be longer than --quiet-for (5s)');
});

/** Backups in a bucket: chains, interruptions, concurrent writers and outages. */
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { seal } from '../../../../src/addons/backup/store/manifest.ts';
import { type BackupOptions, listBackups, pruneBackups, verifyBackups } from '../../../../src/entry/client.ts';
import { errorReply, type MockRequest, S3Mock } from '../../../support/s3-mock.ts';
import { backups } from '../support/backups.ts';

const { source, target, directory, backUp, restore } = await backups();
const DENIED = errorReply(403, 'AccessDenied');
let mock: S3Mock;
let url: string;

beforeEach(async () => {
  mock = await S3Mock.start();
  url = mock.url('kafka');
  for (const [name, value] of Object.entries({ ...mock.env, AWS_SESSION_TOKEN: '' })) vi.stubEnv(name, value);
  await source.cluster.createTopics({ orders: { records: ['a'] } });
  return () => mock.close();
});

const toBucket = (more: Partial<BackupOptions> = {}) => backUp({ directory: url, ...more });
const keys = () => [...mock.objects.keys()].map((key) => key.replace(/^kafka\/|\/[\w-]{22}(?=\/)/g, '')).sort();
const filesOf = (id: number) => ['manifest.jsonl', 'records-000000001.bin'].map((name) => `backup-00000${id}/${name}`);
const writes = (name: string) => (request: MockRequest) =>
  request.operation === 'put' && request.key.includes(name) && !request.key.includes('.jsonl.');
const faults = async () => (await verifyBackups(url)).faults;

async function produceLarge(): Promise<string[]> {
  const values = Array.from({ length: 40 }, () => randomBytes(450_000).toString('base64'));
  await source.cluster.produce('orders', values);
  return ['a', ...values];
}

it('adds increments, and restores any of them', async () => {
  await toBucket();
  await source.cluster.produce('orders', ['b']);
  await source.commit('billing', 1);
  const second = await toBucket();
  expect(second).toMatchObject({ id: 2, full: 1, records: 1, warnings: [] });
  expect(await toBucket()).toMatchObject({ id: 3, full: 1, records: 0 });
  expect(keys()).toEqual([...filesOf(1), ...filesOf(2), 'backup-000003/manifest.jsonl', 'kts-backups.jsonl']);
  expect((await listBackups(url)).backups[1]?.summary?.bytes).toBe(second.bytes);
  await restore({ directory: url });
  await restore({ directory: url, backup: 1, prefix: 'old-' });
  expect([await target.values(), await target.values('old-orders')]).toEqual([['a', 'b'], ['a']]);
  expect(await target.unread('billing')).toEqual(['b']);
});

it('resumes a restore of several objects after the store has failed', async () => {
  const values = await produceLarge();
  await toBucket();
  expect(keys().filter((key) => key.includes('records'))).toHaveLength(3);
  let passes = 0;
  mock.fault = ({ key, headers }) => {
    if (key.endsWith('3.bin') && headers.range?.startsWith('bytes=0-') && ++passes === 2) return DENIED;
    return undefined;
  };
  await expect(restore({ directory: url })).rejects.toMatchObject({
    exitCode: 6,
    hint: expect.stringContaining('--resume --backup 1'),
  });
  expect((await restore({ directory: url, resume: true })).resumedRecords).toBeGreaterThan(0);
  expect((await target.values()).join() === values.join()).toBe(true);
});

it('restores the records after a lost object, and lists exactly the others', async () => {
  const values = await produceLarge();
  await toBucket();
  await source.cluster.produce('orders', ['z']);
  await toBucket();
  mock.objects.delete([...mock.objects.keys()].find((key) => /backup-000001.*1\.bin$/.test(key)) as string);
  const { missing } = await restore({ directory: url, skipCorrupt: true });
  const last = Number(/^no intact .*offsets 0 to (\d+)\)$/.exec(missing.join())?.[1]);
  expect(last).toBeLessThan(values.length - 1);
  expect((await target.values()).join() === [...values.slice(last + 1), 'z'].join()).toBe(true);
});

it('ignores and then removes what an interrupted backup has left', async () => {
  await toBucket();
  await source.cluster.produce('orders', ['b']);
  mock.fault = (request) => (writes('manifest')(request) || request.operation === 'delete' ? DENIED : undefined);
  await expect(toBucket()).rejects.toThrow('allow s3:PutObject');
  expect(keys()).toContain('backup-000002/records-000000001.bin');
  expect(await verifyBackups(url)).toMatchObject({ backups: [{ id: 1 }], faults: [] });
  mock.fault = () => undefined;
  expect(await toBucket()).toMatchObject({ id: 2, full: 1, records: 1 });
  expect(keys()).toEqual([...filesOf(1), ...filesOf(2), 'kts-backups.jsonl']);
  expect(await faults()).toEqual([]);
});

it('succeeds if the response to its manifest is lost, or the index cannot be written', async () => {
  let isLost = false;
  mock.fault = (request) => {
    if (writes('kts-backups')(request)) return DENIED;
    if (isLost || !writes('manifest')(request)) return undefined;
    isLost = true;
    return 'lose-response';
  };
  expect((await toBucket()).warnings).toEqual([expect.stringMatching(/^backup 1 is stored, but/)]);
  expect(await verifyBackups(url)).toMatchObject({ backups: [{ id: 1 }], faults: [] });
});

it.each([
  ['records', 'supported'],
  ['manifest', 'supported'],
  ['vote-1', 'ignored'],
  ['vote-1', 501],
] as const)('discards a backup that is overtaken while it writes its %s (conditions: %s)', async (name, conditions) => {
  mock.conditionalWrites = conditions;
  let winner: unknown;
  mock.fault = async (request) => {
    if (!writes(name)(request) && !request.key.includes(`.${name}`)) return undefined;
    mock.fault = () => undefined;
    await source.cluster.produce('orders', ['b']);
    winner = await toBucket();
    return undefined;
  };
  await expect(toBucket()).rejects.toMatchObject({ exitCode: 4, message: expect.stringMatching(/^another kts/) });
  expect(winner).toMatchObject({ id: 1, records: 2 });
  expect([keys(), await faults()]).toEqual([[...filesOf(1), 'kts-backups.jsonl'], []]);
});

it('leaves nothing behind if its manifest is rejected', async () => {
  mock.fault = (request) => (writes('manifest')(request) ? DENIED : undefined);
  await expect(toBucket()).rejects.toThrow('allow s3:PutObject');
  expect(keys()).toEqual([]);
});

it('needs no permission to delete', async () => {
  mock.fault = ({ operation }) => (operation === 'delete' ? DENIED : undefined);
  for (const id of [1, 2]) expect(await toBucket()).toMatchObject({ id, warnings: [] });
});

it('finishes the commit of a stalled writer on a store without conditional writes', async () => {
  mock.conditionalWrites = 400;
  let next: unknown;
  mock.fault = async (request) => {
    if (!writes('manifest')(request)) return undefined;
    mock.fault = () => undefined;
    await source.cluster.produce('orders', ['b']);
    next = await toBucket();
    return undefined;
  };
  expect(await toBucket()).toMatchObject({ id: 1, records: 1, warnings: [] });
  expect(next).toMatchObject({ id: 2, full: 1, records: 1, warnings: [] });
  expect([keys(), await faults()]).toEqual([[...filesOf(1), ...filesOf(2), 'kts-backups.jsonl'], []]);
});

it('discards a backup whose id is used and pruned while it writes its manifest', async () => {
  mock.fault = async (request) => {
    if (!writes('manifest')(request)) return undefined;
    mock.fault = () => undefined;
    for (const full of [true, true]) await toBucket({ full });
    await pruneBackups({ directory: url, keep: 1 });
    return undefined;
  };
  await expect(toBucket()).rejects.toMatchObject({ exitCode: 4 });
  expect(keys()).toEqual([...filesOf(2), 'kts-backups.jsonl']);
});

it('keeps an intact backup that a prune has spared while its writer was stalled', async () => {
  mock.fault = (request) => {
    if (writes('manifest')(request))
      mock.objects.set('kafka/kts-backups.jsonl', Buffer.from(seal({ first: 2, last: 2 })));
    return undefined;
  };
  expect(await toBucket()).toMatchObject({ id: 1, warnings: [] });
  expect(keys()).toEqual([...filesOf(1), 'kts-backups.jsonl']);
});

it('reports a backup as stored if the store fails right after its manifest', async () => {
  mock.fault = () => (keys().includes('backup-000001/manifest.jsonl') ? DENIED : undefined);
  expect((await toBucket()).warnings).toEqual([expect.stringMatching(/^backup 1 is stored, but/)]);
});

it("counts neither another writer's data nor a marker in a backup's size", async () => {
  mock.objects.set('kafka/backup-000001/other/records-000000001.bin', Buffer.alloc(100));
  const { bytes } = await toBucket();
  const own = [...mock.objects].flatMap(([key, body]) => (/backup-000001\/(?!other)/.test(key) ? [body] : []));
  expect(bytes).toBe(Buffer.concat(own).length);
  mock.objects.set('kafka/backup-000001/pruned', Buffer.alloc(1));
  expect((await listBackups(url)).backups[0]?.summary?.bytes).toBe(bytes);
});

it.each([1, 2])('keeps all records if the index and manifest %i are lost', async (id) => {
  for (const full of [true, true]) await toBucket({ full });
  for (const name of ['kts-backups.jsonl', filesOf(id)[0]]) mock.objects.delete(`kafka/${name}`);
  const before = [...mock.objects.keys()];
  const { warnings } = await toBucket();
  expect(warnings.join().includes('whose manifest is lost')).toBe(id === 2);
  await toBucket();
  expect([...mock.objects.keys()]).toEqual(expect.arrayContaining(before));
});

it('finishes an interrupted prune, and removes no other objects', async () => {
  for (const full of [true, true, true]) await toBucket({ full });
  mock.objects.set('kafka/backup-000001/notes.txt', Buffer.from('mine'));
  mock.fault = ({ operation, key }) => (operation === 'delete' && key.includes('records') ? DENIED : undefined);
  await expect(pruneBackups({ directory: url, keep: 1 })).rejects.toThrow('allow s3:DeleteObject');
  expect(await faults()).toEqual([]);
  mock.fault = () => undefined;
  expect(await pruneBackups({ directory: url, keep: 1 })).toMatchObject({ removed: [1], kept: [3] });
  expect(keys()).toEqual(['backup-000001/notes.txt', ...filesOf(3), 'kts-backups.jsonl']);
});

it('prunes nothing if it may not write the index', async () => {
  for (const full of [true, true]) await toBucket({ full });
  mock.fault = (request) => (writes('kts-backups')(request) ? DENIED : undefined);
  await expect(pruneBackups({ directory: url, keep: 1 })).rejects.toThrow('allow s3:PutObject');
  expect(keys()).toEqual([...filesOf(1), ...filesOf(2), 'kts-backups.jsonl']);
});

it('reports corrupt and missing objects, and then starts a new chain', async () => {
  await toBucket();
  const [key = '', records = Buffer.alloc(1)] = [...mock.objects].find(([name]) => name.includes('records')) ?? [];
  records.writeUInt8(records.readUInt8(records.length - 1) ^ 1, records.length - 1);
  expect(await faults()).toEqual([expect.stringContaining('s3://bucket/kafka/backup-000001 is corrupt: the checksum')]);
  mock.objects.delete(key);
  expect(await faults()).toEqual([expect.stringContaining('it has 0 bytes instead of')]);
  expect(await toBucket()).toMatchObject({ id: 2, full: 2 });
  mock.objects.delete('kafka/backup-000002/manifest.jsonl');
  expect(await faults()).toContain(`backup 2 is missing from ${url}`);
});

it('does not take a denied read for corruption', async () => {
  await toBucket();
  mock.fault = ({ key }) => (key.includes('manifest') ? DENIED : undefined);
  await expect(verifyBackups(url)).rejects.toThrow('allow s3:GetObject');
  await expect(toBucket()).rejects.toThrow('allow s3:GetObject');
  await expect(listBackups(mock.url('other'))).rejects.toMatchObject({ exitCode: 3 });
});

it('continues a directory that was copied into the bucket', async () => {
  await backUp();
  for (const name of fs.globSync('**/*.*', { cwd: directory })) {
    mock.objects.set(`kafka/${name.replaceAll(path.sep, '/')}`, fs.readFileSync(path.join(directory, name)));
  }
  await source.cluster.produce('orders', ['b']);
  expect(await toBucket()).toMatchObject({ id: 2, full: 1 });
  await restore({ directory: url });
  expect(await target.values()).toEqual(['a', 'b']);
});

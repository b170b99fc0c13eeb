/** Verification and pruning of a directory of backups, with corrupt and missing files. */

import fs from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { BackupDirectory } from '../../../src/addons/backup/store/directory.ts';
import { seal } from '../../../src/addons/backup/store/manifest.ts';
import { Seeded } from '../../../src/base/seeded.ts';
import { listBackups, pruneBackups, verifyBackups } from '../../../src/entry/client.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { runTool } from '../../support/run-tool.ts';
import { backups } from './support/backups.ts';

const { source, target, directory, fileOf, topicsOf, backUp, restore, corrupt, deleteTopic, deleteRecords } =
  await backups();

/** Makes a backup with one new record for each letter: `F` is full, and `i` is incremental. */
async function history(kinds: string): Promise<void> {
  await source.cluster.createTopics({ orders: {}, other: { records: ['x'] } });
  for (const [at, kind] of [...kinds].entries()) {
    await source.cluster.produce('orders', [`r${at + 1}`]);
    await backUp({ full: kind === 'F' });
  }
}

const faultsOf = async () => (await verifyBackups(directory)).faults;

it('detects every change of a byte, every truncation and every extension of every file', async () => {
  await history('Fi');
  const seed = process.env['KTS_SEED'] ?? '1';
  const random = new Seeded(seed);
  const names = [1, 2].flatMap((id) => [fileOf(id, 'manifest.jsonl'), fileOf(id, 'records.bin')]);
  for (const file of [...names, path.join(directory, 'kts-backups.jsonl')]) {
    const original = fs.readFileSync(file);
    for (let round = 0; round < 120; round++) {
      const at = random.int(original.length);
      const changed = Buffer.from(original);
      changed.writeUInt8(original.readUInt8(at) ^ (1 + random.int(255)), at);
      const variants = [changed, changed, original.subarray(0, at), Buffer.concat([original, random.bytes(1 + at)])];
      fs.writeFileSync(file, variants[round % variants.length] as Buffer);
      const faults = await faultsOf().catch((error: Error) => (/format version/.test(error.message) ? [error] : []));
      expect(faults, `seed ${seed}, round ${round} of ${file}`).not.toEqual([]);
      if (round < 8) await expect(restore()).rejects.toThrow(/is corrupt|format version/);
    }
    fs.writeFileSync(file, original);
  }
  expect([await faultsOf(), await topicsOf(target)]).toEqual([[], []]);
});

it('names the backups that depend on a corrupt one, and restores what does not', async () => {
  await history('FiiF');
  corrupt(2);
  expect((await listBackups(directory)).faults).toEqual([]);
  expect((await verifyBackups(directory)).backups.map(({ fault }) => fault)).toEqual([
    null,
    expect.stringContaining('the checksum of the records of orders-0 (offsets 1 to 1) does not match'),
    'backup 3 needs backup 2, which is corrupt or missing',
    null,
  ]);
  await expect(restore({ backup: 3 })).rejects.toThrow('is corrupt');
  await restore({ backup: 3, topics: ['other'] });
  await restore({ backup: 1, topics: ['orders'] });
  expect([await target.values('other'), await target.values()]).toEqual([['x'], ['r1']]);
});

it.each([1, 2, 3])('detects that backup %i of 3 is missing', async (id) => {
  await history('Fii');
  fs.rmSync(fileOf(id), { recursive: true });
  expect((await listBackups(directory)).faults[0]).toBe(`backup ${id} is missing from ${directory}`);
  await expect(restore()).rejects.toThrow(`backup ${id} is missing`);
});

it('detects a backup from another directory, and a backup under another number', async () => {
  await history('Fi');
  const other = `${directory}-other`;
  await backUp({ directory: other });
  fs.cpSync(path.join(other, 'backup-000001'), fileOf(1), { recursive: true });
  expect(await faultsOf()).toEqual([expect.stringContaining('builds on another backup 1')]);
  await expect(restore()).rejects.toThrow('builds on another backup 1');
  fs.cpSync(fileOf(1), fileOf(2), { recursive: true });
  expect(await faultsOf()).toEqual([expect.stringContaining('it describes backup 1')]);
});

it('stops at an unknown format version, and rejects a topic name that is a path', async () => {
  await history('F');
  const file = fileOf(1, 'manifest.jsonl');
  const { checksum: _, ...manifest } = await new BackupDirectory(nodeRuntime.files, directory).manifest(1);
  fs.writeFileSync(file, seal(manifest).replace('"version":2', '"version":3'));
  for (const call of [backUp, restore, faultsOf, () => pruneBackups({ directory, keep: 1 })])
    await expect(call()).rejects.toMatchObject({ message: expect.stringContaining('format version 3'), exitCode: 4 });
  fs.writeFileSync(file, seal({ ...manifest, topics: manifest.topics.map((one) => ({ ...one, name: '../x' })) }));
  await expect(restore()).rejects.toThrow('it has an invalid field');
});

it('prunes whole chains, and names the topics that only those had', async () => {
  await history('Fi');
  await deleteTopic('other');
  for (const full of [true, false, true]) await backUp({ full });
  const result = { removed: [1, 2], kept: [3, 4, 5], warnings: ['none of the backups that are kept has topic other'] };
  expect(await pruneBackups({ directory, keep: 2, allowLoss: ['topics'], dryRun: true })).toMatchObject(result);
  expect(await pruneBackups({ directory, keep: 2, allowLoss: ['topics'] })).toMatchObject(result);
  expect(await pruneBackups({ directory, keep: 2 })).toMatchObject({ removed: [], warnings: [] });
  expect([await faultsOf(), fs.existsSync(fileOf(1))]).toEqual([[], false]);
  expect(await backUp()).toMatchObject({ id: 6, full: 5 });
  await expect(pruneBackups({ directory, keep: 0 })).rejects.toMatchObject({ exitCode: 2 });
});

it('does not count a corrupt or an incomplete chain among those to keep', async () => {
  await history('FFF');
  corrupt(3);
  const fault = await source.cluster.addFault({ api: 'Fetch', topic: 'orders', error: 'TOPIC_AUTHORIZATION_FAILED' });
  await backUp({ full: true });
  await fault.remove();
  expect(await pruneBackups({ directory, keep: 1 })).toMatchObject({
    removed: [1],
    warnings: [expect.stringMatching(/backup 4 .* incomplete/), expect.stringMatching(/backup 3 .* is corrupt/)],
  });
});

it('keeps the last copy of a recreated topic, and prunes the chains around it', async () => {
  await history('FF');
  await deleteTopic('other');
  await source.cluster.createTopics({ other: {} });
  for (const full of [true, true]) await backUp({ full });
  const warnings = [expect.stringMatching(/backup 2 is kept, .* last copy of topic other; .* --allow-loss topics$/)];
  expect(await pruneBackups({ directory, keep: 1 })).toMatchObject({ removed: [1, 3], kept: [2, 4], warnings });
  expect(await faultsOf()).toEqual([]);
  await restore({ backup: 2 });
  expect(await target.values('other')).toEqual(['x']);

  await backUp();
  fs.rmSync(fileOf(2), { recursive: true });
  expect(await faultsOf()).toEqual([`backup 2 is missing from ${directory}`]);
  expect((await pruneBackups({ directory, keep: 1 })).warnings).toEqual([expect.stringContaining('may be lost')]);
  expect(await faultsOf()).toEqual([]);
});

it('prunes the chain of a deleted group, whose offsets stay until retention has passed them', async () => {
  await source.cluster.createTopics({ orders: { records: ['a', 'b'] } });
  for (const group of ['job', 'console-consumer-7']) await source.commit(group, 1);
  expect((await backUp()).warnings).toEqual([]);
  await runTool(['consumer-groups', '--delete', '--group', 'job', '-b', source.cluster.bootstrapServers]);
  for (const full of [true, true]) await backUp({ full });
  expect(await pruneBackups({ directory, keep: 1 })).toMatchObject({ removed: [1, 2], warnings: [] });
  expect((await restore({ dryRun: true })).groups).toEqual([]);
  await restore({ groups: ['job'] });
  expect(await target.unread('job')).toEqual(['b']);
  await deleteRecords(2);
  for (const full of [true, true]) await backUp({ full });
  expect(await pruneBackups({ directory, keep: 1 })).toMatchObject({ removed: [3, 4], warnings: [] });
  await expect(restore({ groups: ['job'] })).rejects.toThrow('has no group');
});

it('keeps an older copy of a group if the newer one is corrupt', async () => {
  await history('F');
  await source.commit('billing', 1);
  for (const groups of [undefined, undefined, []]) await backUp({ full: true, groups });
  fs.truncateSync(fileOf(3, 'records.bin'), 10);
  expect((await pruneBackups({ directory, keep: 1 })).removed).toEqual([1]);
});

const LOST = 'no intact part of the backup has the records of orders-0 (offsets 1 to 1)';
it.each<[string, () => void, string[], unknown[]]>([
  ['a corrupt block', () => corrupt(2), ['r1', 'r3'], [LOST]],
  ['a short file', () => fs.truncateSync(fileOf(2, 'records.bin'), 90), ['r1', 'r3'], [LOST]],
  ['a missing backup', () => fs.rmSync(fileOf(2), { recursive: true }), ['r1', 'r3'], [LOST]],
  ['a corrupt older manifest', () => corrupt(1, 'manifest.jsonl'), ['r1', 'r2', 'r3'], []],
  [
    'a corrupt newest manifest',
    () => corrupt(3, 'manifest.jsonl'),
    ['r1', 'r2'],
    [expect.stringContaining('so backup 2')],
  ],
])('restores what is intact despite %s', async (_, damage, values, missing) => {
  await history('Fii');
  damage();
  expect(await restore({ skipCorrupt: true })).toMatchObject({ missing });
  expect([await target.values(), await target.values('other')]).toEqual([values, ['x']]);
});

it('finds the blocks after a corrupt header', async () => {
  await history('F');
  fs.writeFileSync(fileOf(1, 'records.bin'), 'torn', { flag: 'r+' });
  const { topics, missing } = await restore({ skipCorrupt: true });
  expect([topics.map(({ records }) => records).sort(), missing.length]).toEqual([[0, 1], 1]);
});

it('restores the intact records if the records and the schemas both have the wrong size', async () => {
  await history('F');
  const { checksum: _, ...manifest } = await new BackupDirectory(nodeRuntime.files, directory).manifest(1);
  fs.writeFileSync(fileOf(1, 'manifest.jsonl'), seal({ ...manifest, schemas: { sha256: '', bytes: 50 } }));
  fs.truncateSync(fileOf(1, 'records.bin'), manifest.records.bytes - 1);
  expect((await restore({ skipCorrupt: true })).topics.map(({ records }) => records).sort()).toEqual([0, 1]);
});

it('reports transactions in a backup without a moment, as format version 1 wrote it', async () => {
  await source.cluster.createTopics({ orders: {}, other: { records: ['x'] } });
  await source.cluster.produce('orders', ['a'], { transaction: 'commit' });
  await backUp();
  const [, body = ''] = fs.readFileSync(fileOf(1, 'manifest.jsonl'), 'utf8').split('\n');
  fs.writeFileSync(
    fileOf(1, 'manifest.jsonl'),
    seal(JSON.parse(body, (key, value) => (key.startsWith('moment') ? undefined : value))),
  );
  expect((await restore()).missing).toEqual([expect.stringContaining('so topic orders may have only a part')]);
});

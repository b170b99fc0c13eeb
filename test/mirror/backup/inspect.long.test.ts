/** Verification and pruning of a directory of backups, with corrupt and missing files. */
import fs from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { Seeded } from '../../../src/base/seeded.ts';
import { listBackups, pruneBackups, verifyBackups } from '../../../src/entry/client.ts';
import { BackupDirectory } from '../../../src/mirror/backup/store/directory.ts';
import { seal } from '../../../src/mirror/backup/store/manifest.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { backups } from './support/backups.ts';

const { source, target, directory, fileOf, topicsOf, backUp, restore, corrupt, deleteTopic } = await backups();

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
  fs.writeFileSync(file, seal(manifest).replace('"version":1', '"version":2'));
  for (const call of [backUp, restore, faultsOf, () => pruneBackups({ directory, keep: 1 })])
    await expect(call()).rejects.toMatchObject({ message: expect.stringContaining('format version 2'), exitCode: 4 });
  fs.writeFileSync(file, seal({ ...manifest, topics: manifest.topics.map((one) => ({ ...one, name: '../x' })) }));
  await expect(restore()).rejects.toThrow('it has an invalid field');
});

it('prunes whole chains, and names the topics that only those had', async () => {
  await history('Fi');
  await deleteTopic('other');
  for (const full of [true, false, true]) await backUp({ full });
  const result = { removed: [1, 2], kept: [3, 4, 5], warnings: ['none of the backups that are kept has topic other'] };
  expect(await pruneBackups({ directory, keep: 2, dryRun: true })).toMatchObject(result);
  expect(await pruneBackups({ directory, keep: 2 })).toMatchObject(result);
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

it('warns before it prunes the only backup with ACLs', async () => {
  await history('FF');
  const { checksum: _, ...manifest } = await new BackupDirectory(nodeRuntime.files, directory).manifest(1);
  fs.writeFileSync(fileOf(1, 'manifest.jsonl'), seal({ ...manifest, acls: [] }));
  const { warnings } = await pruneBackups({ directory, keep: 1, dryRun: true });
  expect(warnings).toEqual(['none of the backups that are kept has ACLs']);
});

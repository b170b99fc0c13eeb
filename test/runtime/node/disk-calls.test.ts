import fs from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { addDisk, callOnDisk } from '../../../src/runtime/node/disk-calls.ts';
import { nodeFiles } from '../../../src/runtime/node/node-files.ts';
import { removeDirectory, temporaryDirectory } from '../../storage/support.ts';

/** Returns a disk whose calls hang until the test ends, and the number of them that have taken a thread. */
function hungDisk(directory: string): () => number {
  const { promise, resolve } = Promise.withResolvers<void>();
  let started = 0;
  const start = () => {
    started++;
    return promise;
  };
  const calls = Array.from({ length: 10 }, (_, i) => callOnDisk(`${directory}/${i}`, start, null));
  onTestFinished(async () => {
    resolve();
    await Promise.all(calls);
  });
  return () => started;
}

function disks(...names: string[]): string[] {
  const root = temporaryDirectory();
  onTestFinished(() => removeDirectory(root));
  return names.map((name) => {
    fs.mkdirSync(`${root}/${name}`);
    onTestFinished(addDisk(`${root}/${name}/`));
    return `${root}/${name}`;
  });
}

it('leaves a thread of the pool to the other disks', async () => {
  const [hung = '', healthy = ''] = disks('data', 'data2');
  const started = hungDisk(hung);
  expect(await callOnDisk(`${healthy}/file`, async () => 'read', null)).toBe('read');
  expect(started()).toBe(3);
});

it('runs the syncs of a healthy disk in its own threads while others hold the whole pool', async () => {
  const [first = '', second = '', healthy = ''] = disks('a', 'b', 'c');
  expect(hungDisk(first)() + hungDisk(second)()).toBe(4);
  const file = nodeFiles.openSync(`${healthy}/file`, 'create');
  const failed = expect(nodeFiles.replaceFile(`${healthy}/missing/file`, 'a')).rejects.toMatchObject({
    code: 'ENOENT',
  });
  await Promise.all([
    file.sync(),
    nodeFiles.replaceFile(`${healthy}/checkpoint`, 'a'),
    nodeFiles.removeTree(file.path),
    failed,
  ]);
  file.close();
  expect(fs.readdirSync(healthy)).toEqual(['checkpoint']);
});

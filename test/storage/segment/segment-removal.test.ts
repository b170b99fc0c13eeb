import fs from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { SpaceGuard } from '../../../src/storage/directories/space-guard.ts';
import { batch, openLog, removeDirectory, temporaryDirectory, testContext } from '../support.ts';

const FIRST = '00000000000000000000';

it.each([
  ['in the background', 2 ** 30, [`${FIRST}.log.deleted`, `${FIRST}.timeindex.deleted`]],
  ['at once if the disk is full', 0, []],
])('removes the files that are obsolete after a recovery %s', (_, usableBytes, left) => {
  const directory = temporaryDirectory();
  onTestFinished(() => removeDirectory(directory));
  const base = testContext();
  const killed = openLog(base, directory);
  killed.appendAsLeader(batch(), 0);
  killed.roll();
  killed.abandon();
  const file = (name: string) => join(killed.path, name);
  fs.writeFileSync(file(`${FIRST}.log.deleted`), 'x');
  const space = new SpaceGuard({ freeBytesSync: () => ({ totalBytes: 2 ** 31, usableBytes }) }, directory, base.logger);
  const queued: string[] = [];
  const context = { ...base, space, removeInBackground: (path: string) => void queued.push(path) };
  openLog(context, directory, { clean: false }).abandon();
  const deleted = fs.readdirSync(killed.path).filter((name) => name.endsWith('.deleted'));
  expect([deleted.sort(), queued]).toEqual([left, left.map(file)]);
});

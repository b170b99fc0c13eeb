/** Shows that the counts of `npm run costs` reveal a slowdown, by planting one of each kind in a copy of the build. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, it } from 'vitest';
import { compareCosts, isFailure } from '../../bench/costs/compare.ts';
import { copyBuild, measureCosts, obstacleToCounting } from '../../bench/costs/scenarios.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');

/** Adds 25 calls, an array of 1 KB and a system call to every write to a socket. */
const SLOWDOWN = `
const { Socket } = process.getBuiltinModule('node:net');
const { existsSync } = process.getBuiltinModule('node:fs');
const { write } = Socket.prototype;
function step() {}
Socket.prototype.write = function (chunk, encoding, callback) {
  for (let i = 0; i < 24; i++) step();
  new Array(128);
  existsSync('.');
  return write.call(this, chunk, encoding, callback);
};
`;

it.skipIf(obstacleToCounting() !== null)(
  'detects added calls, allocations, system calls and modules',
  { timeout: 300_000 },
  async () => {
    using copy = fs.mkdtempDisposableSync(path.join(os.tmpdir(), 'kts-planted-'));
    copyBuild(ROOT, copy.path);
    const before = await measureCosts(copy.path);

    fs.writeFileSync(path.join(copy.path, 'bin/slowdown.js'), SLOWDOWN);
    fs.appendFileSync(path.join(copy.path, 'bin/kts.js'), "import './slowdown.js';\n");
    const failures = compareCosts(before, await measureCosts(copy.path)).filter(isFailure);

    const requestCounts = ['produce', 'fetch', 'replicated write'].flatMap((scenario) =>
      ['function calls', 'allocated bytes', 'system calls'].map((name) => `${scenario}: ${name}`),
    );
    expect(failures.map(({ title }) => title)).toEqual(
      expect.arrayContaining([...requestCounts, 'node start: loaded files', 'topics --list: loaded files']),
    );
  },
);

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { afterAll, expect, it } from 'vitest';
import { makeDirectories } from '../../../src/runtime/files/make-directories.ts';

const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-make-'));
afterAll(() => fs.rmSync(folder, { recursive: true }));

it('creates missing directories and keeps existing ones', () => {
  const deep = path.join(folder, 'a', 'b', 'c');
  makeDirectories(deep);
  fs.writeFileSync(path.join(deep, 'kept'), '');
  makeDirectories(deep);
  makeDirectories(`${deep}/`);
  expect(fs.readdirSync(deep)).toEqual(['kept']);
});

it('fails if a file is in the way', () => {
  const file = path.join(folder, 'file');
  fs.writeFileSync(file, '');
  expect(() => makeDirectories(file)).toThrow('EEXIST');
  expect(() => makeDirectories(path.join(file, 'below'))).toThrow(/EEXIST|ENOTDIR/);
});

it.runIf(process.platform === 'linux')('terminates where the system cannot create directories', () => {
  expect(() => makeDirectories('/proc/none/data')).toThrow('ENOENT');
});

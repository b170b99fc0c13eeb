import fs from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { makePrivateDirectory, makePrivateFile, writePrivateFile } from '../../../src/runtime/files/private-files.ts';
import { windowsFiles } from '../../../src/runtime/files/windows-files.ts';
import { nodeFiles } from '../../../src/runtime/node/node-files.ts';
import type { Files } from '../../../src/runtime/runtime.ts';
import { removeDirectory, temporaryDirectory } from '../../storage/support.ts';

/** Returns an empty directory. */
function imitateWindows(): string {
  const root = temporaryDirectory();
  // Without icacls.exe, every attempt fails.
  vi.stubEnv('SystemRoot', root);
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
  onTestFinished(() => {
    platform.mockRestore();
    vi.unstubAllEnvs();
    removeDirectory(root);
  });
  return root;
}

it('leaves no directory behind if Windows cannot restrict it', () => {
  const root = imitateWindows();
  const files = windowsFiles(nodeFiles, () => {});
  expect(() => makePrivateDirectory(files, join(root, 'secrets'))).toThrow('cannot restrict');
  expect(fs.readdirSync(root)).toEqual([]);
});

it('does not run icacls on simulated paths', () => {
  imitateWindows();
  const simulated = { statSync: () => null, makeDirectorySync: vi.fn(), chmodSync: vi.fn() };
  const files = windowsFiles(simulated as unknown as Files, () => {});
  makePrivateDirectory(files, '/data');
  expect(simulated.chmodSync).toHaveBeenCalledWith('/data', 0o700);
});

it.for([
  { name: 'makePrivateFile', create: makePrivateFile },
  { name: 'writePrivateFile', create: (files: Files, path: string) => writePrivateFile(files, path, 'secret') },
])('$name does not depend on a later chmod', ({ create }) => {
  const root = temporaryDirectory();
  onTestFinished(() => removeDirectory(root));
  using _ = vi.spyOn(nodeFiles, 'chmodSync').mockReturnValue();
  create(nodeFiles, join(root, 'file'));
  expect(fs.statSync(join(root, 'file')).mode & 0o777).toBe(0o600);
});

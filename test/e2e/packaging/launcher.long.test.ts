// Runs the executable's main script with the assets of a one-file program, so that no executable has to be built.
import fs from 'node:fs';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { zstdCompressSync } from 'node:zlib';
import { beforeEach, describe, expect, it } from 'vitest';
import { removeDirectory, temporaryDirectory } from '../../storage/support.ts';

const LAUNCHER = fs.readFileSync(new URL('../../../scripts/release/launcher.cjs', import.meta.url), 'utf8');
const MAIN = 'main';
const ASSETS: Record<string, string | Buffer> = {
  manifest: JSON.stringify({ name: 'build', folders: ['.', 'bin'] }),
  index: JSON.stringify([['bin/kts.js', MAIN.length]]),
  files: zstdCompressSync(MAIN),
};

describe.skipIf(process.platform === 'win32')("the executable's launcher", () => {
  let home = '';
  const inCache = () => join(home, '.cache/kts/executable/build/bin/kts.js');
  const inTemporary = () => join(home, `kts-executable-${process.geteuid?.()}/build/bin/kts.js`);

  beforeEach(() => {
    home = fs.realpathSync(temporaryDirectory());
    return () => removeDirectory(home);
  });

  /** Returns the script that the launcher starts. `foreign` is a path that appears to belong to another user. */
  function launch(foreign?: string): string {
    const lstatSync = (path: string, options: fs.StatSyncOptions) => {
      const stats = fs.lstatSync(path, options);
      return stats && path === foreign ? Object.assign(stats, { uid: Number(stats.uid) + 1 }) : stats;
    };
    const modules: Record<string, unknown> = {
      'node:fs': { ...fs, lstatSync },
      'node:os': { tmpdir: () => home },
      'node:sea': { getAsset: (name: string) => ASSETS[name], getRawAsset: (name: string) => ASSETS[name] },
      'node:module': { createRequire: () => (script: string) => script },
    };
    return runInNewContext(LAUNCHER, {
      require: (name: string) => modules[name] ?? process.getBuiltinModule(name),
      process: { env: { HOME: home }, platform: 'linux', argv: ['kts', 'kts'], geteuid: process.geteuid },
    });
  }

  it('unpacks into the cache, and restores a deleted file', () => {
    expect(launch()).toBe(inCache());
    fs.rmSync(inCache());
    expect(fs.readFileSync(launch(), 'utf8')).toBe(MAIN);
    expect(fs.readdirSync(join(home, '.cache/kts/executable'))).toEqual(['build']);
  });

  it('does not run code from a cache that other users can write to', () => {
    launch();
    fs.chmodSync(join(home, '.cache/kts/executable'), 0o777);
    expect(launch()).toBe(inTemporary());
  });

  it("does not run code from below another user's directory", () => {
    launch();
    expect(launch(join(home, '.cache'))).toBe(inTemporary());
  });

  it("creates no cache in another user's home", () => {
    expect(launch(home)).toBe(inTemporary());
    expect(fs.existsSync(join(home, '.cache'))).toBe(false);
  });
});

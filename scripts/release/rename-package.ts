/** Gives a packed npm package the name under which it is released. */
import { execFileSync, execSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { readJson } from '../build/files.ts';

/** Writes a copy of `tarball` to `output`. The copy has no scripts, because they need the repository. */
export function renamePackage(tarball: string, name: string, output: string): void {
  const cwd = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-rename-'));
  try {
    execFileSync('tar', ['-xzf', '-', '--strip-components=1'], { cwd, input: fs.readFileSync(tarball) });
    const manifest = { ...readJson(cwd, 'package.json'), name, scripts: undefined };
    fs.writeFileSync(path.join(cwd, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
    // A shell is needed on Windows, where npm is a batch file.
    fs.copyFileSync(path.join(cwd, execSync('npm pack --silent', { cwd, encoding: 'utf8' }).trim()), output);
  } finally {
    fs.rmSync(cwd, { recursive: true });
  }
}

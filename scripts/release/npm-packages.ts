/** Fetches npm packages, including those for other platforms, into the user's cache. */
import { execFileSync, execSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';

export const ROOT: string = path.resolve(import.meta.dirname, '../..');
export const CACHE: string = path.join(
  process.env['XDG_CACHE_HOME'] || path.join(os.homedir(), '.cache'),
  'kts-platforms',
);

/** Returns the directory `name` in the cache. If it is missing, `fill` creates its content in a temporary directory. */
export function cached(name: string, fill: (directory: string) => void): string {
  const directory = path.join(CACHE, name);
  if (fs.existsSync(directory)) return directory;
  fs.mkdirSync(CACHE, { recursive: true });
  const partial = fs.mkdtempSync(`${directory}-`);
  try {
    fill(partial);
    fs.renameSync(partial, directory);
  } finally {
    fs.rmSync(partial, { recursive: true, force: true });
  }
  return directory;
}

/** Returns the directory of the unpacked package. `integrity` is its hash from package-lock.json. */
export function fetchPackage(name: string, version: string, integrity?: string): string {
  return cached(`${name.replace('/', '+')}@${version}`, (cwd) => {
    // A shell is needed on Windows, where npm is a batch file.
    const archive = execSync(`npm pack --silent ${name}@${version}`, { cwd, encoding: 'utf8' }).trim();
    const hash = createHash('sha512').update(fs.readFileSync(path.join(cwd, archive)));
    if (integrity !== undefined && integrity !== `sha512-${hash.digest('base64')}`) {
      throw new Error(`${name}@${version} does not match its hash in package-lock.json`);
    }
    execFileSync('tar', ['-xzf', archive, '--strip-components=1'], { cwd });
    fs.rmSync(path.join(cwd, archive));
  });
}

/** The Node.js in the executables and in `npm run costs`: the newest release that npm has for every target. */
export const PORTABLE_NODE = '26.15.0';

/** Returns the path of Node's executable for a platform as `process.platform` and `process.arch` name it. */
export function fetchNode(version: string, platform: string, arch: string): string {
  const system = platform === 'win32' ? 'win' : platform === 'darwin' && arch === 'arm64' ? 'bin-darwin' : platform;
  return path.join(fetchPackage(`node-${system}-${arch}`, version), 'bin', system === 'win' ? 'node.exe' : 'node');
}

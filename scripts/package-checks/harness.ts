/** What the checks of the packages share: a temporary folder, a user's environment, and the count of results. */
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { ROOT, readJson } from '../build/files.ts';

export const work: string = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), 'kts-package-')));
export const version: string = readJson('package.json').version;
export const tarballOf = (name: string): string => path.join(work, `${name}-${version}.tgz`);
export const INSTALL_FLAGS = ['--omit=dev', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'];

// The variables that npm set for this script must not reach the npm that simulates the user.
const inherited = Object.entries(process.env).filter(
  ([name]) => !/^npm_(?!config_(?:registry|userconfig|cache)$)/i.test(name),
);
export const env: NodeJS.ProcessEnv = {
  ...Object.fromEntries(inherited),
  PATH: `${path.dirname(process.execPath)}${path.delimiter}${process.env['PATH']}`,
  XDG_CONFIG_HOME: path.join(work, 'config'),
  XDG_DATA_HOME: path.join(work, 'data'),
  XDG_STATE_HOME: path.join(work, 'state'),
  NO_COLOR: '1',
  NEXT_TELEMETRY_DISABLED: '1',
};
export const counts = { passed: 0, failed: 0 };

/** Throws if the command fails. */
export function capture(command: string, args: readonly string[], cwd = work, variables: NodeJS.ProcessEnv = {}) {
  const options = { cwd, env: { ...env, ...variables }, shell: process.platform === 'win32', timeout: 900_000 };
  const { status, stdout, stderr } = spawnSync(command, args, { ...options, encoding: 'utf8' });
  if (status !== 0) throw new Error(`${command} ${args.join(' ')}: exit ${status}\n${stdout}${stderr}`);
  return { stdout, stderr };
}

export const run = (...args: Parameters<typeof capture>): string => capture(...args).stdout;

export function check(name: string, body: () => void): void {
  const startMs = performance.now();
  try {
    body();
    counts.passed++;
    console.log(`ok    ${name} (${Math.round((performance.now() - startMs) / 1000)} s)`);
  } catch (error) {
    counts.failed++;
    console.log(`FAIL  ${name}\n${(error as Error).message}`);
  }
}

export function expectMatch(text: string, pattern: RegExp): void {
  if (!pattern.test(text)) throw new Error(`expected ${pattern}, got:\n${text}`);
}

/** Reads a file below test/e2e/packaging. */
export const fixture = (name: string): string => fs.readFileSync(path.join(ROOT, 'test/e2e/packaging', name), 'utf8');

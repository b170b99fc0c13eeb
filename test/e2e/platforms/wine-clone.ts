/**
 * Follows the README on Windows, under Wine: `npm start` in a fresh copy whose path has spaces, Ctrl-C in its console,
 * and `npm run test:portable`.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { stripVTControlCharacters } from 'node:util';
import { fetchPackage } from '../../../scripts/release/npm-packages.ts';
import { singleQuoted } from '../../../src/base/shell-words.ts';
import { installed, output } from './programs.ts';
import { prepareWine, runUnderWine, stopWine, windowsPath } from './wine.ts';

const TIMEOUT_MS = 1_200_000;

/** Lays out Node.js and npm as their installer does. */
function installNode(node: string, directory: string): void {
  const npm = installed('npm', () => fetchPackage('npm', '11.21.3'));
  fs.cpSync(npm, `${directory}/node_modules/npm`, { recursive: true });
  fs.copyFileSync(`${npm}/bin/npm.cmd`, `${directory}/npm.cmd`);
  fs.copyFileSync(node, `${directory}/node.exe`);
}

function copyCheckout(directory: string): void {
  const files = output('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard']).split('\0');
  for (const file of files.filter((name) => fs.existsSync(name))) fs.cpSync(file, path.join(directory, file));
}

/** `script` provides a terminal, which Wine turns into a console. Wine delivers the key to every process of the console. */
async function startAndInterrupt(cwd: string, variables: NodeJS.ProcessEnv): Promise<void> {
  const { command, env } = prepareWine();
  const start = 'npm start -- --port 0 --data-dir data --override kts.ui.port=0';
  // Ctrl-C ends cmd.exe at once. As in an interactive shell, the terminal must stay open while the node stops.
  const session = [...command, 'sh', '-c', 'wine64 cmd /c "$0"; wineserver --wait', start];
  const line = `stty cols 200 rows 50; exec ${session.map(singleQuoted).join(' ')}`;
  const options = { cwd, env: { ...env, ...variables, npm_config_progress: 'false' }, timeout: TIMEOUT_MS };
  const terminal = spawn('script', ['--quiet', '--flush', '--command', line, '/dev/null'], options);
  const exited = once(terminal, 'exit');
  let screen = '';
  const started = new Promise<void>((resolve) => {
    terminal.stdout.on('data', (chunk) => {
      screen += chunk;
      if (/dashboard:\s*http/.test(stripVTControlCharacters(screen))) resolve();
    });
  });
  try {
    await Promise.race([started, exited]);
    assert.equal(terminal.exitCode, null, 'npm start has ended');
    console.log('passed: npm start');
    terminal.stdin.write('\x03');
    await exited;
    assert.ok(fs.existsSync(`${cwd}/data/.kafka_cleanshutdown`), 'the node did not stop cleanly');
    console.log('passed: Ctrl-C');
  } finally {
    stopWine();
    console.log(stripVTControlCharacters(screen));
  }
}

export async function checkCloneUnderWine(node: string): Promise<void> {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts clone '));
  const [programs, cwd] = [`${directory}/Program Files/nodejs`, `${directory}/my kts`];
  try {
    installNode(node, programs);
    copyCheckout(cwd);
    // A package mirror may have a private CA.
    const certificates = process.env['NODE_EXTRA_CA_CERTS'];
    const env = { WINEPATH: windowsPath(programs), NODE_EXTRA_CA_CERTS: certificates && windowsPath(certificates) };
    await startAndInterrupt(cwd, env);
    runUnderWine('cmd', ['/c', 'npm run test:portable'], { cwd, env, timeout: TIMEOUT_MS });
  } finally {
    fs.rmSync(directory, { recursive: true, force: true });
  }
}

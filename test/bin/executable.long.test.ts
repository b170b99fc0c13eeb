/** Process handling in bin/kts.js, tested on a copy with a stub `start` function for each case. */
import { type ChildProcess, spawn } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import vm from 'node:vm';
import { transform } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const BIN = path.resolve(import.meta.dirname, '../../bin/kts.js');
const START = `
const wait = () => new Promise(() => setInterval(() => {}, 1000));
export async function start(argv, io) {
  const [word] = argv;
  if (word === 'code') return Number(argv[1]);
  if (word === 'big') { io.stdout.write('x'.repeat(3_000_000)); return 7; }
  if (word === 'endless') for (;;) { io.stdout.write('y\\n'.repeat(1000)); await new Promise((r) => setImmediate(r)); }
  if (word === 'known') throw Object.assign(new Error('no such\\n  topic'), { hint: 'create it', exitCode: 3 });
  if (word === 'later') { setImmediate(() => { throw new Error('from a callback'); }); return wait(); }
  if (word === 'hung-up') { setImmediate(() => { throw new Error('write EIO'); }); await new Promise(setImmediate); return 129; }
  if (word === 'rejected') { Promise.reject(new Error('nobody waited')); return wait(); }
  if (word === 'warn') { process.emitWarning('a note', 'ExperimentalWarning'); return 0; }
  if (word === 'hang') { io.stdout.write('ready\\n'); return wait(); }
  if (word === 'deaf') { io.onStop(() => io.stdout.write('asked\\n')); io.stdout.write('ready\\n'); return wait(); }
  if (word === 'serve') {
    const stopped = new Promise((done) => io.onStop((why) => { io.stdout.write('stopping ' + why + '\\n'); setTimeout(() => done(0), 50); }));
    const alive = setInterval(() => {}, 1000);
    io.stdout.write('ready\\n');
    return stopped.finally(() => clearInterval(alive));
  }
  return 0;
}`;
/** Makes the running Node report an old version. */
const PRETEND_OLD = `
Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '20.1.0' } });
`;

interface Ended {
  readonly code: number | null;
  readonly signal: string | null;
  readonly stdout: string;
  readonly stderr: string;
}

let directory: string;
let bin: string;

beforeAll(() => {
  directory = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), 'kts-bin-')));
  bin = path.join(directory, 'bin', 'kts.js');
  fs.mkdirSync(path.join(directory, 'bin'));
  fs.mkdirSync(path.join(directory, 'dist'));
  fs.copyFileSync(BIN, bin);
  fs.writeFileSync(path.join(directory, 'package.json'), '{"type":"module"}');
  fs.writeFileSync(path.join(directory, 'dist', 'start.js'), START);
  fs.writeFileSync(path.join(directory, 'old.cjs'), PRETEND_OLD);
});

afterAll(() => fs.rmSync(directory, { recursive: true, force: true }));

function launch(args: readonly string[], env: Record<string, string> = {}, script = bin): ChildProcess {
  const environment = { PATH: process.env['PATH'], XDG_CACHE_HOME: path.join(directory, 'cache'), ...env };
  return spawn(process.execPath, [script, ...args], { env: environment, stdio: ['ignore', 'pipe', 'pipe'] });
}

function ended(child: ChildProcess): Promise<Ended> {
  let stdout = '';
  let stderr = '';
  child.stdout?.on('data', (bytes: Buffer) => {
    stdout += bytes.toString();
  });
  child.stderr?.on('data', (bytes: Buffer) => {
    stderr += bytes.toString();
  });
  return new Promise((resolve) => child.on('close', (code, signal) => resolve({ code, signal, stdout, stderr })));
}

function readyOf(child: ChildProcess): Promise<void> {
  return new Promise((resolve) =>
    child.stdout?.on('data', (bytes: Buffer) => {
      if (bytes.toString().includes('ready')) resolve();
    }),
  );
}

const run = (args: readonly string[], env?: Record<string, string>) => ended(launch(args, env));

describe('exit codes and errors', () => {
  it('exits with the code that start resolves with, after flushing the output', async () => {
    expect((await run(['code', '6'])).code).toBe(6);
    const big = await run(['big']);
    expect([big.code, big.stdout.length]).toEqual([7, 3_000_000]);
  });

  it('prints an expected error as one line followed by its hint', async () => {
    expect(await run(['known'])).toMatchObject({ code: 3, stdout: '', stderr: 'kts: no such topic\n     create it\n' });
  });

  it('prints an uncaught error as one line, or with its stack on request', async () => {
    expect(await run(['later'])).toMatchObject({ code: 1, stderr: 'kts: from a callback\n' });
    expect(await run(['rejected'])).toMatchObject({ code: 1, stderr: 'kts: nobody waited\n' });
    expect((await run(['later'], { KTS_STACK: '1' })).stderr).toMatch(/^Error: from a callback\n\s+at /);
  });

  it('lets a command finish after a write to its closed terminal has failed', async () => {
    expect(await run(['hung-up'])).toMatchObject({ code: 129, stderr: '' });
  });

  it("hides Node's warnings", async () => {
    expect(await run(['warn'])).toMatchObject({ code: 0, stderr: '' });
  });

  it('explains how to build a copy that has not been built', async () => {
    const bare = path.join(directory, 'bare', 'bin');
    fs.mkdirSync(bare, { recursive: true });
    fs.copyFileSync(BIN, path.join(bare, 'kts.js'));
    fs.copyFileSync(path.join(directory, 'package.json'), path.join(directory, 'bare', 'package.json'));
    const result = await ended(launch([], {}, path.join(bare, 'kts.js')));
    expect(result).toMatchObject({ code: 1, stderr: 'kts: this copy of kts has not been built; run: npm run build\n' });
  });

  it('starts without a directory for the compile cache', async () => {
    expect((await run(['code', '0'], { XDG_CACHE_HOME: '/dev/null/none' })).code).toBe(0);
  });
});

describe.skipIf(process.platform === 'win32')('closed pipes and signals', () => {
  it('exits silently when the reader closes the pipe', async () => {
    const child = launch(['endless']);
    const result = ended(child);
    child.stdout?.once('data', () => child.stdout?.destroy());
    expect(await result).toMatchObject({ code: 0, signal: null, stderr: '' });
  });

  it('exits with 128 plus the signal number if the command has no stop handler', async () => {
    for (const [signal, code] of [['SIGINT', 130] as const, ['SIGTERM', 143] as const]) {
      const child = launch(['hang']);
      const result = ended(child);
      await readyOf(child);
      child.kill(signal);
      expect((await result).code).toBe(code);
    }
  });

  it('handles a signal that arrives twice only once', async () => {
    const child = launch(['serve']);
    const result = ended(child);
    await readyOf(child);
    child.kill('SIGINT');
    child.kill('SIGTERM');
    // The kernel may deliver the two signals in either order.
    const { code, stdout, stderr } = await result;
    expect([code, stderr]).toEqual([0, '']);
    expect(stdout).toMatch(/^ready\nstopping SIG(?:INT|TERM)\n$/);
  });

  it('exits on a later signal if the command does not stop', async () => {
    const child = launch(['deaf']);
    const result = ended(child);
    await readyOf(child);
    const again = setInterval(() => child.kill('SIGINT'), 100);
    expect(await result).toMatchObject({ code: 130, stdout: 'ready\nasked\n' });
    clearInterval(again);
  });
});

describe.skipIf(process.platform === 'win32')('a Node that is too old', () => {
  const old = () => ({ NODE_OPTIONS: `--require ${path.join(directory, 'old.cjs')}` });

  it('reports the required version', async () => {
    const result = await run(['code', '0'], old());
    expect(result.code).toBe(1);
    expect(result.stderr).toMatch(/^kts: needs Node\.js 26\.9 or newer; this is v.*\n$/);
  });

  it('can parse the file', async () => {
    const source = fs.readFileSync(BIN, 'utf8').replace(/^#!.*/, '');
    expect(() => new vm.Script(source)).not.toThrow();
    const as = async (target: string) => (await transform(source, { target })).code;
    expect(await as('es2017')).toBe(await as('esnext'));
  });
});

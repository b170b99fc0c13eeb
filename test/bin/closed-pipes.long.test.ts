/**
 * When the reader of stdout exits early, commands exit silently: with 0 in default mode and with 141 in strict mode.
 */
import { spawn } from 'node:child_process';
import path from 'node:path';
import process from 'node:process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../src/entry/broker.ts';
import { KTS_SOURCE } from '../support/kts-source.ts';
import { runTool, withoutDelays } from '../support/run-tool.ts';

const BIN = path.resolve(import.meta.dirname, '../../bin/kts.js');

let broker: Broker;

beforeAll(async () => {
  broker = await startBroker();
  const env = { KTS_BOOTSTRAP_SERVER: broker.bootstrapServers };
  await runTool(['topics', '--create', 'orders'], { env });
  const stdin = 'x'.repeat(99).concat('\n').repeat(20_000);
  await runTool(['console-producer', 'orders'], { env, stdin });
});

afterAll(async () => {
  await broker?.stop();
});

/** Runs `kts ARGUMENTS | reader` in a shell. */
function piped(words: readonly string[], reader: string, env: Record<string, string> = {}) {
  const environment = {
    PATH: process.env['PATH'],
    KTS_SOURCE,
    KTS_BOOTSTRAP_SERVER: broker.bootstrapServers,
    ...env,
  };
  const line = `{ "$0" "$@"; echo "exit $?" >&2; } | ${reader}`;
  const child = spawn('sh', ['-c', line, process.execPath, BIN, ...words], {
    env: environment,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let stderr = '';
  child.stdout.resume();
  child.stderr.on('data', (bytes: Buffer) => {
    stderr += bytes.toString();
  });
  return new Promise<string>((resolve) => child.on('close', () => resolve(withoutDelays(stderr))));
}

describe.skipIf(process.platform === 'win32')('a closed pipe', () => {
  it.each([
    ['console-consumer orders --from-beginning', 'head -n 1'],
    ['console-consumer orders --from-beginning --output json', 'head -n 1'],
    ['topics --list', 'true'],
    ['configs --describe --broker 1 --all', 'head -n 1'],
    ['topics --list --watch 0.1', 'head -n 1'],
    ['producer-perf-test orders --throughput 2000 --reporting-interval 50', 'head -n 1'],
    ['--help', 'true'],
  ])('kts %s | %s', async (line, reader) => {
    expect(await piped(line.split(' '), reader)).toBe('exit 0\n');
  });

  it('lets a consumer leave its group, so that the next consumer does not wait for the session timeout', async () => {
    await piped(['console-consumer', 'orders', '--from-beginning', '--group', 'readers'], 'head -n 1');
    const env = { KTS_BOOTSTRAP_SERVER: broker.bootstrapServers };
    const { stdout } = await runTool(['consumer-groups', '--describe', '--state', '--group', 'readers'], { env });
    expect(stdout).toMatch(/^readers .* Empty +0$/m);
  });

  it('exits with 141 in strict mode', async () => {
    const words = ['console-consumer', '--bootstrap-server', broker.bootstrapServers, '--topic', 'orders'];
    expect(await piped([...words, '--from-beginning'], 'head -n 1', { KTS_STRICT: '1' })).toBe('exit 141\n');
  });

  it('exits with 0 if the command has no strict mode', async () => {
    expect(await piped(['tail', 'orders', '--from-beginning'], 'head -n 1', { KTS_STRICT: '1' })).toBe('exit 0\n');
  });
});

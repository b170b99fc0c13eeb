/** metadata-shell on a log and a snapshot written by Apache Kafka 4.4.0, compared with the output of Kafka's shell. */
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { Home } from '../../server/node-harness.ts';
import { runTool } from '../../support/run-tool.ts';

const FIXTURES = new URL('../../fixtures/metadata/', import.meta.url);
const LOG = '00000000000000000000.log';
const SNAPSHOT = '00000000000000000386-0000000002.checkpoint';

const home = mkdtempSync(join(tmpdir(), 'kts-metadata-shell-'));
const directory = join(home, '__cluster_metadata-0');
mkdirSync(directory);
for (const name of [LOG, SNAPSHOT]) {
  writeFileSync(join(directory, name), gunzipSync(readFileSync(new URL(`${name}.gz`, FIXTURES))));
}
afterAll(() => rmSync(home, { recursive: true, force: true }));

const shell = (path: string, ...args: readonly string[]) => runTool(['metadata-shell', '--snapshot', path, ...args]);

/** Kafka's shell lists default quotas under these names, without any content. */
const KAFKAS_DEFAULTS = /^ {4}(?:user\(bob\))?:\n/gm;
const OUR_DEFAULTS = /^ {4}\S*<default>\S*:\n.*\n.*\n/gm;

describe('metadata-shell', () => {
  it.each([
    [LOG, 'log.txt'],
    [SNAPSHOT, 'checkpoint.txt'],
  ])('shows all of %s as Kafka does', async (name, recorded) => {
    const { stdout, stderr, exitCode } = await shell(join(directory, name), 'tree', '/');
    const expected = readFileSync(new URL(recorded, FIXTURES), 'utf8');
    expect(expected.match(KAFKAS_DEFAULTS)).toHaveLength(2);
    expect(stdout.replace(OUR_DEFAULTS, '')).toBe(expected.replace(KAFKAS_DEFAULTS, ''));
    expect([stderr, exitCode]).toEqual(['', 0]);
  });

  it('shows default quotas', async () => {
    const { stdout } = await shell(join(directory, LOG), 'tree', '/image/clientQuotas/*default*');
    expect(stdout).toBe('consumer_byte_rate:\n  1.2345678E7\nconnection_creation_rate:\n  7.0\n');
  });

  it('reads the latest snapshot of a directory and the log after it', async () => {
    const whole = await shell(join(directory, LOG), 'tree', '/');
    expect((await shell(home, 'tree', '/')).stdout).toBe(whole.stdout);
    const alone = join(home, 'alone', '__cluster_metadata-0');
    mkdirSync(alone, { recursive: true });
    copyFileSync(join(directory, SNAPSHOT), join(alone, SNAPSHOT));
    const { stdout } = await shell(alone, 'cat', '/image/provenance');
    expect(stdout).toMatch(/^offset 385, epoch 2, time 2026-12-22T18:37:/);
  });

  it('prints results as JSON', async () => {
    const json = async (...args: readonly string[]) => {
      const run = await runTool(['metadata-shell', '-s', home, '--output', 'json', ...args]);
      return run.exitCode === 0 ? JSON.parse(run.stdout) : run;
    };
    expect(await json('ls', '/image/topics/byName')).toEqual(['b.x_1', 'late', 'orders']);
    const topics = await json('tree', '/image/topics/byName/{late,orders}');
    expect(Object.keys(topics)).toEqual(['/image/topics/byName/late', '/image/topics/byName/orders']);
    expect(topics['/image/topics/byName/orders']).toMatchObject({ name: 'orders' });
    expect(await json('cat', '/nix')).toMatchObject({
      exitCode: 3,
      stderr: expect.stringContaining('/nix does not exist'),
    });
    expect(await json()).toMatchObject({ exitCode: 2 });
  });

  it('reads commands from a pipe', async () => {
    const stdin = 'cd /image/topics/byName\nls\nnix\nexit\nls\n';
    const { stdout, stderr, exitCode } = await runTool(['metadata-shell', '-s', home], { stdin });
    expect(stdout).toBe('b.x_1\nlate\norders\n');
    expect(stderr).toMatch(/^invalid choice: 'nix'/);
    expect(exitCode).toBe(0);
  });

  it.each([
    [['--snapshot', '/nix', 'ls'], 3, 'kts: /nix does not exist\n'],
    [['--snapshot', home, 'cat', '/nix'], 1, 'cat: /nix: No such file or directory.\n'],
    [['--snapshot'], 2, 'kts: argument --snapshot/-s: expected one argument\n'],
    [['--frob'], 2, "kts: unrecognized arguments: '--frob'\n"],
  ])('rejects %j with exit code %i', async (args, exitCode, message) => {
    const run = await runTool(['metadata-shell', ...args]);
    expect(run.exitCode).toBe(exitCode);
    expect(run.stderr).toContain(message);
  });

  it('reports a corrupt log, a log of another topic, and an empty log', async () => {
    const bytes = readFileSync(join(directory, LOG));
    const path = join(home, LOG);
    writeFileSync(path, bytes.with(bytes.length - 1, 7));
    expect((await shell(path, 'ls')).stderr).toMatch(/is corrupt: the checksum of the batch at offset \d+ is invalid/);
    writeFileSync(path, buildBatch([{ value: Buffer.from('order 1'), timestamp: 1 }]));
    expect((await shell(path, 'ls')).stderr).toContain('is not a metadata log: unknown metadata frame version');
    writeFileSync(path, '');
    expect((await shell(path, 'ls')).stderr).toContain('contains no metadata yet');
  });

  it('rejects a segment that does not start at offset 0', async () => {
    const path = join(home, '00000000000000000386.log');
    copyFileSync(join(directory, LOG), path);
    const { stderr, exitCode } = await shell(path, 'ls');
    expect(stderr).toContain(`--snapshot ${home} to read the snapshot as well`);
    expect(exitCode).toBe(1);
  });

  it('reports errors as Kafka does in strict mode', async () => {
    const strict = (...args: readonly string[]) => runTool(['metadata-shell', ...args], { mode: 'strict' });
    expect(await strict('ls')).toMatchObject({
      stderr: 'kafka-metadata-shell: error: argument --snapshot/-s is required\n',
      exitCode: 1,
    });
    expect(await strict('--snapshot', '/nix', 'ls')).toMatchObject({
      stderr: 'Unexpected error: java.nio.file.NoSuchFileException: /nix\n',
      exitCode: 1,
    });
    expect(await strict('-s', home, 'cat', '/nix')).toMatchObject({
      stdout: 'cat: /nix: No such file or directory.\n',
      exitCode: 0,
    });
  });
});

describe('metadata-shell on a running quorum', () => {
  const cluster = new Home();
  afterAll(() => cluster.remove());

  it('shows the committed metadata, through brokers or controllers', async () => {
    // Take a snapshot after each change, so that the log alone is incomplete.
    const { node } = await cluster.start({ 'metadata.log.max.record.bytes.between.snapshots': '1' });
    const addressOf = (listener: string) => `127.0.0.1:${node.listeners.find(({ name }) => name === listener)?.port}`;
    const bootstrap = ['--bootstrap-server', addressOf('PLAINTEXT')];
    await runTool(['topics', '--create', 'invoices', ...bootstrap]);
    const args = ['metadata-shell', 'tree', '/image/topics', '/image/cluster'];
    const { stdout, stderr } = await runTool([...args, ...bootstrap]);
    expect(stderr).toBe('');
    expect(stdout).toMatch(/^ {2}invoices:\n {4}0:\n {6}PartitionRegistration\(replicas=\[1\]/m);
    expect((await runTool([...args, '--bootstrap-controller', addressOf('CONTROLLER')])).stdout).toBe(stdout);
    expect((await runTool([...args, '--snapshot', cluster.directories[0] as string])).stdout).toBe(stdout);
  });
});

/**
 * Loads a node whose container has a limit of 256 MB. Only a real engine with version 2 of the control groups charges everything
 * that counts in production, such as socket buffers and dirty pages. It needs the Docker client and kcat.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';

export interface ContainerOptions {
  readonly image: string;
  /** The port to publish on the engine's host. */
  readonly port?: number | undefined;
  readonly say: (line: string) => void;
}

const PRODUCERS = 30;
const RECORDS_EACH = 20;
const READERS = 20;
const KEYS = 6_000_000;
/** These first keys are written again at the end, so only the last pass of the compaction can remove them. */
const REPLACED_KEYS = 100_000;
/** The engine may run in an emulated machine. */
const TIMEOUT_MS = 900_000;
const PATIENT = ['api.version.request.timeout.ms', 'socket.connection.setup.timeout.ms', 'socket.timeout.ms'].flatMap(
  (key) => ['-X', `${key}=200000`],
);

export async function container({ image, port = 9092, say }: ContainerOptions): Promise<void> {
  const { DOCKER_HOST: engine = '' } = process.env;
  const broker = `${engine.startsWith('tcp:') ? new URL(engine).hostname : '127.0.0.1'}:${port}`;
  const name = `kts-drill-${process.pid}`;
  using directory = fs.mkdtempDisposableSync(path.join(os.tmpdir(), 'kts-drill-'));
  const ended = new AbortController();
  const options = { cwd: directory.path, timeout: TIMEOUT_MS, maxBuffer: 2 ** 28, signal: ended.signal };
  const run = async (program: string, ...args: string[]) =>
    (await promisify(execFile)(program, args, options)).stdout.trim();
  const kcat = (...args: string[]) => run('kcat', '-b', broker, '-m', '60', '-q', ...PATIENT, ...args);
  const kts = (line: string) => run('docker', 'exec', name, 'kts', ...line.split(' '));
  const save = (file: string, lines: readonly string[]) =>
    fs.appendFileSync(path.join(directory.path, file), `${lines.join('\n')}\n`);
  const times = (count: number, work: () => Promise<unknown>) => Promise.all(Array.from({ length: count }, work));
  async function until(isDone: () => Promise<boolean>): Promise<void> {
    for (const endMs = Date.now() + TIMEOUT_MS; !(await isDone().catch(() => false)); await sleep(2000)) {
      assert(Date.now() < endMs && !ended.signal.aborted, 'gave up waiting');
    }
  }

  async function burst(): Promise<void> {
    await kts('topics create large --partitions 20');
    const values = Array.from({ length: RECORDS_EACH }, () => randomBytes(675_000).toString('base64'));
    save('large', values);
    await times(PRODUCERS, () =>
      kcat('-P', '-t', 'large', '-X', 'acks=all', '-X', 'request.timeout.ms=200000', '-l', 'large'),
    );
    say(`${PRODUCERS} producers have written ${RECORDS_EACH} records of 900 KB each`);
    await times(READERS, () => kcat('-C', '-t', 'large', '-e', '-c', '60', '-f', '%S\n'));
    const hashOf = (text: string) => createHash('md5').update(text).digest('hex');
    const stored: string[] = [];
    for (let partition = 0; partition < 20; partition++) {
      const text = await kcat('-C', '-t', 'large', '-p', String(partition), '-e');
      stored.push(...text.split('\n').filter(Boolean).map(hashOf));
    }
    assert.deepEqual(stored.sort(), values.flatMap((value) => new Array(PRODUCERS).fill(hashOf(value))).sort());
    say(`${READERS} readers have finished, and all ${stored.length} records are intact`);
  }

  async function compaction(): Promise<void> {
    await kts('topics create keys --partitions 1');
    for (let first = 0; first < KEYS + REPLACED_KEYS; first += REPLACED_KEYS) {
      save(
        'keys',
        Array.from({ length: REPLACED_KEYS }, (_, index) => `${(first + index) % KEYS}:v`),
      );
    }
    await kcat('-P', '-t', 'keys', '-K', ':', '-X', 'enable.idempotence=true', '-l', 'keys');
    await kts(
      'configs --alter keys --force --add-config cleanup.policy=compact,segment.ms=1000,min.cleanable.dirty.ratio=0',
    );
    // This record ends the segment.
    save('last', [`${KEYS}:v`]);
    await kcat('-P', '-t', 'keys', '-K', ':', '-l', 'last');
    await until(async () => (await kcat('-C', '-t', 'keys', '-c', '1', '-f', '%o')) === String(REPLACED_KEYS));
    const keys = Int32Array.from((await kcat('-C', '-t', 'keys', '-e', '-f', '%k\n')).split('\n'), Number).sort();
    assert(keys.length === KEYS + 1 && keys.every((key, index) => key === index), 'a key is missing or repeated');
    say(`${KEYS} keys are compacted, and each is there once`);
  }

  const listeners = `KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://${broker}`;
  await run(
    'docker',
    'run',
    '-d',
    '--name',
    name,
    '-m',
    '256m',
    '--memory-swap',
    '256m',
    '-p',
    `${broker}:9092`,
    '-e',
    listeners,
    image,
  );
  const exit = promisify(execFile)('docker', ['wait', name]).then(({ stdout }) =>
    assert.fail(`the node exited with ${stdout}`),
  );
  try {
    await Promise.race([
      exit,
      until(async () => (await run('kcat', '-b', broker, '-L', '-m', '2')) !== '')
        .then(burst)
        .then(compaction),
    ]);
  } catch (error) {
    say(await run('docker', 'logs', '--tail', '20', name));
    throw error;
  } finally {
    ended.abort();
    await promisify(execFile)('docker', ['rm', '--force', '--volumes', name]);
  }
}

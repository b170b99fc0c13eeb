import fs from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { formatOffset, parseOffset } from '../../../../../src/addons/connect/connectors/file/file-offset.ts';
import { FollowedLines } from '../../../../../src/addons/connect/connectors/file/followed-lines.ts';
import type { SourcePosition } from '../../../../../src/addons/connect/data/record.ts';
import { type FollowedFiles, nodeFollowedFiles } from '../../../../../src/runtime/files/followed-files.ts';
import { nodeRuntime } from '../../../../../src/runtime/node/node-runtime.ts';
import { FailingDisk } from '../../../../support/failing-disk.ts';
import { LogDirectory } from '../../../collector/tail/log-directory.ts';

const LOG = 'app.log';

/** A source that can be stopped and started from its offset. Its monotonic time passes only between reads. */
class Source extends LogDirectory {
  offset: SourcePosition | undefined;
  override files: FollowedFiles = nodeFollowedFiles;
  #lines: FollowedLines | undefined;
  #nowMs = 0;

  constructor(content: string, position?: bigint) {
    super();
    this.append(LOG, content);
    this.offset = position === undefined ? undefined : { position };
    onTestFinished(() => this.stop());
  }

  async poll(maxLines = 100): Promise<string[]> {
    const clock = { ...nodeRuntime.clock, nowMs: () => Date.now(), monotonicMs: () => this.#nowMs };
    this.#lines ??= new FollowedLines({
      runtime: { ...nodeRuntime, clock },
      files: this.files,
      path: this.at(LOG),
      offset: this.offset && parseOffset(this.offset),
      onEvent: undefined,
      warn: (message) => this.warnings.push(message),
      info: () => {},
    });
    this.#nowMs += 1_000;
    const lines = await this.#lines.read(maxLines);
    const offset = this.#lines.state && formatOffset(this.#lines.state);
    if (offset) this.offset = { ...offset, position: BigInt(offset.position as number) };
    return lines.map(({ text, end }) => `${text}@${end}`);
  }

  /** Polls for longer than any of the collector's waits. */
  async read(): Promise<string[]> {
    const lines: string[] = [];
    for (let count = 0; count < 8; count++) lines.push(...(await this.poll()));
    return lines;
  }

  stop(): void {
    this.#lines?.close();
    this.#lines = undefined;
  }

  rotate(method: string): void {
    const suffix = method === 'compress' ? '.gz' : '';
    const count = fs.readdirSync(this.root).length;
    for (let n = count - 1; n > 0; n--) this.rename(`${LOG}.${n}${suffix}`, `${LOG}.${n + 1}${suffix}`);
    if (method === 'copytruncate') {
      this.append(`${LOG}.1`, fs.readFileSync(this.at(LOG)));
      fs.truncateSync(this.at(LOG));
    } else this.rename(LOG, `${LOG}.1`);
    if (method === 'compress') this.compress(`${LOG}.1`);
    this.append(LOG, '');
  }
}

const METHODS = ['rename', 'copytruncate', 'compress'];

it("splits at Java's terminators, and waits for the rest of a line", async () => {
  const source = new Source('a\r\nb\rc\n\né\r');
  expect(await source.poll(1)).toEqual(['a@3']);
  expect(await source.read()).toEqual(['b@5', 'c@7', '@8']);
  source.append(LOG, '\n');
  expect(await source.read()).toEqual(['é@12']);
});

it('finishes a renamed file before it reads the new one', async () => {
  const source = new Source('a\n');
  await source.read();
  source.rotate('rename');
  expect(await source.read()).toEqual([]);
  source.append(`${LOG}.1`, 'b\nc');
  source.append(LOG, 'd\n');
  expect(await source.read()).toEqual(['b@4', 'c@5', 'd@2']);
});

it.each(METHODS.flatMap((method) => [[method, 'runs'] as const, [method, 'is stopped'] as const]))(
  'reads every line once across two rotations by %s while it %s',
  async (method, state) => {
    const source = new Source('a\n');
    await source.read();
    if (state === 'is stopped') source.stop();
    for (const line of ['b\n', 'cc\n']) {
      source.append(LOG, line);
      source.rotate(method);
    }
    source.append(LOG, 'ddd\n');
    expect(await source.read()).toEqual(['b@4', 'cc@3', 'ddd@4']);
    expect(source.warnings).toEqual([]);
  },
);

it.each(METHODS)('resumes after every line of many rotations by %s, with an offset of bounded size', async (method) => {
  const source = new Source('');
  await source.poll();
  source.stop();
  for (let round = 0; round < 6; round++) {
    source.append(LOG, `a${round}\nb${round}\n`);
    source.rotate(method);
    for (const expected of [[`a${round}@3`], [`b${round}@6`], []]) {
      expect(await source.poll(1)).toEqual(expected);
      // Java's connector would apply the position to the new file.
      expect(source.offset?.position).toBe(0n);
      source.stop();
    }
  }
  expect(parseOffset(source.offset ?? {}).state?.files).toHaveLength(3);
  expect(source.warnings).toEqual([]);
});

it('reads neither the files that were rotated before its first start nor those of another program', async () => {
  const source = new Source('a\n');
  source.append(`${LOG}.1`, 'old\n', Date.now() - 60_000);
  expect(await source.read()).toEqual(['a@2']);
  source.stop();
  source.append('app.8443.log', 'other\n');
  expect(await source.read()).toEqual([]);
});

it.each([
  [1, '2 bytes from offset 2 are lost'],
  [2, 'anything that was written after offset 4 is lost'],
])('reports a file that was replaced without a copy while it was stopped after %d lines', async (count, loss) => {
  const source = new Source('a\nb\n');
  await source.poll(count);
  source.stop();
  fs.rmSync(source.at(LOG));
  source.append(LOG, 'x\ny\nz\n');
  expect(await source.poll()).toEqual(['x@2', 'y@4', 'z@6']);
  expect(source.warnings).toEqual([expect.stringContaining(loss)]);
});

it.each([
  ['x\n', ['x@2']],
  ['xxx\nyyy\n', ['xxx@4', 'yyy@8']],
  ['\0\0\0\0x\n', ['x@6']],
])('starts again when the file is overwritten with %j', async (content, expected) => {
  const source = new Source('a\nb\n');
  await source.read();
  fs.writeFileSync(source.at(LOG), content);
  expect(await source.read()).toEqual(expected);
  expect(source.warnings).toEqual([expect.stringContaining('no copy was found')]);
});

it.each([1, 2])('skips no new line if the file is overwritten after read %d of a poll', async (count) => {
  const source = new Source('a\n');
  await source.read();
  source.append(LOG, 'b\n');
  const readSync = fs.readSync as (...args: unknown[]) => number;
  let reads = 0;
  const spy = vi.spyOn(fs, 'readSync').mockImplementation((...args: unknown[]) => {
    const length = readSync(...args);
    if (++reads === count) fs.writeFileSync(source.at(LOG), 'x\ny\nz\n');
    return length;
  });
  const lines = await source.read().finally(() => spy.mockRestore());
  expect(lines.slice(-3)).toEqual(['x@2', 'y@4', 'z@6']);
});

it.each([
  [3n, ['ü@6'], 'does not identify a file'],
  [4n, ['ü@6'], 'from position 3'],
  [99n, ['é@3', 'ü@6'], 'shorter than its offset 99'],
])("resumes at the start of a line from Java's offset %d", async (position, expected, warning) => {
  const source = new Source('é\nü\n', position);
  source.append(`${LOG}.1`, 'old\n', Date.now() - 60_000);
  expect(await source.read()).toEqual(expected);
  expect(source.warnings).toEqual([expect.stringContaining(warning)]);
});

it.each(['Java', 'kts'])('keeps an offset of %s across starts without the file', async (writer) => {
  const source = new Source('a\n', writer === 'Java' ? 2n : undefined);
  if (writer === 'kts') await source.read();
  source.stop();
  source.rename(LOG, 'unmounted');
  expect(await source.read()).toEqual([]);
  source.stop();
  source.rename('unmounted', LOG);
  source.append(LOG, 'b\n');
  expect(await source.read()).toEqual(['b@4']);
  expect(source.warnings).toEqual([]);
});

it('finishes a file that was rotated away while it was stopped, even if no new file exists yet', async () => {
  const source = new Source('a\n');
  await source.read();
  source.stop();
  source.append(LOG, 'b\n');
  source.rename(LOG, `${LOG}.1`);
  expect(await source.read()).toEqual(['b@4']);
});

it('takes no other file for a rotation of a file that has never existed', async () => {
  const source = new Source('');
  fs.rmSync(source.at(LOG));
  await source.poll();
  source.append('app_20261229.log', 'other\n', Date.now() + 60_000);
  expect(await source.read()).toEqual([]);
});

it('obeys a position that was edited in a copy of its offset, and rejects an edited state', async () => {
  const source = new Source('a\nb\n');
  await source.read();
  source.stop();
  source.offset = { ...source.offset, position: 2n };
  expect(await source.read()).toEqual(['b@4']);
  expect(() => parseOffset({ position: 0n, kts_files_v1: 'x' })).toThrow('is corrupt');
});

it('reads a file in a directory that it may not list, and fails for a file that it may not open', async () => {
  const deny = (): never => {
    throw Object.assign(new Error('permission denied'), { code: 'EACCES' });
  };
  const source = new Source('a\n');
  source.files = { ...nodeFollowedFiles, list: deny };
  expect(await source.read()).toEqual(['a@2']);
  expect(source.warnings).toEqual([expect.stringContaining('cannot list')]);
  source.stop();
  source.files = { ...nodeFollowedFiles, open: deny };
  await expect(source.read()).rejects.toThrow('permission denied');
});

it('reads a line that spans chunks, and rejects an endless one', async () => {
  const source = new Source(`${'x'.repeat(300_000)}\n${'y'.repeat(17 << 20)}`);
  expect((await source.poll())[0]).toHaveLength(300_007);
  await expect(source.poll()).rejects.toThrow('the line at position 300001');
});

it('keeps its place in a rotated file while the listing of the directory fails', async () => {
  const [source, disk] = [new Source('a\n'), new FailingDisk()];
  await source.read();
  source.stop();
  source.append(LOG, 'b\n');
  source.rotate('rename');
  source.append(LOG, 'c\n');
  source.files = { ...nodeFollowedFiles, list: disk.followedFiles.list };
  disk.failAt(/^list/, 'EIO');
  expect(await source.read()).toEqual([]);
  expect(source.warnings.join()).toContain('EIO');
  source.stop();
  disk.repair();
  expect(await source.read()).toEqual(['b@4', 'c@2']);
});

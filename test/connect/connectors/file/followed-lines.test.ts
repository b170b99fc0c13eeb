import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { FollowedLines } from '../../../../src/connect/connectors/file/followed-lines.ts';
import { nodeFollowedFiles } from '../../../../src/runtime/files/followed-files.ts';

function follow(content: string, position = 0) {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-lines-'));
  const file = path.join(folder, 'app.log');
  const warnings: string[] = [];
  const lines = new FollowedLines(nodeFollowedFiles, file, position, (line) => warnings.push(line));
  onTestFinished(() => {
    lines.close();
    fs.rmSync(folder, { recursive: true });
  });
  fs.writeFileSync(file, content);
  return {
    file,
    warnings,
    read: async (max = 100) => (await lines.read(max)).map(({ text, end }) => `${text}@${end}`),
  };
}

it("splits at Java's terminators, and waits for the rest of a line", async () => {
  const { file, read } = follow('a\r\nb\rc\n\né\r');
  expect(await read(1)).toEqual(['a@3']);
  expect(await read()).toEqual(['b@5', 'c@7', '@8']);
  expect(await read()).toEqual([]);
  fs.appendFileSync(file, '\n');
  expect(await read()).toEqual(['é@12']);
});

it('finishes a renamed file before it reads the new one', async () => {
  const { file, read } = follow('a\n');
  await read();
  fs.renameSync(file, `${file}.1`);
  fs.writeFileSync(file, '');
  expect(await read()).toEqual([]);
  fs.appendFileSync(`${file}.1`, 'b\nc');
  fs.appendFileSync(file, 'd\n');
  expect([await read(), await read()]).toEqual([['b@4', 'c@5'], ['d@2']]);
});

it.each([
  ['x\n', ['x@2']],
  ['xxx\nyyy\n', ['xxx@4', 'yyy@8']],
  ['\0\0\0\0x\n', ['x@6']],
])('starts again when the file is overwritten with %j', async (content, expected) => {
  const { file, read, warnings } = follow('a\nb\n');
  await read();
  fs.writeFileSync(file, content);
  expect(await read()).toEqual(expected);
  expect(await read()).toEqual([]);
  expect(warnings).toEqual([expect.stringContaining('truncated or overwritten')]);
});

it.each([1, 2, 3, 4, 5, 6])('skips no new line if the file is overwritten after read %d of a poll', async (count) => {
  const { file, read } = follow('a\n');
  await read();
  fs.appendFileSync(file, 'b\n');
  const overwrite = () => fs.writeFileSync(file, 'x\ny\nz\n');
  const readSync = fs.readSync as (...args: unknown[]) => number;
  let reads = 0;
  const spy = vi.spyOn(fs, 'readSync').mockImplementation((...args: unknown[]) => {
    const length = readSync(...args);
    if (++reads === count) overwrite();
    return length;
  });
  const first = await read().finally(() => spy.mockRestore());
  if (reads < count) overwrite();
  expect([...first, ...(await read())].slice(-3)).toEqual(['x@2', 'y@4', 'z@6']);
});

it.each([
  [3, ['ü@6'], 0],
  [4, ['ü@6'], 1],
  [99, ['é@3', 'ü@6'], 1],
])('resumes at the start of a line from the offset %d', async (position, expected, warningCount) => {
  const { read, warnings } = follow('é\nü\n', position);
  expect(await read()).toEqual(expected);
  expect(warnings).toHaveLength(warningCount);
});

it('reads a line that spans chunks, and rejects an endless one', async () => {
  const { read } = follow(`${'x'.repeat(300_000)}\n${'y'.repeat(17 << 20)}`);
  expect((await read())[0]).toHaveLength(300_007);
  await expect(read()).rejects.toThrow('the line at position 300001');
});

import fs from 'node:fs';
import { Worker } from 'node:worker_threads';
import { expect, it, onTestFinished, vi } from 'vitest';
import { nodeFiles } from '../../../src/runtime/node/node-files.ts';
import type { FileHandle, OpenMode } from '../../../src/runtime/runtime.ts';
import { removeDirectory, temporaryDirectory } from '../../storage/support.ts';

const disk = {};

function open(mode: OpenMode = 'rw'): FileHandle {
  const directory = temporaryDirectory();
  fs.writeFileSync(`${directory}/file`, '');
  const file = nodeFiles.openSync(`${directory}/file`, mode);
  onTestFinished(() => {
    file.close();
    removeDirectory(directory);
  });
  return file;
}

function start(file: FileHandle, position: number, texts: readonly string[], on = disk) {
  const outcomes: (Error | null)[] = [];
  const { promise: ended, resolve } = Promise.withResolvers<Error | null>();
  const done = (error: Error | null) => {
    outcomes.push(error);
    resolve(error);
  };
  const write = file.startWrite({ parts: texts.map((text) => Buffer.from(text)), position, disk: on, done });
  return { write, ended, outcomes };
}

const content = (file: FileHandle) => fs.readFileSync(file.path, 'latin1');

it('writes all parts, even if they exceed the shared buffer and the file is closed meanwhile', async () => {
  const file = open();
  const large = '0123456'.repeat(1_500_000);
  const { ended } = start(file, 0, ['a', large, 'b']);
  file.close();
  expect(await ended).toBeNull();
  expect(content(file) === `a${large}b`).toBe(true);
});

it('completes all steps of a long write when the event loop waits for it', async () => {
  const file = open();
  await start(file, 0, ['a']).ended;
  const large = '0123456'.repeat(1_500_000);
  const { write, outcomes } = start(file, 1, [large]);
  write.wait();
  expect([outcomes, content(file) === `a${large}`]).toEqual([[null], true]);
});

it('reports each write once when the event loop waits for some of them', async () => {
  const file = open();
  const writes = [];
  for (let i = 0; i < 100; i++) {
    const started = start(file, i, [String(i % 10)]);
    writes.push(started);
    if (i % 3 === 0) await started.ended;
    else started.write.wait();
    expect(content(file)).toHaveLength(i + 1);
  }
  expect(content(file)).toBe('0123456789'.repeat(10));
  expect(writes.map(({ outcomes }) => outcomes)).toEqual(writes.map(() => [null]));
});

it('performs or cancels a write that is still waiting for a thread', () => {
  const file = open();
  const newDisk = {};
  const kept = start(file, 0, ['kept'], newDisk);
  const cancelled = start(file, 4, ['cancelled'], newDisk);
  expect(cancelled.write.cancel()).toBe(true);
  kept.write.wait();
  expect([content(file), kept.outcomes, cancelled.outcomes]).toEqual(['kept', [null], []]);
});

it('writes on the event loop under Deno', async () => {
  process.versions['deno'] = '2.0.0';
  onTestFinished(() => void Reflect.deleteProperty(process.versions, 'deno'));
  const file = open();
  const writeOnEventLoop = vi.spyOn(file, 'writevSync');
  expect(await start(file, 0, ['a'], {}).ended).toBeNull();
  expect([content(file), writeOnEventLoop.mock.calls.length]).toEqual(['a', 1]);
});

it('repeats the write of a thread that fails', async () => {
  const file = open();
  const failOnJob = vi.spyOn(Worker.prototype, 'postMessage').mockImplementation(function (this: Worker) {
    queueMicrotask(() => this.emit('error', new Error('out of memory')));
    void this.terminate();
  });
  onTestFinished(() => failOnJob.mockRestore());
  expect(await start(file, 0, ['a'], {}).ended).toBeNull();
  expect([content(file), failOnJob.mock.calls.length]).toEqual(['a', 1]);
});

it('changes files in order, and stops at the first error', async () => {
  const { path } = open();
  const changes = [
    { kind: 'write', path: `${path}.a`, bytes: Buffer.from('abc'), position: 0 },
    { kind: 'rename', path: `${path}.missing`, to: `${path}.b` },
    { kind: 'rename', path: `${path}.a`, to: `${path}.b` },
    { kind: 'sync', path: `${path}.a` },
    { kind: 'empty', path: `${path}.b` },
  ] as const;
  const outcome = await new Promise((resolve) => {
    nodeFiles.startChanges({ changes, disk, done: (...result) => resolve(result) });
  });
  expect(outcome).toMatchObject([{ code: 'ENOENT', message: expect.stringContaining(`${path}.a`) }, 3]);
  expect(fs.readFileSync(`${path}.b`, 'latin1')).toBe('abc');
});

it("reports the system's error code", async () => {
  expect(await start(open('r'), 0, ['a']).ended).toMatchObject({ code: expect.stringMatching(/^(EBADF|EPERM)$/) });
});

import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { CleanedWriter } from '../../../src/storage/cleaner/cleaned-writer.ts';
import { HintedFiles, STEP_BYTES } from '../hinted-files.ts';
import { removeDirectory, temporaryDirectory } from '../support.ts';

function setUp() {
  const files = new HintedFiles();
  const directory = temporaryDirectory();
  const writer = new CleanedWriter({ files, directory, baseOffset: 0, indexIntervalBytes: 4096, bufferBytes: 2000 });
  onTestFinished(() => {
    writer.close();
    removeDirectory(directory);
  });
  const write = async (chunks: number, chunkBytes: number): Promise<void> => {
    for (let chunk = 0; chunk < chunks; chunk++) {
      writer.addBytes(Buffer.alloc(chunkBytes), 0, chunkBytes);
      await nextTurn();
    }
  };
  return { files, writer, write };
}

describe('the write-back of a cleaned segment', () => {
  it.each([1000, 5000])('covers consecutive whole steps of chunks of %i bytes', async (chunkBytes) => {
    const { files, write } = setUp();
    await write(45_000 / chunkBytes, chunkBytes);
    const firstEnd = (chunkBytes === 1000 ? 17 : 19) * STEP_BYTES;
    expect(files.hints.map(({ position }) => position)).toEqual([0, firstEnd]);
    expect(files.hints.map(({ length }) => length % STEP_BYTES)).toEqual([0, 0]);
    expect(files.hints[0]?.length).toBe(firstEnd);
  });

  it('finishes although its hints fail', async () => {
    const { files, writer, write } = setUp();
    files.outcome = () => Promise.reject(new Error('no such call'));
    await write(45, 1000);
    await writer.finish([], 0);
    expect(files.hints).toHaveLength(2);
  });

  it('fails with the error that only an earlier sync has received', async () => {
    const { files, writer, write } = setUp();
    files.outcome = () => Promise.reject(new Error('no such call'));
    files.failWith({ operation: 'sync', path: /\.log\.cleaned$/, code: 'EIO', times: 1 });
    await write(45, 1000);
    expect(files.hints).toHaveLength(1);
    await expect(writer.finish([], 0)).rejects.toMatchObject({ code: 'EIO' });
  });
});

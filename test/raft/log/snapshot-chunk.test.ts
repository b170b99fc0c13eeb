import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { bytesOfRecords } from '../../../src/protocol/schema.ts';
import { SnapshotChunk } from '../../../src/raft/log/snapshot-chunk.ts';
import { nodeFiles } from '../../../src/runtime/node/node-files.ts';
import type { FileHandle } from '../../../src/runtime/runtime.ts';

const CONTENT = randomBytes(5000);

function chunkOf(position: number, size: number) {
  const directory = fs.mkdtempSync(path.join(tmpdir(), 'kts-chunk-'));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  const file = path.join(directory, 'snapshot');
  fs.writeFileSync(file, CONTENT);
  return { file, chunk: new SnapshotChunk(nodeFiles, file, position, size) };
}

describe('SnapshotChunk', () => {
  it('copies its range, and fails instead of returning uninitialized bytes', () => {
    expect(bytesOfRecords(chunkOf(100, 900).chunk)).toEqual(CONTENT.subarray(100, 1000));
    expect(() => bytesOfRecords(chunkOf(4000, 2000).chunk)).toThrow('ended at 5000');
  });

  it('lends a range that outlives the deletion of the snapshot, until it is released', () => {
    const { file, chunk } = chunkOf(100, 900);
    const { handle, position, size, release } = chunk.lend();
    fs.rmSync(file);
    const bytes = Buffer.alloc(size);
    handle.readSync(bytes, 0, size, position);
    release();
    expect([bytes, handle.descriptor]).toEqual([CONTENT.subarray(100, 1000), -1]);
    expect(() => chunk.lend()).toThrow('ENOENT');
  });

  it('loads bytes that are not cached once, whatever the kernel reports afterwards', async () => {
    const range = chunkOf(0, 5000).chunk.lend();
    vi.spyOn(range.handle as Required<FileHandle>, 'isCached').mockReturnValue(false);
    await expect(range.load(0, 1000)).resolves.toBeUndefined();
    expect(range.load(0, 1000)).toBeNull();
    range.release();
  });

  it('does not report bytes as cached while they are being loaded', async () => {
    const range = chunkOf(0, 5000).chunk.lend();
    vi.spyOn(range.handle as Required<FileHandle>, 'isCached').mockReturnValue(false);
    void range.load(0, 1000);
    await expect(range.load(0, 1000)).resolves.toBeUndefined();
    expect(range.load(0, 1000)).toBeNull();
    range.release();
  });
});

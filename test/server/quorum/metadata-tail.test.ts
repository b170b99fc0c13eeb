import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { type Logger, SILENT_LOGGER } from '../../../src/base/logger.ts';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { MetadataLog } from '../../../src/server/quorum/metadata-log.ts';
import { MetadataTail } from '../../../src/server/quorum/metadata-tail.ts';
import { FilePool } from '../../../src/storage/file-pool.ts';

const directories: string[] = [];

afterEach(() => {
  for (const directory of directories.splice(0)) fs.rmSync(directory, { recursive: true, force: true });
});

function openLog(directory: string, errors: string[]): MetadataLog {
  const logger: Logger = { ...SILENT_LOGGER, error: (message) => errors.push(message), named: () => logger };
  return MetadataLog.open(
    {
      ...nodeRuntime,
      pool: new FilePool(nodeRuntime.files),
      logger,
      producerIdExpirationMs: () => 1000,
      recoveredDirectory: null,
      onStorageFailure: (message) => errors.push(message),
      onBug: ({ message }) => errors.push(message),
    },
    { directory, segmentBytes: 1 << 20, segmentMs: 1e9 },
  );
}

function batch(baseOffset: number): Buffer {
  return buildBatch([{ value: Buffer.from(`record ${baseOffset}`) }], { baseOffset, partitionLeaderEpoch: 1 });
}

describe('the metadata log in a directory that a second process writes to', () => {
  it('restores overwritten bytes and truncates appended ones', async () => {
    const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-tail-'));
    directories.push(directory);
    const errors: string[] = [];
    const log = openLog(directory, errors);
    const own = [0, 1, 2].map(batch);
    for (const bytes of own) log.append(bytes);
    await log.sync();
    const file = path.join(directory, '__cluster_metadata-0', '00000000000000000000.log');
    const foreign = fs.openSync(file, 'r+');
    fs.writeSync(foreign, Buffer.alloc(200, 7), 0, 200, (own[0] as Buffer).length);
    fs.closeSync(foreign);
    expect(Buffer.from(log.read(0, 1 << 20))).toEqual(Buffer.concat(own));
    expect(errors).toHaveLength(1);
    log.append(batch(3));
    await log.sync();
    await log.close();
    expect(errors).toHaveLength(1);
    expect(fs.readFileSync(file)).toEqual(Buffer.concat([...own, batch(3)]));
  });

  it('is checked once for all followers served together', async () => {
    const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-tail-'));
    directories.push(directory);
    const log = openLog(directory, []);
    log.append(batch(0));
    const looks = vi.spyOn(MetadataTail.prototype, 'heal');
    for (let follower = 0; follower < 100; follower++) log.read(0, 1 << 20);
    expect(looks).toHaveBeenCalledTimes(1);
    await new Promise(setImmediate);
    log.read(0, 1 << 20);
    expect(looks).toHaveBeenCalledTimes(2);
    looks.mockRestore();
    await log.close();
  });
});

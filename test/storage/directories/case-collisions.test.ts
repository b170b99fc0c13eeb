import fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { FileStat, Files } from '../../../src/runtime/runtime.ts';
import { LogManager } from '../../../src/storage/directories/log-manager.ts';
import { writeMetaProperties } from '../../../src/storage/directories/meta-properties.ts';
import { encodePartitionMetadata } from '../../../src/storage/log/partition-metadata.ts';
import { FaultyFiles } from '../faulty-files.ts';
import { logConfig, removeDirectory, TOPIC_ID, temporaryDirectory, testContext } from '../support.ts';

const OTHER_ID = 'BBBBBBBBBBBBBBBBBBBBBA';

let root: string;
beforeEach(() => {
  root = temporaryDirectory();
  writeMetaProperties(testContext().files, root, { clusterId: 'c', nodeId: 1, directoryId: 'AAAAAAAAAAAAAAAAAAAAaA' });
});
afterEach(() => removeDirectory(root));

function open(files: Files): Promise<LogManager> {
  const { clock, timers, random, logger } = testContext();
  const callbacks = { configOf: () => logConfig(), onDirectoryFailure: () => {}, onBug: () => {} };
  return LogManager.open({ directories: [root], files, clock, timers, random, logger, ...callbacks });
}

const request = (topic: string, topicId = TOPIC_ID) => ({ topic, partition: 0, topicId, config: logConfig() });

/** Imitates a case-insensitive file system for lookups of the entries of a log directory. */
class CaseInsensitiveFiles extends FaultyFiles {
  override statSync(path: string): FileStat | null {
    const entries = fs.existsSync(dirname(path)) ? fs.readdirSync(dirname(path)) : [];
    const actual = entries.find((entry) => entry.toLowerCase() === basename(path).toLowerCase());
    return actual === undefined ? null : super.statSync(join(dirname(path), actual));
  }
}

describe('the directory of another topic', () => {
  it('is not opened for a name that differs only in case on a case-insensitive disk', async () => {
    const manager = await open(new CaseInsensitiveFiles());
    const first = manager.getOrCreateLog(request('Orders'));
    const second = request('orders', OTHER_ID);
    expect(() => manager.getOrCreateLog(second)).toThrow('case-insensitive file system and already contains Orders-0');
    expect(fs.readFileSync(join(first.path, 'partition.metadata'), 'utf8')).toBe(encodePartitionMetadata(TOPIC_ID));
    expect(manager.liveDirectories).toHaveLength(1);
    manager.deleteLog(first);
    expect(manager.getOrCreateLog(second).topicId).toBe(OTHER_ID);
    await manager.shutdown();
  });

  it('is not taken over if it contains records', async () => {
    const manager = await open(testContext().files);
    fs.mkdirSync(join(root, 't-0'));
    fs.writeFileSync(join(root, 't-0', 'partition.metadata'), encodePartitionMetadata(OTHER_ID));
    fs.writeFileSync(join(root, 't-0', '00000000000000000000.log'), 'records');
    expect(() => manager.getOrCreateLog(request('t'))).toThrow('Error while creating log for t-0');
    expect(fs.readFileSync(join(root, 't-0', 'partition.metadata'), 'utf8')).toBe(encodePartitionMetadata(OTHER_ID));
    manager.abandon();
  });
});

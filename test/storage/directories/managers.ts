/** A LogManager on two formatted directories. */
import fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach } from 'vitest';
import { LogManager } from '../../../src/storage/directories/log-manager.ts';
import type { DirectoryFailure, LogManagerOptions } from '../../../src/storage/directories/log-manager-options.ts';
import { writeMetaProperties } from '../../../src/storage/directories/meta-properties.ts';
import { logConfig, removeDirectory, TOPIC_ID, temporaryDirectory, testContext } from '../support.ts';

export const DIR_A = 'AAAAAAAAAAAAAAAAAAAAaA';
export const DIR_B = 'BBBBBBBBBBBBBBBBBBBBBA';

let root: string;
export let a: string;
export let b: string;

/** Gives each test of the calling file two new log directories. */
export function useDirectories(): void {
  beforeEach(() => {
    root = temporaryDirectory();
    a = join(root, 'a');
    b = join(root, 'b');
    for (const [path, directoryId] of [
      [a, DIR_A],
      [b, DIR_B],
    ] as const) {
      fs.mkdirSync(path);
      writeMetaProperties(testContext().files, path, { clusterId: 'c', nodeId: 1, directoryId });
    }
  });
  afterEach(() => removeDirectory(root));
}

export async function open(overrides: Partial<LogManagerOptions> = {}) {
  const { clock, timers, random, logger, files } = testContext();
  const failures: DirectoryFailure[] = [];
  const manager = await LogManager.open({
    directories: [a, b],
    files,
    clock,
    timers,
    random,
    logger,
    configOf: () => logConfig(),
    onDirectoryFailure: (failure) => failures.push(failure),
    onBug: (failure) => {
      throw failure;
    },
    ...overrides,
  });
  return { manager, clock, timers, logger, failures };
}

export const request = (topic: string, partition = 0, more = {}) => ({
  topic,
  partition,
  topicId: TOPIC_ID,
  config: logConfig({ fileDeleteDelayMs: 1000 }),
  ...more,
});

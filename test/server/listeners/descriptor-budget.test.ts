import { expect, it, onTestFinished } from 'vitest';
import { nodeFiles } from '../../../src/runtime/node/node-files.ts';
import type { Files } from '../../../src/runtime/runtime.ts';
import { DescriptorBudget } from '../../../src/server/listeners/descriptor-budget.ts';
import { FilePool } from '../../../src/storage/file-pool.ts';
import { FakeClock, LineLogger, removeDirectory, temporaryDirectory } from '../../storage/support.ts';

it('shrinks the file pool for connections, and keeps descriptors for files and for other nodes', () => {
  const directory = temporaryDirectory();
  const files = { openSync: nodeFiles.openSync, openFileLimit: () => 256 } as Files;
  const pool = new FilePool(files);
  const pooled = Array.from({ length: 120 }, (_, i) => pool.file(`${directory}/${i}`));
  onTestFinished(() => {
    for (const file of pooled) file.close();
    removeDirectory(directory);
  });
  for (const file of pooled) file.get();
  expect(pool.openCount).toBe(96);
  const logger = new LineLogger();
  let connections = 0;
  const runtime = { files, clock: new FakeClock() };
  const budget = new DescriptorBudget({ runtime, logger, connections: () => connections, pool: () => pool });
  while (budget.admit(false)) connections++;
  expect([connections, pool.openCount]).toEqual([160, 32]);
  while (budget.admit(true)) connections++;
  for (const file of pooled) file.get();
  expect([connections, pool.openCount]).toEqual([176, 16]);
  expect(logger.matching(/WARN .*the limit of open files is 256/)).toHaveLength(1);
});

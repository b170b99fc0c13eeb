import fs from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { LogManager } from '../../../src/storage/directories/log-manager.ts';
import { FaultyFiles } from '../faulty-files.ts';
import { batch, logConfig, removeDirectory, TOPIC_ID, temporaryDirectory, testContext } from '../support.ts';

it('checkpoints the log start offset until the renames of the segments below it are durable', async () => {
  const directory = temporaryDirectory();
  const files = new FaultyFiles();
  const manager = await LogManager.open({
    ...testContext({ files }),
    directories: [directory],
    configOf: () => logConfig(),
    onDirectoryFailure: () => {},
  });
  onTestFinished(() => {
    manager.abandon();
    removeDirectory(directory);
  });
  const checkpoint = async () => {
    await manager.tasks.checkpointOffsets();
    return fs.readFileSync(join(directory, 'log-start-offset-checkpoint'), 'utf8');
  };
  const log = manager.getOrCreateLog({ topic: 't', partition: 0, topicId: TOPIC_ID, config: logConfig() });
  log.appendAsLeader(batch(), 0);
  log.roll();
  log.deleteRecordsBefore(log.updateHighWatermark(1));
  manager.directories[0]?.context?.disk?.recordWrite(300);
  expect([log.deleteOldSegments(), await checkpoint()]).toEqual([1, '0\n1\nt 0 1\n']);
  for (const write of files.threadedWrites) write.wait();
  expect(await checkpoint()).toBe('0\n1\nt 0 1\n');
  await log.flush();
  expect(await checkpoint()).toBe('0\n0\n');
});

it('does not vouch for a shortened log if the start that found it is abandoned', async () => {
  const directory = temporaryDirectory();
  onTestFinished(() => removeDirectory(directory));
  const open = () =>
    LogManager.open({
      ...testContext(),
      directories: [directory],
      configOf: () => logConfig(),
      onDirectoryFailure: () => {},
    });
  const first = await open();
  first.getOrCreateLog({ topic: 't', partition: 0, topicId: TOPIC_ID, config: logConfig() }).appendAsLeader(batch(), 0);
  await first.shutdown(7);
  fs.truncateSync(join(directory, 't-0', '00000000000000000000.log'));
  await (await open()).shutdown(7);
  const last = await open();
  last.abandon();
  expect(last.previousBrokerEpoch).toBe(-1);
});

/** The files and topic records of the first release, which had no link targets, ignored files or byte order marks. */
import fs from 'node:fs';
import process from 'node:process';
import { crc32 } from 'node:zlib';
import { expect, it } from 'vitest';
import { startBroker } from '../../../../src/entry/broker.ts';
import { connect, tailFiles } from '../../../../src/entry/client.ts';
import { LogDirectory } from './log-directory.ts';

/** Returns the state of a generation of `log` that has been read to its end. */
function releasedState(logs: LogDirectory, log: string, name = log, order = 0) {
  const [path, content] = [logs.at(name), fs.readFileSync(logs.at(name))];
  const { ino, size, mtimeMs } = fs.statSync(path, { bigint: true });
  const [length, checksum] = [Number(size), crc32(content)];
  return {
    ...{ id: `f${order}`, order, log: logs.at(log), name: logs.at(log), path, inode: String(ino), birthMs: 0 },
    ...{ modifiedMs: Number(mtimeMs), storedBytes: length, size: length },
    head: { origin: 0, length, checksum, firstLine: crc32(content.subarray(0, content.indexOf(10) + 1)) },
    cursor: { position: length, checksum, isInLine: false },
  };
}

function writeReleasedFiles(logs: LogDirectory, files: ReturnType<typeof releasedState>[]): void {
  const positions = JSON.stringify(files.map(({ inode, size, path }) => ({ inode: +inode, pos: size, file: path })));
  const identity = { version: 1, id: 'c1', epoch: 'e1', sequence: 1, usesTransactions: true };
  const snapshot = { ...identity, sinceMs: { [logs.at('app.log')]: 1 }, published: [crc32(positions)], files };
  logs.append('state/positions.json', positions);
  logs.append('state/positions.json.kts', JSON.stringify(snapshot));
}

it('continues from a position that only the topic has, and commits each line once', async () => {
  const logs = new LogDirectory();
  logs.append('app.log', '1\n');
  writeReleasedFiles(logs, [releasedState(logs, 'app.log')]);
  logs.append('app.log', '2\n');
  const value = JSON.stringify({ version: 1, sequence: 2, run: 'r1', file: releasedState(logs, 'app.log') });
  await using broker = await startBroker();
  await using client = connect({ bootstrapServers: broker.bootstrapServers, logger: null });
  await client.createTopics([
    { name: 'logs', partitions: 1 },
    { name: '_kts-tail-positions', partitions: 1, configs: { 'cleanup.policy': 'compact' } },
  ]);
  const producer = client.producer({ transactionalId: 'kts-tail-c1' });
  await producer.transaction(() => producer.send({ topic: '_kts-tail-positions', key: 'c1/e1/f0', value }));
  const options = { files: [logs.at('app.log')], topic: 'logs', positionFile: logs.at('state/positions.json') };
  for (const line of ['3', '4']) {
    logs.append('app.log', `${line}\n`);
    logs.rename('app.log', `app.log-2026010${line}`);
    await tailFiles({ ...options, client: { 'bootstrap.servers': broker.bootstrapServers }, once: true }).done;
  }
  const consumer = client.consumer({ offsetReset: 'earliest', readCommitted: true });
  consumer.assign([{ topic: 'logs', partition: 0 }]);
  const lines: string[] = [];
  while (!lines.includes('4')) lines.push(...(await consumer.poll(100)).map((record) => String(record.value)));
  expect(lines).toEqual(['3', '4']);
});

it.skipIf(process.platform === 'win32')(
  'does not repeat the rotated files of a link, which were untracked',
  async () => {
    const logs = new LogDirectory('app.log');
    logs.append('pod/0.log.20260131-100000', 'sent\n');
    logs.append('pod/0.log', '1\n');
    logs.link('app.log', 'pod/0.log');
    writeReleasedFiles(logs, [releasedState(logs, 'app.log')]);
    logs.append('pod/0.log', '2\n');
    logs.rename('pod/0.log', 'pod/0.log.20260131-100001');
    logs.append('pod/0.log.20260131-100002', '3\n');
    expect([await logs.collect(), await logs.collect()]).toEqual([['2', '3'], []]);
  },
);

it('stops sending a sibling that was taken for a rotated file', async () => {
  const logs = new LogDirectory('app.log');
  logs.append('app.log', '1\n');
  logs.append('app.8443.log', 'private\n');
  writeReleasedFiles(logs, [releasedState(logs, 'app.log'), releasedState(logs, 'app.log', 'app.8443.log', 1)]);
  logs.append('app.log', '2\n');
  logs.append('app.8443.log', 'private\n');
  expect(await logs.collect()).toEqual(['2']);
});

it('keeps sending the bytes of UTF-16 files, with a warning', async () => {
  const logs = new LogDirectory('app.log');
  logs.append('app.log', Buffer.from('fffe31000a', 'hex'));
  writeReleasedFiles(logs, [releasedState(logs, 'app.log')]);
  await logs.collect();
  logs.append('app.log', Buffer.from('0032000a00', 'hex'));
  expect(await logs.collect()).toEqual(['\x002\x00']);
  expect(logs.warnings).toEqual([expect.stringContaining('UTF-16LE byte order mark')]);
});

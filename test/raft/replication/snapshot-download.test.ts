import { expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../src/base/logger.ts';
import { SnapshotFiles, snapshotBytes } from '../../../src/raft/log/snapshot-files.ts';
import type { RaftResponse } from '../../../src/raft/messages.ts';
import { downloadSnapshot } from '../../../src/raft/replication/snapshot-download.ts';
import { ManualTime } from '../../support/manual-time.ts';
import { MemoryFiles } from '../support.ts';

type Options = Parameters<typeof downloadSnapshot>[0];

const ID = { endOffset: 200, epoch: 5 };
const FROM = { id: 2, host: 'n', port: 2 };

/** The parts of a follower that a download uses, with a leader that sends the snapshot in one chunk. */
function download(files: MemoryFiles, isWanted: () => boolean): { snapshots: SnapshotFiles; done: Promise<boolean> } {
  const head = { lastContainedLogTimestampMs: 5, kraftVersion: 0, voters: [], nowMs: 5, epoch: 5 };
  const bytes = snapshotBytes(head, [Buffer.from('a')]);
  const slice = { id: ID, size: bytes.length, position: 0, bytes };
  const response: RaftResponse = { errorCode: 0, errorMessage: null, leaderId: 2, epoch: 7, nodes: [], slice };
  const snapshots = new SnapshotFiles(files.asFiles(), new ManualTime(), '/meta');
  const state = {
    snapshots,
    addresses: { learn: () => {} },
    options: { clusterId: 'c', logger: SILENT_LOGGER },
    quorum: { local: { id: 1, directoryId: '' }, epoch: 7, leaderResponded: () => {} },
    nowMs: () => 0,
    send: async () => response,
  } as unknown as Options['state'];
  const actions = { take: () => {} };
  return { snapshots, done: downloadSnapshot({ id: ID, from: FROM, state, actions, isWanted }) };
}

it('a snapshot is renamed once it is complete', async () => {
  const { snapshots, done } = download(new MemoryFiles(), () => true);
  expect(await done).toBe(true);
  expect(snapshots.ids).toEqual([ID]);
});

it('a snapshot is discarded if the epoch changes while it is being synced', async () => {
  const files = new MemoryFiles();
  let isWanted = true;
  const open = files.openSync.bind(files);
  files.openSync = (path, mode) => {
    const file = open(path, mode);
    file.sync = async () => {
      isWanted = false;
    };
    return file;
  };
  const { snapshots, done } = download(files, () => isWanted);
  expect(await done).toBe(false);
  expect(snapshots.ids).toEqual([]);
  expect([...files.content.keys()]).toEqual([]);
});

it('a snapshot that fails on a full disk frees its space for the log', async () => {
  const files = new MemoryFiles();
  const open = files.openSync.bind(files);
  files.openSync = (path, mode) => {
    const file = open(path, mode);
    const write = file.write.bind(file);
    file.write = async (source, offset, length, position) => {
      if (position > 0) throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
      await write(source, offset, length, position);
    };
    return file;
  };
  const snapshots = new SnapshotFiles(files.asFiles(), new ManualTime(), '/meta');
  await expect(snapshots.write(ID, [Buffer.from('a'), Buffer.from('b')])).rejects.toThrow('no space');
  expect([...files.content.keys()]).toEqual([]);
});

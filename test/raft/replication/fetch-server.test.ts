import { describe, expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { controlBatch, leaderChangeRecord } from '../../../src/raft/log/control-records.ts';
import { SnapshotFiles } from '../../../src/raft/log/snapshot-files.ts';
import type { FetchRequest } from '../../../src/raft/messages.ts';
import type { RaftState } from '../../../src/raft/raft-state.ts';
import { FetchServer } from '../../../src/raft/replication/fetch-server.ts';
import { ManualTime } from '../../support/manual-time.ts';
import { MemoryFiles, MemoryRaftLog } from '../support.ts';

describe('a parked fetch', () => {
  it('fails like any other fetch if the log has become unreadable', async () => {
    const time = new ManualTime();
    const log = new MemoryRaftLog();
    const quorum = { epoch: 1, isLeader: true, highWatermark: -1, fetched: () => false };
    const state = {
      log,
      quorum,
      snapshots: new SnapshotFiles(new MemoryFiles().asFiles(), time, '/meta'),
      options: { clusterId: 'c', timers: time },
      isClosed: false,
      nowMs: () => 0,
      whileOpen: (run: () => void) => run(),
      respond: (errorCode: number) => ({ errorCode, errorMessage: null, leaderId: 1, epoch: 1, nodes: [] }),
    } as unknown as RaftState;
    const server = new FetchServer(state, { committed: () => {} });
    const replica = { id: 2, directoryId: 'JEXY6aqzQY-32P5TStzaFg' };
    const place = { epoch: 1, offset: 0, lastEpoch: 0, highWatermark: null };
    const request: FetchRequest = { kind: 'fetch', clusterId: 'c', replica, ...place, maxBytes: 1, maxWaitMs: 500 };
    const response = Promise.resolve(server.handle(request));
    const served = Promise.resolve(server.handle({ ...request, maxWaitMs: 400 }));
    time.advance(400);
    expect(await served).toMatchObject({ errorCode: ErrorCode.NONE });
    log.append(controlBatch([leaderChangeRecord(1, [1], [1])], { baseOffset: 0, epoch: 1, nowMs: 0 }));
    log.read = () => {
      throw new Error('EIO');
    };
    const failed = expect(response).rejects.toThrow('EIO');
    time.advance(100);
    await failed;
  });
});

/** One voter with a faulty disk: it never votes twice in an epoch and never delivers corrupt metadata. */
import { describe, expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../src/base/logger.ts';
import { ZERO_UUID } from '../../src/base/uuid.ts';
import type { RaftResponse, VoteRequest } from '../../src/raft/messages.ts';
import { RaftNode } from '../../src/raft/raft-node.ts';
import { staticVoter } from '../../src/raft/voters/voters.ts';
import type { Runtime } from '../../src/runtime/runtime.ts';
import { ManualTime } from '../support/manual-time.ts';
import type { CrashKind } from '../support/sim/disk.ts';
import { outside } from '../support/sim/outside.ts';
import { SimNetwork } from '../support/sim/sim-network.ts';
import { World } from '../support/sim/world.ts';
import { MemoryFiles, MemoryRaftLog, settle, TraceListener } from './support.ts';

const DIRECTORY = '/meta';
const ENDPOINT = { name: 'CONTROLLER', host: 'localhost', port: 9093 };
const LAST_EPOCH = 12;

function voterOver(runtime: Pick<Runtime, 'files' | 'clock' | 'timers'>, log: MemoryRaftLog, voters: number) {
  const fatal: unknown[] = [];
  const node = new RaftNode({
    ...runtime,
    nodeId: 1,
    directoryId: ZERO_UUID,
    clusterId: 'c',
    log,
    directory: DIRECTORY,
    staticVoters: Array.from({ length: voters }, (_, index) => staticVoter(index + 1, ENDPOINT)),
    localEndpoints: [ENDPOINT],
    retentionBytes: -1,
    retentionMs: -1,
    logger: SILENT_LOGGER,
    onFatal: (cause) => fatal.push(cause),
  });
  return { node, fatal };
}

function vote(candidate: number, epoch: number): VoteRequest {
  return {
    kind: 'vote',
    clusterId: 'c',
    voter: { id: 1, directoryId: ZERO_UUID },
    epoch,
    candidate: { id: candidate, directoryId: ZERO_UUID },
    lastEpoch: 0,
    endOffset: 0,
    preVote: false,
  };
}

/**
 * Votes in successive epochs until the crash, and is then asked by the other candidate. Returns true if the crash
 * happened. A full disk has no room for a second file, only for overwriting the old text with one of the same length.
 */
function voteTwice(kind: CrashKind, step: number, { isFull, seed }: { isFull: boolean; seed: number }): boolean {
  const what = `${kind} at change ${step}${isFull ? ' of a full disk' : ''}, seed ${seed}`;
  const host = new SimNetwork(new World(what)).host('a');
  host.disk.mount(DIRECTORY);
  const grantedVotes = new Map<number, number>();
  let isOver = false;
  const first = host.boot();
  first.after(0, 'vote', () => {
    const { node } = voterOver(first.runtime, new MemoryRaftLog(), 3);
    node.start();
    for (let epoch = 1; epoch <= LAST_EPOCH; epoch++) {
      if (epoch === 2) {
        if (isFull) host.disk.capacity = host.disk.usedBytes;
        host.disk.crashIn(step, () => {
          isOver = true;
          host.crash(kind);
        });
      }
      const candidate = 2 + (epoch % 2);
      const response = node.handle(vote(candidate, epoch)) as RaftResponse;
      // Responses sent in the rest of the turn after a crash reach nobody.
      if (!isOver && response.granted === true) grantedVotes.set(epoch, candidate);
    }
    host.disk.noCrash();
    host.exit();
  });
  host.world.run(10);
  host.disk.capacity = Number.POSITIVE_INFINITY;
  const second = host.boot();
  second.after(0, 'vote', () => {
    const { node, fatal } = voterOver(second.runtime, new MemoryRaftLog(), 3);
    node.start();
    for (const [epoch, candidate] of grantedVotes) {
      expect(node.handle(vote(5 - candidate, epoch)), `${what}, epoch ${epoch}`).toMatchObject({ granted: false });
    }
    expect(fatal, what).toEqual([]);
    expect(grantedVotes.size, what).toBeGreaterThan(0);
  });
  host.world.run(20);
  if (host.world.failure !== null) throw new Error(host.world.failure);
  return isOver;
}

describe('a voter', () => {
  it.each([
    ['kill', false],
    ['power', false],
    ['kill', true],
    ['power', true],
  ] as const)('keeps its votes after a %s between any two writes (full disk: %s)', async (kind, isFull) => {
    await outside(() => {
      // What a power failure loses is random.
      for (let seed = kind === 'power' ? 1 : 10; seed <= 10; seed++) {
        let step = 1;
        while (voteTwice(kind, step, { isFull, seed })) step++;
        expect(step).toBeGreaterThan(LAST_EPOCH);
      }
    });
  });
});

describe('committed metadata', () => {
  const append = async (texts: readonly string[]) => {
    const time = new ManualTime();
    const runtime = { files: new MemoryFiles().asFiles(), clock: time, timers: time };
    const log = new MemoryRaftLog();
    const { node, fatal } = voterOver(runtime, log, 1);
    node.start();
    for (const text of texts) {
      node.scheduleAppend(1, [Buffer.from(text)]);
      await settle();
    }
    return { node, log, fatal };
  };

  it('stops the node instead of being delivered with a flipped bit', async () => {
    const { node, log, fatal } = await append(['a', 'b', 'c']);
    const damaged = log.batches[2] as Buffer;
    damaged.writeUInt8(damaged.readUInt8(damaged.length - 2) ^ 1, damaged.length - 2);
    const trace = new TraceListener();
    node.register(trace);
    expect(trace.lines).toEqual(['commit 0-0 e1 []', 'commit 1-1 e1 [a]']);
    expect(fatal).toEqual([
      expect.objectContaining({ message: expect.stringContaining('no valid batch at offset 2') }),
    ]);
  });

  it('stops the node instead of being delivered after a lost batch', async () => {
    const { node, log, fatal } = await append(['a', 'b', 'c']);
    log.batches.splice(2, 1);
    const trace = new TraceListener();
    node.register(trace);
    expect(trace.lines).toEqual(['commit 0-0 e1 []', 'commit 1-1 e1 [a]']);
    expect(fatal).toHaveLength(1);
  });
});

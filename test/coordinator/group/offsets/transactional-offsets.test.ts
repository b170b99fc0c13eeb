/** Transactional offset commits, from the request to the end marker and across a leader change. */
import { describe, expect, it } from 'vitest';
import { partitionFor } from '../../../../src/base/java/partition-for.ts';
import { Seeded } from '../../../../src/base/seeded.ts';
import { ZERO_UUID } from '../../../../src/base/uuid.ts';
import type { CommitRequest } from '../../../../src/coordinator/group/offsets/group-offsets.ts';
import {
  BATCH_HEADER_BYTES,
  baseSequenceAt,
  isControlAt,
  isTransactionalAt,
  producerEpochAt,
  producerIdAt,
  sealCrc,
} from '../../../../src/protocol/batch/batch.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { KafkaError } from '../../../../src/protocol/kafka-error.ts';
import { TestConsumer } from '../consumer/consumers.ts';
import {
  deleteTopic,
  elect,
  type Harness,
  join,
  loaded,
  PARTITIONS,
  settled,
  stableGroup,
  startCoordinator,
  stateOf,
} from '../harness.ts';

const TOPIC_ID = '70GhYGlKSs-8W0IMJkO5EQ';
const PARTITION = partitionFor('g', PARTITIONS);
const GUARD = { producerId: 7 };

async function commit(
  harness: Harness,
  offset: number,
  {
    producerId = 7,
    producerEpoch = 3,
    partition = 0,
    ...rest
  }: Partial<CommitRequest> & { producerId?: number; producerEpoch?: number; partition?: number } = {},
  apiVersion = 5,
): Promise<number | undefined> {
  const commits = [
    { partitionIndex: partition, committedOffset: offset, committedLeaderEpoch: -1, committedMetadata: 'm' },
  ];
  const request: CommitRequest = {
    groupId: 'g',
    memberId: '',
    groupInstanceId: null,
    generationId: -1,
    retentionTimeMs: -1,
    topics: [{ name: 't', topicId: TOPIC_ID, partitions: commits }],
    ...rest,
  };
  try {
    const responses = await harness.coordinator.commitTransactionalOffsets(
      apiVersion,
      request,
      { producerId, producerEpoch },
      async (verified) => (verified === PARTITION ? GUARD : null),
    );
    return responses[0]?.partitions[0]?.errorCode;
  } catch (error) {
    return (error as KafkaError).code;
  }
}

const end = (harness: Harness, isCommit: boolean, producerId = 7, producerEpoch = 3) =>
  harness.coordinator.completeTransaction(PARTITION, { producerId, producerEpoch, coordinatorEpoch: 5, isCommit });

/** Offset and error code, with and without requireStable. */
async function offsets(harness: Harness, partition = 0) {
  const topics = [{ name: 't', topicId: ZERO_UUID, partitionIndexes: [partition] }];
  const responses = [];
  for (const requireStable of [false, true]) {
    const [topic] = await harness.coordinator.fetchOffsets('g', topics, requireStable);
    responses.push([topic?.partitions[0]?.committedOffset, topic?.partitions[0]?.errorCode]);
  }
  return { any: responses[0], stable: responses[1] };
}

const UNSTABLE = [-1, ErrorCode.UNSTABLE_OFFSET_COMMIT];

describe('transactional offsets', () => {
  it('are unstable while the transaction is open and take effect on commit', async () => {
    const harness = await startCoordinator();
    expect(await commit(harness, 5)).toBe(ErrorCode.NONE);
    expect(await offsets(harness)).toEqual({ any: [-1, 0], stable: UNSTABLE });
    await end(harness, true);
    expect(await offsets(harness)).toEqual({ any: [5, 0], stable: [5, 0] });
  });

  it('are discarded on abort, leaving the previous offsets', async () => {
    const harness = await startCoordinator();
    await commit(harness, 5);
    await end(harness, true);
    await commit(harness, 9);
    expect(await offsets(harness)).toEqual({ any: [5, 0], stable: UNSTABLE });
    await end(harness, false);
    expect(await offsets(harness)).toEqual({ any: [5, 0], stable: [5, 0] });
  });

  it('are tracked per producer', async () => {
    const harness = await startCoordinator();
    await commit(harness, 5, { producerId: 7, partition: 0 });
    await commit(harness, 6, { producerId: 8, partition: 1 });
    await end(harness, true, 8);
    expect(await offsets(harness, 0)).toEqual({ any: [-1, 0], stable: UNSTABLE });
    expect(await offsets(harness, 1)).toEqual({ any: [6, 0], stable: [6, 0] });
  });

  it("are written like Kafka's, with their verification guard", async () => {
    const harness = await startCoordinator();
    await commit(harness, 5);
    await end(harness, true);
    const [offset, marker] = harness.logs.of(PARTITION) as [Buffer, Buffer];
    for (const batch of [offset, marker]) {
      expect([isTransactionalAt(batch, 0), producerIdAt(batch, 0), producerEpochAt(batch, 0)]).toEqual([true, 7, 3]);
    }
    expect([isControlAt(offset, 0), baseSequenceAt(offset, 0)]).toEqual([false, 0]);
    expect([isControlAt(marker, 0), baseSequenceAt(marker, 0)]).toEqual([true, -1]);
    expect(harness.logs.raw(PARTITION)[1]).toMatchObject({
      key: Buffer.from([0, 0, 0, 1]),
      value: Buffer.from([0, 0, 0, 0, 0, 5]),
    });
    expect(harness.logs.guards).toEqual(new Map([[`${PARTITION}/0`, GUARD]]));
  });

  it('are loaded by the next leader, whether open or completed', async () => {
    const harness = await startCoordinator();
    await commit(harness, 5, { partition: 0 });
    await end(harness, true);
    await commit(harness, 6, { partition: 1 });
    harness.coordinator.onResigned(PARTITION, 1);
    await expect(end(harness, true)).rejects.toMatchObject({ code: ErrorCode.NOT_LEADER_OR_FOLLOWER });
    elect(harness, 2);
    await loaded(harness);
    expect(await offsets(harness, 0)).toEqual({ any: [5, 0], stable: [5, 0] });
    expect(await offsets(harness, 1)).toEqual({ any: [-1, 0], stable: UNSTABLE });
    await end(harness, true);
    expect(await offsets(harness, 1)).toEqual({ any: [6, 0], stable: [6, 0] });
  });

  it('do not take effect until their marker is committed, or if the log loses it', async () => {
    const harness = await startCoordinator();
    await commit(harness, 5);
    harness.logs.isHolding = true;
    const ended = end(harness, true).catch((error: KafkaError) => error.code);
    await settled();
    const topics = [{ name: 't', topicId: ZERO_UUID, partitionIndexes: [0] }];
    expect((await harness.coordinator.fetchOffsets('g', topics, false))[0]?.partitions[0]?.committedOffset).toBe(-1);
    await harness.logs.lose(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect(await ended).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    harness.logs.isHolding = false;
    await loaded(harness);
    expect(await offsets(harness)).toEqual({ any: [-1, 0], stable: UNSTABLE });
  });

  it('keep their group and its older offsets from expiring', async () => {
    const harness = await startCoordinator({ offsetsRetentionMs: 1_000, offsetsRetentionCheckIntervalMs: 1_000 });
    await commit(harness, 5);
    await end(harness, true);
    await commit(harness, 9);
    await harness.time.advance(10_000);
    expect(await offsets(harness)).toEqual({ any: [5, 0], stable: UNSTABLE });
    await end(harness, false);
    await harness.time.advance(10_000);
    expect(stateOf(harness)).toBe('Dead');
  });

  it('are deleted with their topic', async () => {
    const harness = await startCoordinator();
    await commit(harness, 5);
    deleteTopic(harness, 't', TOPIC_ID);
    await end(harness, true);
    expect(await offsets(harness)).toEqual({ any: [-1, 0], stable: [-1, 0] });
  });
});

describe('a transactional commit', () => {
  it('is rejected for zombie members (KIP-447)', async () => {
    const harness = await startCoordinator();
    const [member] = await stableGroup(harness, 1);
    const memberId = member?.memberId ?? '';
    expect(await commit(harness, 1, { memberId, generationId: 1 })).toBe(ErrorCode.NONE);
    expect(await commit(harness, 1, { memberId, generationId: 0 })).toBe(ErrorCode.ILLEGAL_GENERATION);
    expect(await commit(harness, 1, { memberId: 'x', generationId: 1 })).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
    const fenced = { memberId: 'x', generationId: 1, groupInstanceId: 'i' };
    expect(await commit(harness, 1, fenced)).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
    expect(await commit(harness, 1, { memberId, generationId: 1, groupId: 'other' })).toBe(
      ErrorCode.ILLEGAL_GENERATION,
    );
  });

  it('without a member id is always accepted, as producers before Kafka 2.5 send none', async () => {
    const harness = await startCoordinator();
    await stableGroup(harness, 1);
    expect(await commit(harness, 1)).toBe(ErrorCode.NONE);
  });

  it('is accepted during a rebalance', async () => {
    const harness = await startCoordinator();
    const joined = join(harness);
    await harness.time.advance(10_000);
    expect(stateOf(harness)).toBe('CompletingRebalance');
    expect(await commit(harness, 1, { memberId: joined.value.memberId, generationId: 1 })).toBe(ErrorCode.NONE);
  });

  it.each([
    [5, ErrorCode.ILLEGAL_GENERATION, ErrorCode.ILLEGAL_GENERATION],
    [6, ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.STALE_MEMBER_EPOCH],
  ])('gets the errors of version %i for an unknown group and a wrong member epoch', async (version, unknown, stale) => {
    const harness = await startCoordinator();
    const member = { memberId: 'm', generationId: 99 };
    expect(await commit(harness, 1, member, version)).toBe(unknown);
    await new TestConsumer(harness, 'm').beat();
    expect(await commit(harness, 1, member, version)).toBe(stale);
  });

  it('is not written when its verification fails', async () => {
    const harness = await startCoordinator();
    const rejected = harness.coordinator.commitTransactionalOffsets(
      5,
      { groupId: 'g', memberId: '', groupInstanceId: null, generationId: -1, retentionTimeMs: -1, topics: [] },
      { producerId: 7, producerEpoch: 3 },
      () => Promise.reject(new KafkaError(ErrorCode.INVALID_TXN_STATE, 'not a part of the transaction')),
    );
    await expect(rejected).rejects.toMatchObject({ code: ErrorCode.INVALID_TXN_STATE });
    expect(harness.logs.of(PARTITION)).toEqual([]);
    expect(await commit(harness, 1, { groupId: '' })).toBe(ErrorCode.INVALID_GROUP_ID);
  });
});

describe('offsets whose marker is missing', () => {
  const NO_OFFSET = [-1, ErrorCode.NONE];
  const seed = process.env['KTS_TEST_SEED'] ?? '1';

  it(`are not committed by a transaction of a later epoch (seed ${seed})`, async () => {
    const random = new Seeded(seed);
    const harness = await startCoordinator();
    const ends = [...Array.from({ length: 30 }, () => random.pick(['commit', 'abort', 'missing'])), 'commit'];
    for (const [epoch, how] of ends.entries()) {
      await commit(harness, 5, { partition: epoch, producerEpoch: epoch });
      if (how !== 'missing') await end(harness, how === 'commit', 7, epoch + 1);
    }
    const next = await startCoordinator({}, { logs: harness.logs });
    for (const [partition, how] of ends.entries())
      expect((await offsets(next, partition)).stable).toEqual(how === 'commit' ? [5, ErrorCode.NONE] : NO_OFFSET);
    expect(next.warnings).toHaveLength(ends.filter((how) => how === 'missing').length);
  });

  it('are dropped by a marker that compaction has emptied', async () => {
    const harness = await startCoordinator();
    await commit(harness, 5);
    await end(harness, false);
    const log = harness.logs.of(PARTITION);
    const emptied = (log.pop() as Buffer).subarray(0, BATCH_HEADER_BYTES);
    emptied.writeInt32BE(BATCH_HEADER_BYTES - 12, 8);
    emptied.writeInt32BE(0, BATCH_HEADER_BYTES - 4);
    sealCrc(emptied, 0);
    log.push(emptied);
    expect((await offsets(await startCoordinator({}, { logs: harness.logs }))).stable).toEqual(NO_OFFSET);
  });

  it('are otherwise reported until an administrator aborts them', async () => {
    const harness = await startCoordinator();
    await commit(harness, 5);
    await harness.time.advance(1_200_000);
    expect(harness.warnings).toEqual([expect.stringContaining(`--topic __consumer_offsets --partition ${PARTITION}`)]);
    await end(harness, false);
    await harness.time.advance(600_000);
    expect(harness.warnings).toHaveLength(1);
  });
});

/** Record acquisition and acknowledgement as seen by share group members. */
import { closeSync, openSync, writeSync } from 'node:fs';
import path from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { COORDINATOR_ORIGIN } from '../../../src/protocol/batch/append-origin.ts';
import { MAGIC_AT } from '../../../src/protocol/batch/batch.ts';
import { encodeEndTxnMarker } from '../../../src/protocol/batch/control-batch.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { FileHandle } from '../../../src/runtime/runtime.ts';
import { ResourceType } from '../../../src/security/authorizer/acl.ts';
import type { Authorizer } from '../../../src/security/authorizer/authorization.ts';
import { type BrokerHarness, DIRECTORY_IDS, partitionChange, records, topicId, turn } from '../harness.ts';
import { loadGroup, startShareHarness } from './share-harness.ts';
import { ShareMember } from './share-member.ts';

const [GAP, ACCEPT, RELEASE, REJECT, RENEW] = [0, 1, 2, 3, 4];
const LOCK_MS = 30_000;
const KEY = { groupId: 'g', topicId: topicId(0), partition: 0 };

let harness: BrokerHarness;
afterEach(() => harness.remove());

async function start(count = 10, configs: Readonly<Record<string, string>> = {}): Promise<[ShareMember, ShareMember]> {
  harness = await startShareHarness(configs);
  produce(count);
  await loadGroup(harness);
  return [new ShareMember(harness, 'a'), new ShareMember(harness, 'b')];
}

/** Produces the records in one batch. */
function produce(count: number): void {
  if (count > 0) harness.partition('t').append(records({}, ...Array.from({ length: count }, () => 'v')), false);
}

const stored = () => [...harness.persister.states.values()][0];

describe('a member of a share group', () => {
  it('acquires records exclusively', async () => {
    const [a, b] = await start();
    expect(await a.fetch()).toEqual(['0-9 x1']);
    expect(await b.fetch()).toEqual([]);
    produce(5);
    expect(await b.fetch()).toEqual(['10-14 x1']);
  });

  it('sees a partition without records only in the first response of its session', async () => {
    const [a] = await start(0);
    const { responses } = await a.ask().answer;
    expect(responses).toMatchObject([{ partitions: [{ partitionIndex: 0, errorCode: 0, acquiredRecords: [] }] }]);
    expect((await a.ask().answer).responses).toEqual([]);
  });

  it('sees a partition without records once after adding it to its session', async () => {
    const [a] = await start(0);
    await a.ask({ topics: [] }).answer;
    expect((await a.ask().answer).responses).toHaveLength(1);
    expect((await a.ask().answer).responses).toEqual([]);
  });

  it('waits for the thread pool to load old records from a busy disk', async () => {
    const [a] = await start();
    harness.time.sleep(3000);
    harness.logs.directories[0]?.context?.coldReads?.timed(() => harness.time.sleep(60));
    const file = harness.partition('t').log.segments[0]?.log.get() as FileHandle;
    const [read, readSync] = [vi.spyOn(file, 'read'), vi.spyOn(file, 'readSync')];
    expect(await a.fetch()).toEqual(['0-9 x1']);
    expect(read).toHaveBeenCalledBefore(readSync);
  });

  it('accepts records, which are persisted before the response', async () => {
    const [a, b] = await start();
    await a.fetch();
    expect(await a.acknowledge(0, 4, ACCEPT)).toBe(ErrorCode.NONE);
    expect(stored()).toMatchObject({
      startOffset: 0,
      deliveryCompleteCount: 5,
      stateBatches: [{ firstOffset: 0, lastOffset: 4, deliveryState: 2, deliveryCount: 1 }],
    });
    expect(await a.acknowledge(5, 9, ACCEPT)).toBe(ErrorCode.NONE);
    expect(stored()).toMatchObject({ startOffset: 5, deliveryCompleteCount: 5 });
    expect(await b.fetch()).toEqual([]);
  });

  it('acknowledges each record with a different type', async () => {
    const [a, b] = await start(5);
    await a.fetch();
    expect(await a.acknowledge(0, 4, ACCEPT, RELEASE, REJECT, GAP, RELEASE)).toBe(ErrorCode.NONE);
    expect(await b.fetch()).toEqual(['1-1 x2', '4-4 x2']);
  });

  it('acknowledges with its next fetch', async () => {
    const [a] = await start(5);
    await a.fetch();
    produce(1);
    const response = await a.ask({ acknowledgements: [{ firstOffset: 0, lastOffset: 4, acknowledgeTypes: [ACCEPT] }] })
      .answer;
    const [partition] = response.responses[0].partitions;
    expect(partition).toMatchObject({ acknowledgeErrorCode: 0, acquiredRecords: [{ firstOffset: 5, lastOffset: 5 }] });
    expect(response.acquisitionLockTimeoutMs).toBe(LOCK_MS);
  });

  it('renews acquisition locks', async () => {
    const [a, b] = await start(5);
    await a.fetch();
    harness.time.advance(LOCK_MS - 1);
    expect(await a.acknowledge(0, 1, RENEW)).toBe(ErrorCode.NONE);
    harness.time.advance(1);
    expect(await b.fetch()).toEqual(['2-4 x2']);
    expect(await a.acknowledge(0, 1, ACCEPT)).toBe(ErrorCode.NONE);
  });

  it('cannot renew locks when the group disallows it', async () => {
    const [a] = await start(5, { 'share.renew.acknowledge.enable': 'false' });
    await a.fetch();
    expect(await a.acknowledge(0, 1, RENEW)).toBe(ErrorCode.INVALID_RECORD_STATE);
    expect(await a.acknowledge(0, 1, ACCEPT)).toBe(ErrorCode.NONE);
  });

  it('cannot acknowledge records that it does not hold, which fails the whole request', async () => {
    const [a, b] = await start(10);
    expect(await a.fetch({ maxRecords: 5, shareAcquireMode: 1 })).toEqual(['0-4 x1']);
    expect(await b.fetch()).toEqual(['5-9 x1']);
    expect(await a.acknowledge(0, 9, ACCEPT)).toBe(ErrorCode.INVALID_RECORD_STATE);
    expect(await a.acknowledge(0, 20, ACCEPT)).toBe(ErrorCode.INVALID_REQUEST);
    expect(await a.acknowledge(0, 4, ACCEPT)).toBe(ErrorCode.NONE);
    expect(await a.acknowledge(0, 4, ACCEPT)).toBe(ErrorCode.NONE);
  });

  it('gets an error code without a message after losing its permission', async () => {
    let isAllowed = true;
    const authorizer: Authorizer = {
      authorize: (_context, { resource }) => isAllowed || resource.type !== ResourceType.TOPIC,
      authorizeByResourceType: () => true,
    };
    harness = await startShareHarness({}, { authorizer });
    produce(5);
    await loadGroup(harness);
    const a = new ShareMember(harness, 'a');
    await a.fetch();
    isAllowed = false;
    const batches = [{ firstOffset: 0, lastOffset: 4, acknowledgeTypes: [ACCEPT] }];
    const errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    const fetched = await a.ask({ acknowledgements: batches }).answer;
    expect(fetched.responses[0].partitions[0]).toMatchObject({
      ...{ errorCode, errorMessage: null },
      ...{ acknowledgeErrorCode: errorCode, acknowledgeErrorMessage: null },
    });
    const acknowledged = await a.say(batches).answer;
    expect(acknowledged.responses[0].partitions[0]).toMatchObject({ errorCode, errorMessage: null });
  });

  it('waits until records are produced or released by another member', async () => {
    const [a, b] = await start(0);
    const waiting = a.ask({ maxWaitMs: 500 });
    await new Promise(setImmediate);
    expect(waiting.settled()).toBeUndefined();
    produce(3);
    expect((await waiting.answer).responses[0].partitions[0].acquiredRecords).toHaveLength(1);
    const other = b.ask({ maxWaitMs: 500 });
    await a.acknowledge(1, 1, RELEASE);
    const [again] = (await other.answer).responses[0].partitions[0].acquiredRecords;
    expect(again).toMatchObject({ firstOffset: 1, lastOffset: 1, deliveryCount: 2 });
  });
});

describe('the records of a share group', () => {
  it('are redelivered after lock expiry up to the limit, then archived', async () => {
    const [a, b] = await start(4, { 'share.delivery.count.limit': '2' });
    expect(await a.fetch()).toEqual(['0-3 x1']);
    await a.acknowledge(1, 1, ACCEPT);
    harness.time.advance(LOCK_MS);
    expect(await b.fetch()).toEqual(['0-0 x2', '2-3 x2']);
    harness.time.advance(LOCK_MS);
    expect(await a.fetch()).toEqual([]);
    produce(1);
    expect(await a.fetch()).toEqual(['4-4 x1']);
    await a.acknowledge(4, 4, ACCEPT);
    expect(stored()).toMatchObject({ startOffset: 4 });
  });

  it('come in smaller batches as their delivery count grows, and alone on the last attempt', async () => {
    const [a] = await start(8, { 'share.delivery.count.limit': '5' });
    const sizes: number[] = [];
    for (let delivery = 0; delivery < 5; delivery++) {
      const [range = ''] = await a.fetch();
      const [, first, last] = /^(\d+)-(\d+)/.exec(range) ?? [];
      sizes.push(Number(last) - Number(first) + 1);
      harness.time.advance(LOCK_MS);
    }
    expect(sizes).toEqual([8, 8, 8, 4, 1]);
  });

  it('are released when their member disconnects or leaves', async () => {
    const [a, b] = await start(5);
    const c = new ShareMember(harness, 'c');
    await a.fetch();
    a.vanish();
    await turn();
    expect(await b.fetch()).toEqual(['0-4 x2']);
    await c.fetch();
    await b.leave();
    await turn();
    expect(await c.fetch()).toEqual(['0-4 x3']);
  });

  it.each([ErrorCode.NOT_COORDINATOR, ErrorCode.NETWORK_EXCEPTION])(
    'stay acquired when the share coordinator cannot write (error %d)',
    async (code) => {
      const [a, b] = await start(5);
      await a.fetch();
      harness.persister.failNext = code;
      expect(await a.acknowledge(0, 4, ACCEPT)).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
      expect(await b.fetch()).toEqual([]);
      expect(await a.acknowledge(0, 4, ACCEPT)).toBe(ErrorCode.NONE);
    },
  );

  it('are unloaded once another leader owns the state', async () => {
    const [a] = await start(5);
    await a.fetch();
    harness.persister.failNext = ErrorCode.FENCED_STATE_EPOCH;
    expect(await a.acknowledge(0, 4, ACCEPT)).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect(await a.acknowledge(0, 4, ACCEPT)).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  });

  it('are read from the reset offset, even if the last member left with a write in flight', async () => {
    harness = await startShareHarness();
    produce(5);
    const { persister } = harness;
    vi.spyOn(persister, 'write').mockImplementationOnce(async (key, change) => {
      await turn();
      await persister.write(key, change);
    });
    const a = new ShareMember(harness, 'a');
    await a.fetch({ maxWaitMs: 500 });
    const logged = a.say([{ firstOffset: 0, lastOffset: 4, acknowledgeTypes: [ACCEPT] }]);
    a.vanish();
    await logged.answer;
    await turn();
    expect(stored()).toMatchObject({ deliveryCompleteCount: 5 });
    await persister.initialize(KEY, { stateEpoch: 1, startOffset: 0 });
    await loadGroup(harness);
    expect(await new ShareMember(harness, 'b').fetch()).toEqual(['0-4 x1']);
  });

  it('are not skipped when a group that starts at the latest offset is temporarily empty', async () => {
    const [a, b] = await start(2, { 'share.auto.offset.reset': 'latest' });
    expect(await a.fetch()).toEqual([]);
    await new ShareMember(harness, 'first').leave();
    await a.leave();
    await turn();
    produce(3);
    await loadGroup(harness);
    expect(await b.fetch()).toEqual(['2-4 x1']);
  });

  it('from the previous leader do not set the latest offset until they are known to be committed', async () => {
    harness = await startShareHarness({ 'share.auto.offset.reset': 'latest' });
    const [here] = DIRECTORY_IDS;
    harness.apply(partitionChange(topicId(0), 0, { replicas: [1, 2], isr: [1, 2], directories: [here, here] }));
    produce(2);
    harness.apply(partitionChange(topicId(0), 0, { leader: 1 }));
    await loadGroup(harness);
    harness.apply(partitionChange(topicId(0), 0, { isr: [1] }));
    produce(1);
    expect(await new ShareMember(harness, 'a').fetch()).toEqual(['2-2 x1']);
  });

  it("do not exceed the group's in-flight limit", async () => {
    const [a, b] = await start(100, { 'share.partition.max.record.locks': '100' });
    produce(50);
    expect(await a.fetch()).toEqual(['0-99 x1']);
    expect(await b.fetch()).toEqual([]);
    await a.acknowledge(0, 49, ACCEPT);
    expect(await b.fetch()).toEqual(['100-149 x1']);
  });

  it('are delivered up to a corrupt batch, including to a delayed fetch', async () => {
    harness = await startShareHarness();
    produce(1);
    const { log } = harness.partition('t');
    const secondAt = log.sizeInBytes;
    produce(1);
    const file = openSync(path.join(log.directory, 't-0', '00000000000000000000.log'), 'r+');
    writeSync(file, Buffer.of(9), 0, 1, secondAt + MAGIC_AT);
    closeSync(file);
    const a = new ShareMember(harness, 'a');
    expect(await a.fetch({ maxWaitMs: 500 })).toEqual(['0-0 x1']);
    const response = await a.ask().answer;
    expect(response.responses[0].partitions[0]).toMatchObject({ errorCode: ErrorCode.CORRUPT_MESSAGE });
  });

  it('are not skipped after the log loses its tail', async () => {
    harness = await startShareHarness();
    produce(2);
    await harness.persister.initialize(KEY, { stateEpoch: 0, startOffset: 5 });
    await loadGroup(harness);
    produce(5);
    expect(await new ShareMember(harness, 'a').fetch()).toEqual(['2-6 x1']);
  });

  it('follow the log start offset', async () => {
    const [a, b] = await start(4);
    produce(4);
    await a.fetch({ maxRecords: 2 });
    harness.partition('t').deleteRecordsBefore(6);
    expect(await b.fetch()).toEqual(['6-7 x1']);
    expect(await a.acknowledge(0, 3, ACCEPT)).toBe(ErrorCode.NONE);
  });

  it('keep their persisted state on the next leader', async () => {
    const [a, b] = await start(10);
    await a.fetch();
    await a.acknowledge(2, 5, ACCEPT);
    harness.apply(partitionChange(topicId(0), 0, { leader: 1, isr: [1] }));
    expect(await a.acknowledge(6, 6, ACCEPT)).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    await loadGroup(harness);
    expect(await b.fetch()).toEqual(['0-1 x1', '6-9 x1']);
  });

  it('from aborted transactions are skipped with read_committed', async () => {
    const properties = { 'transaction.partition.verification.enable': 'false' };
    harness = await startShareHarness({ 'share.isolation.level': 'read_committed' }, { properties });
    await loadGroup(harness);
    produce(2);
    const a = new ShareMember(harness, 'a');
    const producer = { producerId: 7, producerEpoch: 0 };
    const partition = harness.partition('t');
    expect(await a.fetch()).toEqual(['0-1 x1']);
    for (const isCommit of [false, true]) {
      partition.append(records({ ...producer, isTransactional: true }, 'x', 'y', 'z'), false, COORDINATOR_ORIGIN);
      // A transaction marker takes an offset but has no record, so the member acknowledges it as a gap.
      expect(await a.fetch()).toEqual(isCommit ? ['5-5 x1'] : []);
      const marker = { ...producer, coordinatorEpoch: 0, isCommit, timestampMs: 1 };
      partition.append(encodeEndTxnMarker(marker), false, COORDINATOR_ORIGIN);
    }
    expect(await a.fetch()).toEqual(['6-9 x1']);
  });
});

describe('a share session', () => {
  it('checks the request epoch', async () => {
    const [a] = await start();
    await a.fetch();
    const codeOf = async (shareSessionEpoch: number) => (await a.say([], shareSessionEpoch).answer).errorCode;
    expect(await codeOf(0)).toBe(ErrorCode.INVALID_SHARE_SESSION_EPOCH);
    expect(await codeOf(2)).toBe(ErrorCode.INVALID_SHARE_SESSION_EPOCH);
    expect(await codeOf(1)).toBe(ErrorCode.NONE);
    expect(await codeOf(-1)).toBe(ErrorCode.NONE);
    expect(await codeOf(-1)).toBe(ErrorCode.SHARE_SESSION_NOT_FOUND);
  });

  it('is rejected after maxWaitMs when the session limit is reached', async () => {
    harness = await startShareHarness(
      {},
      { properties: { 'group.share.max.share.sessions': '1', 'group.share.max.size': '1' } },
    );
    await new ShareMember(harness, 'a').fetch();
    const asked = new ShareMember(harness, 'b').ask({ maxWaitMs: 500 });
    await turn();
    expect(asked.settled()).toBeUndefined();
    harness.time.advance(500);
    expect((await asked.answer).errorCode).toBe(ErrorCode.SHARE_SESSION_LIMIT_REACHED);
  });
});

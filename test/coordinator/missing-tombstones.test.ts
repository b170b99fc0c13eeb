/** Every coordinator serves clients from a log that lacks tombstones. See group/repair for generated group histories. */
import { describe, expect, it } from 'vitest';
import { partitionFor } from '../../src/base/java/partition-for.ts';
import { Seeded } from '../../src/base/seeded.ts';
import { encodeRecord } from '../../src/coordinator/group/group-records.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { compacted, logsOf } from './compacted-logs.ts';
import { settle, T, TestConsumer, Topics } from './group/consumer/consumers.ts';
import * as groups from './group/harness.ts';
import { ShareMember, settle as settleShares } from './group/share/shares.ts';
import * as shares from './share/harness.ts';
import * as transactions from './transaction/harness.ts';

const SEED = process.env['KTS_TEST_SEED'] ?? '1';

describe('the group coordinator', () => {
  async function start(logs = new groups.MemoryLogs()): Promise<groups.Harness> {
    const harness = await groups.startCoordinator({}, { logs });
    new Topics(harness).grow('t', T, 0, 2);
    return harness;
  }

  it('removes a replaced static member, even while the log rejects writes', async () => {
    const harness = await start();
    const departed = new TestConsumer(harness, 'departed', { instanceId: 'i' });
    const live = new TestConsumer(harness, 'live', { instanceId: 'i' });
    await settle(harness, departed);
    await departed.leave(-2);
    await settle(harness, live);
    const partition = partitionFor('g', groups.PARTITIONS);
    const logs = logsOf(
      harness.logs.raw(partition).filter(({ value }) => value !== null),
      partition,
    );
    logs.refusal = ErrorCode.NOT_ENOUGH_REPLICAS;
    const next = await start(logs);
    expect(next.warnings[0]).toContain('member departed has lost instance id i to another member');
    logs.refusal = null;
    const moved = Object.assign(new TestConsumer(next, 'live', { instanceId: 'i' }), live);
    await settle(next, moved);
    expect(moved.partitions).toBe('t0 t1');
    expect((await start(logs)).coordinator.consumers.describe(['g'])[0]?.members).toMatchObject([{ memberId: 'live' }]);
  });

  it('replaces a share group that is followed by a committed offset', async () => {
    const harness = await start();
    await settleShares(harness, new ShareMember(harness, 'm'));
    const times = { commitTimestampMs: harness.time.now, expireTimestampMs: -1 };
    const value = { offset: 5, leaderEpoch: 0, metadata: '', topicId: T, ...times };
    const commit = encodeRecord({ kind: 'offset-commit', group: 'g', topic: 't', partition: 0, value });
    const partition = partitionFor('g', groups.PARTITIONS);
    const next = await start(logsOf([...harness.logs.raw(partition), commit], partition));
    expect(groups.stateOf(next)).toBe('Empty');
    expect(next.warnings).toEqual([expect.stringContaining('replaced the share group')]);
  });

  it("restores a share group's missing partition state, and keeps the rest", async () => {
    const harness = await start();
    await settleShares(harness, new ShareMember(harness, 'm'));
    const next = await start(harness.logs);
    await next.persister.initialize({ groupId: 'g', topicId: T, partition: 0 }, { stateEpoch: 2, startOffset: 7 });
    next.persister.failNext = ErrorCode.COORDINATOR_NOT_AVAILABLE;
    await settleShares(next, new ShareMember(next, 'm'));
    expect([...next.persister.states.values()]).toMatchObject([{ startOffset: 7 }, { startOffset: -1 }]);
    expect(next.warnings[0]).toContain('missing partition state');
  });

  it("assigns a share partition that still has a deleted group's state", async () => {
    const harness = await start();
    harness.persister.failNext = ErrorCode.FENCED_STATE_EPOCH;
    const member = new ShareMember(harness, 'm');
    await settleShares(harness, member);
    expect(member.partitions).toBe('0 1');
    expect(harness.warnings).toEqual([expect.stringContaining('Continuing from the existing state')]);
  });
});

it(`the share coordinator accepts writes and skips no records (seed ${SEED})`, async () => {
  const random = new Seeded(SEED);
  const { KEY, change } = shares;
  const { coordinator, logs } = await shares.startCoordinator({ partitions: 1 });
  const warnings: string[] = [];
  for (let round = 0; round < 15; round++) {
    const state = { stateEpoch: random.int(9), startOffset: random.int(100) };
    await coordinator.initialize(KEY, state);
    for (let writes = random.int(6); writes > 0; writes--) {
      state.startOffset += random.int(5);
      await coordinator.write(KEY, change(state));
    }
    const next = await shares.startCoordinator({
      partitions: 1,
      warnings,
      logs: logsOf(compacted(logs.raw(0), random, 0.8)),
    });
    expect(await next.coordinator.read(KEY, 0)).toMatchObject(state);
    await next.coordinator.write(KEY, change(state));
    await coordinator.delete(KEY);
  }
  expect(warnings[0]).toContain('The log lacks a tombstone');
});

it('the transaction coordinator serves an expired id that returns in any of its earlier states', async () => {
  const { add, end, init, ID, PARTITIONS, startCoordinator } = transactions;
  const harness = await startCoordinator();
  for (const isCommit of [true, false]) {
    const producer = await init(harness);
    await add(harness, producer);
    await end(harness, producer, isCommit);
  }
  await groups.settled();
  const partition = partitionFor(ID, PARTITIONS);
  for (const [index, state] of transactions.states(harness).entries()) {
    const warnings: string[] = [];
    const time = new groups.SimulatedTime();
    time.now += harness.config.idExpirationMs;
    const logs = logsOf(harness.logs.raw(partition).slice(0, index + 1), partition);
    const next = await startCoordinator({ time, logs, warnings });
    expect(warnings).toHaveLength(/Ongoing|Prepare/.test(state) ? 1 : 0);
    const producer = await init(next);
    await add(next, producer);
    expect(await end(next, producer, true)).toMatchObject({ errorCode: ErrorCode.NONE });
  }
});

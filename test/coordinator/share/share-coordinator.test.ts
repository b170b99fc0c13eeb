/** Share partition state as brokers see it, and the resulting log. */
import { describe, expect, it } from 'vitest';
import { MetadataDelta } from '../../../src/metadata/delta.ts';
import { EMPTY_IMAGE } from '../../../src/metadata/image.ts';
import { metadataRecord } from '../../../src/metadata/records.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { batch, change, changeTopics, KEY, records, restart, startCoordinator, T, U } from './harness.ts';

const LOST = 'AAAAAAAAAAAAAAAAAAAAdg';
const rejected = (code: number) => ({ name: 'KafkaError', code });

describe('a share partition', () => {
  it('keeps its state across a restart', async () => {
    const harness = await startCoordinator();
    const { coordinator } = harness;
    await coordinator.initialize(KEY, { stateEpoch: 2, startOffset: 10 });
    const changes = [batch(10, 14, 1, 2), batch(15, 19)];
    await coordinator.write(KEY, change({ stateEpoch: 2, startOffset: 12, stateBatches: changes }));
    const state = { stateEpoch: 2, startOffset: 12, stateBatches: [batch(12, 14, 1, 2), batch(15, 19)] };
    expect(await coordinator.read(KEY, 0)).toEqual(state);
    const next = await restart(harness);
    expect(await next.coordinator.read(KEY, 0)).toEqual(state);
    expect(await next.coordinator.summarize(KEY)).toEqual({
      stateEpoch: 2,
      leaderEpoch: 0,
      startOffset: 12,
      deliveryCompleteCount: 0,
    });
  });

  it('is snapshotted after the configured number of updates', async () => {
    const harness = await startCoordinator();
    await harness.coordinator.initialize(KEY, { stateEpoch: 0, startOffset: 0 });
    for (let offset = 0; offset < 9; offset++) {
      await harness.coordinator.write(KEY, change({ stateBatches: [batch(offset, offset, 1 + (offset % 2))] }));
    }
    const kinds = records(harness).map((record) =>
      'update' in record ? `update ${record.update.snapshotEpoch}` : `snapshot ${record.snapshot?.snapshotEpoch}`,
    );
    expect(kinds).toEqual([
      'snapshot 0',
      ...['update 0', 'update 0', 'update 0', 'snapshot 1'],
      ...['update 1', 'update 1', 'update 1', 'snapshot 2', 'update 2'],
    ]);
  });

  it("fences previous leaders from a new leader's first read", async () => {
    const { coordinator } = await startCoordinator();
    await coordinator.initialize(KEY, { stateEpoch: 1, startOffset: 0 });
    await coordinator.read(KEY, 3);
    await expect(coordinator.read(KEY, 2)).rejects.toMatchObject(rejected(ErrorCode.FENCED_LEADER_EPOCH));
    const late = change({ stateEpoch: 1, leaderEpoch: 2 });
    await expect(coordinator.write(KEY, late)).rejects.toMatchObject(rejected(ErrorCode.FENCED_LEADER_EPOCH));
    const former = change({ leaderEpoch: 3 });
    await expect(coordinator.write(KEY, former)).rejects.toMatchObject(rejected(ErrorCode.FENCED_STATE_EPOCH));
    await coordinator.write(KEY, { ...former, stateEpoch: 1 });
    const initial = { stateEpoch: 0, startOffset: 5 };
    await expect(coordinator.initialize(KEY, initial)).rejects.toMatchObject(rejected(ErrorCode.FENCED_STATE_EPOCH));
  });

  it('is rejected while uninitialized or when its topic is unknown', async () => {
    const { coordinator } = await startCoordinator();
    await expect(coordinator.read(KEY, 0)).rejects.toMatchObject(rejected(ErrorCode.INVALID_REQUEST));
    await expect(coordinator.write(KEY, change())).rejects.toMatchObject(rejected(ErrorCode.INVALID_REQUEST));
    expect(await coordinator.summarize(KEY)).toMatchObject({ startOffset: -1, deliveryCompleteCount: -1 });
    for (const unknown of [
      { ...KEY, topicId: LOST },
      { ...KEY, partition: 3 },
    ]) {
      const initialized = coordinator.initialize(unknown, { stateEpoch: 0, startOffset: 0 });
      await expect(initialized).rejects.toMatchObject(rejected(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    }
  });

  it('is removed when it or its topic is deleted', async () => {
    const harness = await startCoordinator();
    const { coordinator } = harness;
    const other = { ...KEY, topicId: U };
    for (const key of [KEY, other]) await coordinator.initialize(key, { stateEpoch: 0, startOffset: 7 });
    await coordinator.delete(KEY);
    await coordinator.delete(KEY);
    expect(records(harness)).toHaveLength(2);
    await expect(coordinator.read(KEY, 0)).rejects.toMatchObject(rejected(ErrorCode.INVALID_REQUEST));
    changeTopics(harness, (delta) => delta.replay(metadataRecord('removeTopic', 0, { topicId: U }), 1));
    await harness.time.advance(0);
    expect(records(harness, other).at(-1)).toEqual({ key: other, snapshot: null });
    expect((await restart(harness)).logs.starts.size).toBe(0);
  });

  it('outlasts a snapshot that lacks the topic', async () => {
    const harness = await startCoordinator();
    await harness.coordinator.initialize(KEY, { stateEpoch: 0, startOffset: 7 });
    changeTopics(harness, (delta) => {
      delta.isInferred = true;
      delta.removeTopic(KEY.topicId);
    });
    await harness.time.advance(0);
    expect(records(harness)).toHaveLength(1);
  });
});

describe('the log', () => {
  it('is pruned of redundant records, and cold partitions get new snapshots', async () => {
    const harness = await startCoordinator();
    const { coordinator, time, logs } = harness;
    const keys = [0, 1, 2].map((partition) => ({ groupId: 'g', topicId: T, partition }));
    for (const key of keys) await coordinator.initialize(key, { stateEpoch: 0, startOffset: 0 });
    await time.advance(300_000);
    for (const key of keys) expect(records(harness, key)).toHaveLength(2);
    await time.advance(300_000);
    // Nothing was written since, so no more snapshots are taken.
    for (const key of keys) expect(records(harness, key)).toHaveLength(2);
    expect([...logs.starts.values()].reduce((sum, start) => sum + start, 0)).toBe(3);
  });

  it('drops share partitions whose topic has been unknown for a week', async () => {
    const harness = await startCoordinator();
    const other = { ...KEY, topicId: U };
    for (const key of [KEY, other]) await harness.coordinator.initialize(key, { stateEpoch: 0, startOffset: 0 });
    const next = await restart(harness);
    next.coordinator.onMetadataUpdate(new MetadataDelta(EMPTY_IMAGE), EMPTY_IMAGE);
    await next.time.advance(600_000);
    expect(records(next).at(-1)).not.toEqual({ key: KEY, snapshot: null });
    await next.time.advance(7 * 86_400_000);
    for (const key of [KEY, other]) expect(records(next, key).at(-1)).toEqual({ key, snapshot: null });
  });

  it('runs no timer while this broker leads no partition', async () => {
    const { coordinator, time } = await startCoordinator();
    for (let p = 0; p < 3; p++) coordinator.onResigned(p);
    expect(time.timerCount).toBe(0);
  });
});

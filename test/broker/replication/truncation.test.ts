import fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { batch, logConfig } from '../../storage/support.ts';
import { bytesOf, FollowerWorld, type Pair, settled, shape } from './follower-harness.ts';

let world: FollowerWorld;

beforeEach(() => {
  world = new FollowerWorld();
});

afterEach(() => world.end());

/** Writes two-record batches in the given epochs. */
function write(log: UnifiedLog, ...epochs: number[]): void {
  for (const epoch of epochs) {
    log.assignEpochStartOffset(epoch);
    log.appendAsLeader(batch({ records: 2, value: `${log.directory} ${epoch} ${log.logEndOffset}` }), epoch);
  }
}

/** Copies the common prefix as a follower would receive it. */
function share(from: UnifiedLog, to: UnifiedLog): void {
  to.appendAsFollower(bytesOf(from));
}

describe('truncation', () => {
  /** A leader in epoch 9 and a follower, whose logs share a prefix and then diverge with these epochs. */
  async function diverge(common: number[], leaders: number[], followers: number[], highWatermark = 0): Promise<Pair> {
    const log = world.log('t');
    const own = world.ownLog('t');
    write(log, ...common);
    share(log, own);
    write(log, ...leaders);
    write(own, ...followers);
    own.updateHighWatermark(highWatermark);
    const led = world.leader.lead(log, 9);
    world.leader.append(led, batch());
    const follower = world.partition(own);
    world.fetchers.follow(follower, 2, 9);
    await settled();
    await world.pass(510);
    return { led, own, follower };
  }

  /**
   * A leader with `batches` batches in epoch 2, and a follower log, not yet following, with two batches of its own on
   * disk.
   */
  async function ownBeyond(batches: number): Promise<Omit<Pair, 'follower'>> {
    const log = world.log('t');
    const own = world.ownLog('t');
    write(log, 1);
    share(log, own);
    write(own, 1, 1);
    await own.flush();
    const led = world.leader.lead(log, 2);
    for (let i = 0; i < batches; i++) world.leader.append(led, batch());
    return { own, led };
  }

  function expectAlike({ led, own }: Pair): void {
    expect(shape(own)).toBe(shape(led.log));
    expect(bytesOf(own).equals(bytesOf(led.log))).toBe(true);
    expect(own.leaderEpochCache.entries).toEqual(led.log.leaderEpochCache.entries);
    expect(own.highWatermark).toBe(led.log.highWatermark);
  }

  it("truncates records that the leader never had, then fetches the leader's", async () => {
    const found = await diverge([1, 1], [], [1, 1], 3);
    expectAlike(found);
    expect(shape(found.own)).toBe('0-1@1 2-3@1 4-4@9');
    expect(world.context.logger.matching(/Truncating t-0 to offset 4/)).toEqual(['INFO Truncating t-0 to offset 4']);
  });

  it('truncates epochs unknown to the leader', async () => {
    expectAlike(await diverge([1, 1], [3, 3], [2, 2, 2]));
  });

  it('truncates before corruption that hides the target offset, then refetches', async () => {
    const log = world.log('t');
    write(log, 1, 1, 1);
    const bytes = bytesOf(log);
    const size = bytes.length / 3;
    const own = world.ownLog('t', { config: logConfig({ segmentBytes: 2 * size }) });
    for (let at = 0; at < bytes.length; at += size) own.appendAsFollower(bytes.subarray(at, at + size));
    write(own, 2);
    // Change the base offset of the batch at offset 4 to 1.
    own.segments[1]?.log.get().writeSync(Buffer.of(1), 0, 1, 7);
    const led = world.leader.lead(log, 9);
    world.leader.append(led, batch());
    const follower = world.partition(own);
    const state = { leader: 2, leaderEpoch: 9, partitionEpoch: 1, replicas: [1, 2], leaderRecoveryState: 0 };
    follower.applyState({ ...state, isr: [1, 2] });
    world.fetchers.follow(follower, 2, 9);
    await settled();
    await world.pass(510);
    // This replica might be the next leader.
    expect(own.logEndOffset).toBe(8);
    follower.applyState({ ...state, partitionEpoch: 2, isr: [2] });
    await world.pass(2_000);
    expect(shape(own)).toBe('0-1@1 2-3@1 4-5@1 6-6@9');
    expect(own.leaderEpochCache.entries).toEqual(log.leaderEpochCache.entries);
  });

  it('keeps records after a gap until the leader responds', async () => {
    const log = world.log('t');
    write(log, 1, 1, 1, 1);
    const segmentBytes = bytesOf(log).length / 2;
    const config = logConfig({ segmentBytes });
    const torn = world.ownLog('t', { config });
    for (let at = 0; at < 2; at++)
      torn.appendAsFollower(bytesOf(log).subarray(at * segmentBytes, (at + 1) * segmentBytes));
    torn.abandon();
    // Retention deleted the first segment after the last checkpoint, and then the process was killed.
    fs.rmSync(join(torn.path, '00000000000000000000.log'));
    const own = world.ownLog('t', { path: torn.path, clean: false, config, highWatermark: 8 });
    // Broker 3 does not exist.
    world.fetchers.follow(world.partition(own), 3, 9);
    await world.pass(510);
    expect([own.logStartOffset, own.logEndOffset]).toEqual([4, 8]);
  });

  it('does not truncate at a gap that retention also left on the leader', async () => {
    const [log, own] = [world.log('t'), world.ownLog('t')];
    write(log, 1, 1, 1, 1);
    // The replica started at its leader's start offset and was killed before its first flush.
    own.truncateFullyAndStartAt(4);
    own.appendAsFollower(log.read(4, 1 << 20, { maxOffset: 8, minOneBatch: true }).toBuffer());
    own.abandon();
    const killed = world.ownLog('t', { path: own.path, clean: false, highWatermark: 8 });
    expect(killed.gapAt).toBe(0);
    const led = world.leader.lead(log, 9);
    world.leader.append(led, batch());
    log.deleteRecordsBefore(5);
    world.context.logger.lines.length = 0;
    world.fetchers.follow(world.partition(killed), 2, 9);
    await settled();
    await world.pass(510);
    expect([killed.gapAt, killed.logStartOffset, shape(killed)]).toEqual([null, 5, '4-5@1 6-7@1 8-8@9']);
    expect(world.context.logger.matching(/Truncating|Reset/)).toEqual([]);
  });

  it('does not truncate at a gap that compaction also left on the leader', async () => {
    const [log, own] = [world.log('t'), world.ownLog('t')];
    const sent = [0, 4].map((baseOffset) => batch({ baseOffset, records: 2, partitionLeaderEpoch: 1 }));
    for (const bytes of sent) log.appendAsFollower(bytes);
    own.appendAsFollower(sent[0] as Buffer);
    own.abandon();
    // Apache Kafka names a follower's new segment after its first batch.
    fs.writeFileSync(join(own.path, '00000000000000000004.log'), sent[1] as Buffer);
    const checkpoint = Promise.withResolvers<boolean>();
    Object.assign(world.context, { checkpointOffsets: () => checkpoint.promise });
    const torn = world.ownLog('t', { path: own.path, clean: false, highWatermark: 6 });
    expect(torn.gapAt).toBe(2);
    const led = world.leader.lead(log, 9);
    world.leader.append(led, batch());
    world.fetchers.follow(world.partition(torn), 2, 9);
    await settled();
    await world.pass(510);
    // A crash would still bring the gap back.
    expect(shape(torn)).toBe('0-1@1 4-5@1');
    checkpoint.resolve(true);
    await torn.gaps.checkpointing?.done;
    await world.pass(510);
    expect([torn.gapAt, shape(torn)]).toEqual([null, '0-1@1 4-5@1 6-6@9']);
    expect(world.context.logger.matching(/Truncating/)).toEqual([]);
  });

  it('takes several rounds when epochs alternate', async () => {
    const found = await diverge([1, 1], [3, 5, 5], [2, 4, 4, 6]);
    expectAlike(found);
    expect(world.context.logger.matching(/Truncating t-0 to offset/).length).toBeGreaterThan(1);
  });

  it('removes a local epoch that has no records', async () => {
    const log = world.log('t');
    const own = world.ownLog('t');
    write(log, 1);
    share(log, own);
    own.assignEpochStartOffset(4);
    const led = world.leader.lead(log, 5);
    world.fetchers.follow(world.partition(own), 2, 5);
    await settled();
    world.leader.append(led, batch());
    await settled();
    expect(own.leaderEpochCache.entries).toEqual([
      { epoch: 1, startOffset: 0 },
      { epoch: 5, startOffset: 2 },
    ]);
    expect(own.logEndOffset).toBe(3);
  });

  it('truncates below the high watermark after an unclean election, with a warning', async () => {
    const found = await diverge([1], [], [1, 1, 1], 8);
    expectAlike(found);
    expect(world.context.logger.matching(/below high watermark/)).toEqual([
      'WARN Truncating t-0 to offset 2 below high watermark 8',
    ]);
  });

  it('checkpoints the recovery point after truncating and before appending', async () => {
    const { own, led } = await ownBeyond(1);
    world.fetchers.follow(world.partition(own), 2, 2);
    await settled();
    expect(world.checkpoints).toBe(1);
    expectAlike({ led, own, follower: world.partition(own) });
  });

  it('keeps fetching other partitions while a slow disk writes the recovery point', async () => {
    const disk = Promise.withResolvers<void>();
    world.disk = disk.promise;
    const { own, led } = await ownBeyond(2);
    const follower = world.partition(own);
    const other = world.pair('u');
    world.fetchers.follow(follower, 2, 2);
    world.fetchers.follow(other.follower, 2, 1);
    await settled();
    world.leader.append(other.led, batch());
    await world.pass(1260);
    expect([own.logEndOffset, other.own.logEndOffset]).toEqual([2, 1]);
    // Writes to this partition must not wait for the end of a fetch that omits it.
    disk.resolve();
    await world.pass(50);
    expectAlike({ led, own, follower });
  });

  it('blocks appends from any fetcher until a full disk stores the lower recovery point, while other partitions continue', async () => {
    const { own, led } = await ownBeyond(2);
    world.full.add(own.directory);
    const follower = world.partition(own);
    const other = world.pair('u');
    world.leader.append(other.led, batch());
    world.fetchers.follow(follower, 2, 2);
    world.fetchers.follow(other.follower, 2, 1);
    await settled();
    // Nothing in the truncated segment counts as flushed, including the truncation.
    expect([own.logEndOffset, own.recoveryPoint]).toEqual([2, 0]);
    world.leader.append(other.led, batch());
    await world.pass(1500);
    expect([own.logEndOffset, other.own.logEndOffset]).toEqual([2, 2]);
    expect(world.checkpoints, 'it is tried again').toBeGreaterThan(1);
    // Try a different fetcher and the same one.
    world.fetchers.unfollow(follower);
    world.loops = 2;
    world.fetchers.resize();
    world.fetchers.follow(follower, 2, 2);
    await world.pass(1500);
    world.fetchers.follow(follower, 2, 3);
    await world.pass(1500);
    expect(own.logEndOffset).toBe(2);
    world.fetchers.follow(follower, 2, 2);
    world.full.clear();
    await world.pass(1500);
    expectAlike({ led, own, follower });
  });

  describe('when a power failure lost the end of a segment but kept the next one', () => {
    function tear(log: UnifiedLog): UnifiedLog {
      write(log, 1, 1, 1, 1);
      const segmentBytes = bytesOf(log).length / 2;
      const config = logConfig({ segmentBytes });
      const torn = world.ownLog('t', { config });
      for (const at of [0, segmentBytes]) torn.appendAsFollower(bytesOf(log).subarray(at, at + segmentBytes));
      torn.abandon();
      fs.truncateSync(join(torn.path, '00000000000000000000.log'), segmentBytes / 2);
      return world.ownLog('t', { path: torn.path, clean: false, config, highWatermark: 8 });
    }

    it('refetches from the gap', async () => {
      const log = world.log('t');
      const own = tear(log);
      expect(shape(own)).toBe('0-1@1 4-5@1 6-7@1');
      const led = world.leader.lead(log, 9);
      world.leader.append(led, batch());
      world.fetchers.follow(world.partition(own), 2, 9);
      await settled();
      await world.pass(510);
      expect(world.checkpoints).toBe(1);
      expect(shape(own)).toBe(shape(log));
      expect(own.highWatermark).toBe(log.highWatermark);
    });

    it.each([
      ['keeps what there is when it leads', Number.MAX_SAFE_INTEGER, 8],
      ['ends there when it leads, where every record is synced before it counts', 1, 2],
    ])('%s', (_what, flushMessages, end) => {
      const own = tear(world.log('t'));
      own.updateConfig({ ...own.config, flushMessages });
      own.updateHighWatermark(2);
      const state = { leader: 1, leaderEpoch: 2, partitionEpoch: 1, replicas: [1], isr: [1], leaderRecoveryState: 0 };
      const partition = world.partition(own);
      partition.applyState(state);
      expect([own.gapAt, own.logEndOffset, partition.epochStartOffset]).toEqual([null, end, end]);
    });

    it('commits nothing after the gap until a checkpoint has recorded that it leads with it', async () => {
      const checkpointOffsets = vi.fn().mockResolvedValue(false);
      Object.assign(world.context, { checkpointOffsets });
      const own = tear(world.log('t'));
      own.updateHighWatermark(0);
      const partition = world.partition(own);
      partition.applyState({
        leader: 1,
        leaderEpoch: 2,
        partitionEpoch: 1,
        replicas: [1],
        isr: [1],
        leaderRecoveryState: 0,
      });
      partition.append(batch(), true);
      await expect.poll(() => checkpointOffsets).toHaveResolved();
      expect(own.highWatermark).toBe(2);
      checkpointOffsets.mockResolvedValue(true);
      world.context.timers.advance(2000);
      await expect.poll(() => own.highWatermark).toBe(9);
    });
  });

  it('drops producers whose records were lost', async () => {
    const log = world.log('t');
    const own = world.ownLog('t');
    write(log, 1);
    share(log, own);
    own.appendAsLeader(batch({ producerId: 5, producerEpoch: 0, baseSequence: 0 }), 1);
    const led = world.leader.lead(log, 2);
    world.leader.append(led, batch({ producerId: 6, producerEpoch: 0, baseSequence: 0 }));
    world.fetchers.follow(world.partition(own), 2, 2);
    await settled();
    expect([own.producers.get(5), own.producers.get(6)?.batches.length]).toEqual([undefined, 1]);
  });
});

describe('an out-of-range offset', () => {
  it("restarts at the leader's log start offset when the next records were deleted", async () => {
    const { led, own, follower } = world.pair('t');
    for (let i = 0; i < 5; i++) world.leader.append(led, batch({ records: 2 }));
    share(led.log, own);
    own.truncateTo(2);
    led.log.deleteRecordsBefore(6);
    // With no epoch to compare, only the offset matters.
    own.truncateFullyAndStartAt(2);
    world.fetchers.follow(follower, 2, 1);
    await world.pass(510);
    expect([own.logStartOffset, own.logEndOffset, own.highWatermark]).toEqual([6, 10, 10]);
    expect(world.leader.listed.length).toBe(2);
    expect(world.context.logger.matching(/Reset fetch offset/)).toEqual([
      "WARN Reset fetch offset for partition t-0 from 2 to current leader's start offset 6",
    ]);
  });

  it('appends nothing to a restarted log until a checkpoint has recorded its new start', async () => {
    const disk = Promise.withResolvers<void>();
    world.disk = disk.promise;
    const { led, own, follower } = world.pair('t');
    for (let i = 0; i < 5; i++) world.leader.append(led, batch({ records: 2 }));
    led.log.deleteRecordsBefore(6);
    world.fetchers.follow(follower, 2, 1);
    await world.pass(2000);
    expect([own.logStartOffset, own.logEndOffset]).toEqual([6, 6]);
    disk.resolve();
    await world.pass(510);
    expect(own.logEndOffset).toBe(10);
  });

  it("accepts a whole batch when the leader's log starts within it", async () => {
    const { led, own, follower } = world.pair('t');
    for (let i = 0; i < 3; i++) world.leader.append(led, batch({ records: 4 }));
    led.log.deleteRecordsBefore(6);
    world.fetchers.follow(follower, 2, 1);
    await world.pass(510);
    expect([own.logStartOffset, own.logEndOffset]).toEqual([6, 12]);
    expect(own.segments[0]?.baseOffset).toBe(4);
    expect(shape(own)).toBe('4-7@1 8-11@1');
  });

  it("truncates to the leader's log end offset when that is lower", async () => {
    const { led, own, follower } = world.pair('t');
    world.leader.append(led, batch({ records: 2 }));
    own.truncateFullyAndStartAt(1);
    own.appendAsFollower(Buffer.concat([offsetBatch(1, 1), offsetBatch(4, 1)]));
    // No epochs are known, as after corruption of the epoch checkpoint.
    own.leaderEpochCache.clear();
    world.fetchers.follow(follower, 2, 1);
    await world.pass(510);
    expect(own.logEndOffset).toBe(2);
    expect(world.context.logger.matching(/Reset fetch offset.* latest offset 2/).length).toBe(1);
  });

  it('is ignored when the leader has changed meanwhile', async () => {
    const { led, own, follower } = world.pair('t');
    world.leader.append(led, batch());
    led.refusal = { code: ErrorCode.OFFSET_OUT_OF_RANGE, once: true };
    const responses = world.leader.holdListOffsets();
    world.fetchers.follow(follower, 2, 1);
    await settled();
    world.fetchers.unfollow(follower);
    responses();
    await settled();
    expect(own.logEndOffset).toBe(0);
    expect(world.context.logger.matching(/Reset/)).toEqual([]);
  });
});

function offsetBatch(baseOffset: number, epoch: number): Buffer {
  const bytes = batch();
  bytes.writeBigInt64BE(BigInt(baseOffset), 0);
  bytes.writeInt32BE(epoch, 12);
  return bytes;
}

/** Removes each protection in turn, and expects the durability simulation to find the loss. */
import { expect, it, onTestFinished } from 'vitest';
import { CompactionProgress } from '../../../src/broker/partition/compaction-progress.ts';
import { RejectedBatches } from '../../../src/broker/produce/rejected-batches.ts';
import { LogReporter } from '../../../src/broker/replication/log-reporter.ts';
import { LogReports } from '../../../src/controller/partitions/log-reports.ts';
import { EmptyLogGuard } from '../../../src/raft/election/empty-log-guard.ts';
import { GuardedClock } from '../../../src/server/guarded-clock.ts';
import { TombstoneRemovals } from '../../../src/storage/cleaner/tombstone-removals.ts';
import { IsrCheckpoint } from '../../../src/storage/directories/isr-checkpoint.ts';
import { SegmentCheckpoint } from '../../../src/storage/directories/segment-checkpoint.ts';
import { LogStart } from '../../../src/storage/log/log-start.ts';
import { ProducerState } from '../../../src/storage/producers/producer-state.ts';
import type { SimNode } from '../../support/sim/sim-node.ts';
import { replace } from '../planted-bug.ts';
import { expectFound, SEARCH_TIMEOUT_MS } from '../seed-search.ts';
import { type Damage, Disks } from './disks.ts';
import { type Episode, simulateDurability } from './scenario.ts';

/** The pipelined producer may notice a loss first, as a gap before its oldest batch. */
const LOST =
  /acknowledged record at offset \d+ is lost|has null instead|deleted records are back|failed with OUT_OF_ORDER_SEQUENCE_NUMBER/;
const DIVERGED = /key .* has .* instead of|consumers of table stop/;

const neverCopyAgain = () => replace(CompactionProgress.prototype, 'forFollower', { value: () => null });

/** Among all kinds of damage, one kind would need about a hundred seeds. */
function onlyDamage(kind: Damage): () => void {
  const { damage } = Disks.prototype;
  return replace(Disks.prototype, 'damage', {
    value(this: Disks, node: SimNode) {
      damage.call(this, node, kind);
    },
  });
}

/** Without the check, a node formats every empty directory as it starts. */
function formatMountPoints(): () => void {
  const { unmount } = Disks.prototype;
  return replace(Disks.prototype, 'unmount', {
    value(this: Disks, node: SimNode) {
      unmount.call(this, node);
      node.format();
    },
  });
}

const CANARIES: [name: string, episode: Episode, says: RegExp, plant: () => (() => void)[]][] = [
  [
    'an election of the last leader',
    'outage',
    LOST,
    () => [replace(LogReports.prototype, 'find', { value: () => 'unsupported' })],
  ],
  [
    'trust in a clean shutdown whose logs are gone',
    'shutdown',
    LOST,
    () => [replace(LogReporter.prototype, 'incompleteReplicas', { value: () => [] })],
  ],
  [
    'trust in a log that lacks a segment',
    'shutdown',
    LOST,
    () => [replace(SegmentCheckpoint.prototype, 'storedFor', { value: () => undefined }), onlyDamage('removeSegment')],
  ],
  [
    'trust in a log whose oldest segments were removed',
    'shutdown',
    LOST,
    () => [
      replace(SegmentCheckpoint.prototype, 'storedStartOf', { value: () => undefined }),
      onlyDamage('removeStart'),
    ],
  ],
  [
    'a wait for a replica that cannot have more',
    'absence',
    /failed to acknowledge/,
    () => [replace(IsrCheckpoint.prototype, 'get', { value: () => undefined })],
  ],
  [
    'a vote from an empty disk',
    'lostNode',
    /committed metadata|two leaders/,
    () => [replace(EmptyLogGuard.prototype, 'allows', { value: () => true })],
  ],
  [
    'compaction that ignores an absent replica',
    'absence',
    DIVERGED,
    () => [replace(TombstoneRemovals.prototype, 'limit', { get: () => Number.MAX_SAFE_INTEGER }), neverCopyAgain()],
  ],
  ['an unmounted disk that is served empty', 'unmounted', LOST, () => [formatMountPoints()]],
  [
    'retention by a clock that is ahead',
    'clockStep',
    LOST,
    () => [
      replace(GuardedClock.prototype, 'expiryMs', {
        value(this: GuardedClock) {
          return this.nowMs();
        },
      }),
    ],
  ],
  [
    'a retriable error that is followed by a gap in the sequence',
    'outage',
    /stored twice/,
    () => [replace(RejectedBatches.prototype, 'review', { value: () => {} })],
  ],
  [
    'a restart that forgets the batches before the producer snapshot',
    'outage',
    /stored twice|failed with OUT_OF_ORDER_SEQUENCE_NUMBER/,
    () => [replace(ProducerState.prototype, 'putBack', { value: () => {} })],
  ],
  ['an old copy that continues after removed tombstones', 'lostDisk', DIVERGED, () => [neverCopyAgain()]],
  [
    'a deletion that is acknowledged before its checkpoint',
    'outage',
    /deleted records are back/,
    () => [
      replace(LogStart.prototype, 'checkpoint', { value: () => null }),
      replace(LogStart.prototype, 'durableOffset', {
        get(this: LogStart) {
          return this.offset;
        },
      }),
    ],
  ],
];

it.each(CANARIES)('finds %s', { timeout: SEARCH_TIMEOUT_MS }, async (_name, episode, says, plant) => {
  for (const undo of plant()) onTestFinished(undo);
  await expectFound(says, async (seed) => (await simulateDurability(seed, { episodes: [episode] })).failure);
});

it('keeps an absent replica consistent without copying its log again', { timeout: 120_000 }, async () => {
  const { forFollower } = CompactionProgress.prototype;
  const undo = replace(CompactionProgress.prototype, 'forFollower', {
    value(this: CompactionProgress) {
      return forFollower.call(this, Number.MAX_SAFE_INTEGER);
    },
  });
  onTestFinished(undo);
  expect((await simulateDurability('1', { episodes: ['absence'] })).failure).toBeNull();
});

/** Removes each protection of backups and mirrors in turn, and expects the recovery simulation to find the fault. */
import { expect, it, onTestFinished } from 'vitest';
import { SourceState } from '../../../src/addons/backup/create/cluster-state.ts';
import { PartitionRead } from '../../../src/addons/backup/create/partition-read.ts';
import { Cut } from '../../../src/addons/backup/moment/cut.ts';
import { Timeline } from '../../../src/addons/backup/moment/timeline.ts';
import { PartitionCopy } from '../../../src/addons/mirror/run/partition-copy.ts';
import { StateQueue } from '../../../src/addons/mirror/run/state-queue.ts';
import { EVERYTHING } from '../../../src/addons/mirror/settings.ts';
import { Barriers } from '../../../src/addons/mirror/sync/barriers.ts';
import { filterConfigs, RULES } from '../../../src/admin/target-topics/rules.ts';
import { outside } from '../../support/sim/outside.ts';
import { replace } from '../planted-bug.ts';
import { expectFound, SEARCH_TIMEOUT_MS } from '../seed-search.ts';
import type { Trait } from './plan.ts';
import { type Recovery, runRecoverySeed } from './scenario.ts';

const WRONG_STATE = /never had|is in no cart|is counted/;

type Method = (...args: never[]) => unknown;

/** Passes each result of a method through `change`, until the end of the test. */
function alter<Name extends string, T extends Record<Name, Method>>(
  prototype: T,
  name: Name,
  change: (self: T, result: ReturnType<T[Name]>, ...args: Parameters<T[Name]>) => unknown,
): void {
  const original = prototype[name];
  function value(this: T, ...args: Parameters<T[Name]>) {
    return change(this, original.apply(this, args) as ReturnType<T[Name]>, ...args);
  }
  onTestFinished(replace(prototype, name, { value }));
}

function ignoreOvertaking(): void {
  alter(PartitionRead.prototype, 'acceptHoles', (read, isAccepted) => {
    read.hasNewHoles = false;
    return isAccepted;
  });
  onTestFinished(replace(PartitionRead.prototype, 'mayLackTombstones', { get: () => false }));
}

function neverReadAgain(): void {
  function value(this: PartitionRead) {
    this.hasNewHoles = !this.isOffsetsLog;
    return true;
  }
  onTestFinished(replace(PartitionRead.prototype, 'acceptHoles', { value }));
}

function restoreNewestOffsets(): void {
  let timeline: Timeline | undefined;
  alter(Timeline.prototype, 'add', (self) => {
    timeline = self;
  });
  alter(Cut.prototype, 'commitOf', (_cut, _result, key) => ({
    commit: timeline?.commits.get(key)?.events.at(-1),
    isExact: true,
  }));
}

function passEveryBarrier(): void {
  alter(Barriers.prototype, 'advance', (barriers, problems, _marks, groups) =>
    problems.finally(() => Object.assign(barriers, { passed: groups })),
  );
}

function ignoreGaps(): void {
  alter(PartitionCopy.prototype, 'onFetched', ({ stored }) => Object.assign(stored, { hasGap: false }));
}

function inheritRetention(): void {
  const isKept = (key: string) => !key.startsWith('retention.');
  alter(SourceState.prototype, 'topic', async (_state, result) => {
    const { configs, inherited = {}, ...topic } = await result;
    return { ...topic, configs: filterConfigs(configs, isKept), inherited: filterConfigs(inherited, isKept) };
  });
}

function inheritTimestampLimit(): void {
  const rule = RULES.get('message.timestamp.after.max.ms') ?? expect.unreachable();
  alter(rule, 'isStricter', () => false);
}

const queueNothing = () => alter(StateQueue.prototype, 'mustWait', () => false);
const withholdNothing = () => alter(Cut.prototype, 'withheldIn', () => []);
const excludeReplicas = () => onTestFinished(replace(EVERYTHING, 'excludedTopics', { value: ['*.replica'] }));
/** A module's function cannot be replaced, so this disables its regex for the names of repartition topics. */
const ignorePurging = () =>
  alter(RegExp.prototype, 'test', ({ source }, isMatch) => isMatch && !source.includes('repartition'));

type Canary = [name: string, Recovery, Trait[], says: RegExp, plant: () => void];

const CANARIES: Canary[] = [
  ['a backup that compaction overtakes', 'latest', ['compaction', 'slowness'], WRONG_STATE, ignoreOvertaking],
  ['tombstones that expire between two backups', 'latest', ['compaction'], WRONG_STATE, neverReadAgain],
  ['a mirror that compaction overtakes', 'failover', ['compaction', 'slowness'], /never had/, ignoreGaps],
  ['half a transaction', 'until', [], /torn|is counted/, withholdNothing],
  ['restored offsets that skip input', 'until', [], /is in no cart/, restoreNewestOffsets],
  ['mirrored offsets that skip input', 'failover', ['denials', 'blockedOutput'], /is in no cart/, passEveryBarrier],
  ['mirrored state without its output', 'failover', ['denials', 'blockedOutput'], /is in no cart/, queueNothing],
  ['a silent exclusion', 'failover', ['unusualNames'], /does not exist/, excludeReplicas],
  ["records that the target's retention deletes", 'latest', [], /stale|is in no cart/, inheritRetention],
  ['a mirror that a future timestamp blocks', 'failover', ['futureTimestamp'], /timestamp/, inheritTimestampLimit],
  ['an alarm for routine purging', 'latest', ['purging'], /false alarm.*were deleted/, ignorePurging],
];

it.each(CANARIES)('finds %s', { timeout: SEARCH_TIMEOUT_MS }, async (_name, recovery, traits, says, plant) => {
  plant();
  await expectFound(says, async (seed) => {
    let failure: string | null = null;
    await outside(() => {
      failure = runRecoverySeed(seed, { traits, recoveries: [recovery] }).failure;
    });
    return failure;
  });
});

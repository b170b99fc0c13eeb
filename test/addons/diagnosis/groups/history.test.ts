/** What the records of a group in `__consumer_offsets` add to its snapshots. */
import { expect, it } from 'vitest';
import { Replay } from '../../../../src/addons/diagnosis/groups/history.ts';
import { exact } from '../../../../src/admin/completeness/measured.ts';
import { consumerGroupMemberMetadataKey, offsetCommitKey } from '../../../../src/protocol/records/group.ts';
import { always, reader, setUp, topicOf } from '../support.ts';

const OFFSETS = topicOf('__consumer_offsets', {});

/** Each event starts with its second. In `5+1` member 1 joins, in `5-1` it leaves, and `5=9` commits offset 9. */
function after(events: string, stepMs?: number, graceMs?: number) {
  const replay = new Replay();
  for (const [, second, sign, number] of events.matchAll(/(\d+)([-+=])(\d+)/g)) {
    const key = sign === '=' ? [offsetCommitKey.apiKey] : [consumerGroupMemberMetadataKey.apiKey, Number(number)];
    const value = Buffer.alloc(10).fill(Number(number), 9);
    replay.apply(Buffer.of(0, ...key.map(Number)), sign === '-' ? null : value, 1000 * Number(second));
  }
  return setUp({ groupHistory: always(replay.history) }, stepMs, [], graceMs);
}

it.each([
  ['a sink between commits', '0+1 3=2 63=50', 8, []],
  ['a sink whose commit is overdue', '0+1 3=2 63=50', 10, ['warning consumer-stuck']],
  ['a reader of a quiet topic', '0+1 3=49 63=50', 8, ['warning consumer-stuck']],
  ['a consumer that has paused once', '0+1 1=2 3=9 63=50', 8, ['warning consumer-stuck']],
])('judges the stall of %s', async (_, events, samples, expected) => {
  const { skipMs, causes } = after(events);
  skipMs(60_000);
  expect(await causes(samples, { topics: [topicOf('t', {}), OFFSETS], groups: [reader('g', 50)] })).toEqual(expected);
});

it.each([
  ['a sink before its second commit', '0+1 3=50', 4, 'notice check-consumers'],
  ['a consumer whose first commit stopped at a record', '0+1 3=50', 1, 'warning check-consumers,skip-record'],
  ['a consumer that has committed twice', '0+1 1=9 3=50', 4, 'warning check-consumers,skip-record'],
])('judges a brief stall of %s', async (_, events, writtenSecond, expected) => {
  const { findings } = await after(events, 5_000, 10_000).diagnoseAfter(5, (step) => {
    const end = 100 + step;
    const group = reader('g', 50, { ageMs: 5_000 * (step + 1) - 1_000 * writtenSecond });
    const partitions = group.partitions.map((one) => ({ ...one, end, lag: exact(end - 50) }));
    return { topics: [topicOf('t', { highWatermark: end }), OFFSETS], groups: [{ ...group, partitions }] };
  });
  expect(findings.map(({ severity, repairs }) => `${severity} ${repairs.map(({ action }) => action)}`)).toEqual([
    expected,
  ]);
});

const STORM = '0+1 1+2 10-1 10-2 20+3 21+4 35-3 35-4 45+5 46+6 60-5 60-6';

it.each([
  ['pods that keep restarting', STORM, ['warning group-rebalancing']],
  ['a rolling deployment', '0+1 0+2 0+3 9+4 10-1 34+5 35-2 59+6 60-3', []],
  [
    'pods that are slow to rejoin',
    '0+1 1+2 5-1 5-2 30+3 31+4 35-3 35-4 60+5 61+6 65-5 65-6',
    ['warning group-rebalancing'],
  ],
  ['a parallel job', '0+1 1+2 5-1 5-2 60+3 61+4 65-3 65-4 115+5 116+6 119-5 119-6', []],
  ['a frequent job', '0+1 10-1 20+2 35-2 45+3 60-3', []],
])('judges the members of %s', async (_, events, expected) => {
  const contents = (step: number) => ({
    topics: [topicOf('t', {}), OFFSETS],
    groups: [reader('g', 100, { members: Number(step === 11) })],
  });
  expect(await after(events).causes(12, contents)).toEqual(expected);
});

it.each([
  [STORM, ['group-rebalancing check-consumers', 'consumer-slow check-consumers']],
  ['0+1', ['consumer-slow speed-up-consumers']],
])('advises more consumers only without restarts: %s', async (events, expected) => {
  const { findings } = await after(events).diagnoseAfter(8, (step) => {
    const [committed, end] = [10 * step, 100 + 100 * step];
    const group = reader('g', committed, { ageMs: 9_000 * (step + 1), idHashes: [Number(step > 5)] });
    const partitions = group.partitions.map((one) => ({ ...one, end, lag: exact(end - committed) }));
    return { topics: [topicOf('t', { highWatermark: end }), OFFSETS], groups: [{ ...group, partitions }] };
  });
  expect(findings.map(({ cause, repairs }) => `${cause} ${repairs[0]?.action}`)).toEqual(expected);
  expect(findings.at(-1)?.possibleCauses).toContain('slow-handler');
});

/** Whoever calls the use cases without types hears at once which option cannot be, and nothing is asked of a broker. */
import { expect, it } from 'vitest';
import {
  addPartitions,
  alterEntityConfigs,
  ConfigError,
  cancelReassignment,
  clearThrottles,
  describeEntityConfigs,
  holdElections,
  planOffsetReset,
  proposeReassignment,
  reassignmentProgress,
  reassignPartitions,
} from '../../src/entry/client.ts';
import { AdminCluster } from './support/admin-cluster.ts';

const PLAN = { partitions: [], moves: [] };
const NO_CHANGES = { set: new Map<string, string>(), removed: [] };
const { admin, requests } = new AdminCluster();

const REFUSED: readonly (readonly [call: () => Promise<unknown>, text: string])[] = [
  [() => planOffsetReset(admin, 'g', {} as never), 'planOffsetReset() needs either to or offsets'],
  [() => planOffsetReset(admin, 'g', { to: 'latest', offsets: [] }), 'planOffsetReset() needs either to or offsets'],
  [() => planOffsetReset(admin, 'g', { offsets: [], topics: [] } as never), 'topics goes with to'],
  [() => planOffsetReset(admin, 'g', { to: 'start' as never }), "to takes 'earliest', 'latest', 'current'"],
  [() => planOffsetReset(admin, 'g', { to: { offset: 1.5 } }), 'to takes'],
  [() => planOffsetReset(admin, 'g', { to: { offset: 1, shiftBy: 1 } }), 'to takes'],
  [() => planOffsetReset(admin, 'g', { to: { timestamp: Number.NaN } }), 'to takes'],
  [() => planOffsetReset(admin, 'g', { to: 'latest', topics: ['a'] as never }), 'topics takes a list of { topic, part'],
  [() => planOffsetReset(admin, 'g', { offsets: [{ topic: 'a', partition: -1, offset: 0 }] }), 'offsets takes a list'],
  [
    () => reassignPartitions(admin, PLAN, { throttle: -1 }),
    'throttle takes a non-negative number of bytes per second; it is -1',
  ],
  [
    () => reassignPartitions(admin, PLAN, { trottle: 1 } as never),
    'trottle is not an option of reassignPartitions(); did you',
  ],
  [() => reassignPartitions(admin, PLAN, { timeoutMs: Number.NaN }), 'timeoutMs takes a number of milliseconds'],
  [() => cancelReassignment(admin, PLAN, { throttle: 1 } as never), 'throttle is not an option of cancelReassignment()'],
  [() => reassignmentProgress(admin, PLAN, { onStep: 'log' as never }), 'onStep takes a function'],
  [() => clearThrottles(admin, PLAN, { isStrict: 1 as never }), 'isStrict takes true or false'],
  [() => proposeReassignment(admin, {} as never), 'proposeReassignment() needs topics'],
  [() => proposeReassignment(admin, { topics: 'a' as never }), 'topics takes a list of names'],
  [() => proposeReassignment(admin, { topics: ['a'], brokers: ['1'] as never }), 'brokers takes a list of broker ids'],
  [() => holdElections(admin, {} as never), 'holdElections() needs kind'],
  [() => holdElections(admin, { kind: 'clean' as never }), "kind takes one of 'preferred', 'unclean'"],
  [() => holdElections(admin, { kind: 'unclean', partitions: ['a-0'] as never }), 'partitions takes a list of { topic'],
  [() => addPartitions(admin, ['a'], {} as never), 'addPartitions() needs count'],
  [() => addPartitions(admin, ['a'], { count: '3' as never }), 'count takes an integer'],
  [() => describeEntityConfigs(admin, 'topic' as never, ['a']), 'types takes topics, clients, users'],
  [() => alterEntityConfigs(admin, { types: ['topics'], names: [] }, NO_CHANGES), 'names takes one for each type'],
  [
    () => alterEntityConfigs(admin, { types: ['users', 'ips'], names: ['', ''] }, NO_CHANGES),
    'types takes one type, or',
  ],
];

it.each(REFUSED.map(([call, text]) => [text, call] as const))('%s', async (text, call) => {
  const refusal = await call().catch((error: unknown) => error);
  expect(refusal).toBeInstanceOf(ConfigError);
  expect((refusal as ConfigError).message).toContain(text);
  expect(requests).toEqual([]);
});

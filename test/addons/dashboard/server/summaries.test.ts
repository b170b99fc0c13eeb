/** The figures that derive from leaders and ISRs, while the metadata is frozen. */
import { expect, it } from 'vitest';
import { brokerSummaries, topicSummary } from '../../../../src/addons/dashboard/server/summaries.ts';
import { broker, snapshot, topic } from './samples.ts';

const NO_CONTROLLER = { what: 'quorum', reason: 'no-controller' } as const;
const orders = topic('orders', { isUncertain: true });
const without = (down: number) => [1, 2].map((id) => broker(id, id !== down));

it.each([
  ['follower', 2, { underReplicated: 1, offline: 0 }],
  ['leader', 1, { underReplicated: 1, offline: 1 }],
])('counts a dead %s that frozen metadata still lists', (_, down, counts) => {
  const frozen = snapshot(0, { topics: [orders], brokers: without(down), quorum: NO_CONTROLLER });
  expect(topicSummary(frozen, orders)).toMatchObject({ ...counts, isHealthUnknown: true });
  expect(brokerSummaries(frozen)).toMatchObject([{ areLeadersUnknown: true }, { areLeadersUnknown: true }]);
});

it('trusts an active controller about a broker that does not respond to the dashboard', () => {
  const summary = topicSummary(snapshot(0, { topics: [orders], brokers: without(1) }), orders);
  expect(summary).toMatchObject({ underReplicated: 0, offline: 0, isHealthUnknown: true });
});

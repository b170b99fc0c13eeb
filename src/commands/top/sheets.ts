/** The tables of `kts top`, and the sort orders for topics. */
import type { BrokerActivity, ClusterActivity, Rates, TopicActivity } from '../../admin/cluster-activity.ts';
import type { GroupDelay } from '../../admin/group-delays.ts';
import { countText, growthText, spanText } from '../../console/show/quantity.ts';
import type { Cell, Column, Mark, Sheet } from '../../console/show/shown.ts';
import { sizeText } from '../../console/show/size.ts';

export const ORDERS = ['messages', 'bytes', 'size', 'name'] as const;
export type Order = (typeof ORDERS)[number];

const RATES: readonly Column[] = [
  { head: 'MSG/S', key: 'messages_per_second', right: true, format: countText },
  { head: 'BYTES/S', key: 'bytes_per_second', right: true, format: sizeText },
  { head: 'SIZE', key: 'size', right: true, format: sizeText },
];
/** Scripts match this text in piped output. */
const NOT_RESPONDING = 'does not answer';
const unhealthyMark = (cell: Cell): Mark | undefined => (cell === 0 ? 'dim' : 'bad');
const growthMark = (cell: Cell): Mark | undefined => (growthText(Number(cell)).startsWith('+') ? 'bad' : 'dim');

function rateCells({ messagesPerSecond, bytesPerSecond, sizeBytes }: Rates): Cell[] {
  return [messagesPerSecond ?? null, bytesPerSecond ?? null, sizeBytes ?? null];
}

function amountOf(topic: TopicActivity, order: Order): number {
  if (order === 'messages') return topic.messagesPerSecond ?? 0;
  if (order === 'bytes') return topic.bytesPerSecond ?? 0;
  return order === 'size' ? (topic.sizeBytes ?? 0) : 0;
}

export function topicSheet(topics: readonly TopicActivity[], order: Order): Sheet {
  const sorted = topics.toSorted(
    (a, b) => amountOf(b, order) - amountOf(a, order) || (a.topic < b.topic ? -1 : a.topic > b.topic ? 1 : 0),
  );
  return {
    columns: [
      { head: 'TOPIC', key: 'topic', mark: () => 'name' },
      ...RATES,
      { head: 'PARTITIONS', key: 'partitions', right: true },
      { head: 'UNHEALTHY', pipedHead: 'TROUBLE', key: 'in_trouble', right: true, mark: unhealthyMark },
    ],
    rows: sorted.map((one) => [one.topic, ...rateCells(one), one.partitions, one.inTrouble]),
  };
}

export function groupSheet(groups: readonly GroupDelay[]): Sheet {
  return {
    columns: [
      { head: 'GROUP', key: 'group', mark: () => 'name' },
      { head: 'LAG', key: 'lag', right: true, format: countText },
      { head: 'BEHIND', key: 'behind', right: true, format: spanText },
      { head: 'GROWTH', pipedHead: 'GROWS', key: 'growth', right: true, format: growthText, mark: growthMark },
      { head: 'STATE', key: 'state' },
    ],
    rows: groups.map(({ group, lag, behindMs, growth, state }) => {
      return [group, lag, behindMs ?? null, growth ?? null, state || null];
    }),
  };
}

export function brokerSheet(brokers: readonly BrokerActivity[]): Sheet {
  return {
    columns: [
      { head: 'BROKER', key: 'broker', mark: () => 'name' },
      ...RATES,
      { head: 'LEADS', key: 'leads', right: true },
      { head: '', key: 'role', mark: (cell) => (cell === NOT_RESPONDING ? 'bad' : undefined) },
    ],
    rows: brokers.map((one) => {
      return [`${one.id} ${one.address}`, ...rateCells(one), one.leads, roleOf(one)];
    }),
  };
}

function roleOf({ isSilent, isController }: BrokerActivity): string {
  if (isSilent) return NOT_RESPONDING;
  return isController ? 'controller' : '';
}

/** The machine-readable form, with plain numbers. */
export function activityData({ brokers, topics, groups }: ClusterActivity) {
  const plain = (rates: Rates) => ({
    messagesPerSecond: rates.messagesPerSecond ?? null,
    bytesPerSecond: rates.bytesPerSecond ?? null,
    sizeBytes: rates.sizeBytes ?? null,
  });
  return {
    brokers: brokers.map((one) => ({ ...one, ...plain(one) })),
    topics: topics.map((one) => ({ ...one, ...plain(one) })),
    groups: groups.map(({ group, state, lag, behindMs, growth }) => {
      return { group, state, lag, behindMs: behindMs ?? null, growthPerSecond: growth ?? null };
    }),
  };
}

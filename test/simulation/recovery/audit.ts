/** Lets the pipeline finish on a copy, and compares the result with what the application has written to the source. */
import { isDeepStrictEqual } from 'node:util';
import { listTopics } from '../../../src/client/admin/topics.ts';
import type { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import type { TopicPartition } from '../../../src/client/offsets.ts';
import type { Application, Order } from './application.ts';
import { partitionOf, readAll, Task, tableOf } from './pipeline.ts';
import { BILLING_GROUP, CHANGELOG, INVOICES, ORDERS, REPARTITION } from './plan.ts';

/** The copy must have what was committed before `fromMs`, and nothing that was sent after `toMs`. */
export interface Moment {
  readonly fromMs: number;
  readonly toMs: number;
}

/** A topic or a group, and the partition if the loss is limited to one. */
type Subject = readonly [name: string, partition?: number];

export interface Loss {
  readonly kind: 'absent' | 'stale' | 'early' | 'aborted' | 'torn' | 'skipped' | 'repeated' | 'uncaused' | 'mixed';
  readonly text: string;
  /** A fault in any of these can explain the loss. */
  readonly subjects: readonly Subject[];
}

/** A line about another partition of the same topic does not name the loss. */
export function isNamedIn(lines: readonly string[], { subjects }: Loss): boolean {
  const words = new Set(lines.flatMap((line) => line.match(/\w[\w.-]*\w/g) ?? []));
  return subjects.some(([name, partition = 0]) => words.has(name) || words.has(`${name}-${partition}`));
}

function placesOf(client: ClusterClient, topic: string): TopicPartition[] {
  return client.metadata.topic(topic)?.partitions.map((_, partition) => ({ topic, partition })) ?? [];
}

async function readTopic(client: ClusterClient, topic: string) {
  return (await Promise.all(placesOf(client, topic).map((place) => readAll(client, place)))).flat();
}

async function auditPrices(client: ClusterClient, { plan, prices }: Application, moment: Moment): Promise<Loss[]> {
  const table = tableOf(await readTopic(client, plan.prices));
  const counts = Array.from({ length: prices.length + 1 }, (_, count) => count).filter((count) =>
    isDeepStrictEqual(tableOf(prices.slice(0, count)), table),
  );
  const loss = (kind: Loss['kind'], text: string): Loss[] => [
    { kind, text: `${plan.prices} ${text}: ${[...table].join(' ')}`, subjects: [[plan.prices]] },
  ];
  if (counts.length === 0) return loss('mixed', 'has a state that the source never had');
  // A change is acknowledged before the next one is sent.
  const supersededAtMs = prices[Math.max(...counts) + 1]?.sentAtMs ?? Number.POSITIVE_INFINITY;
  if (supersededAtMs < moment.fromMs) return loss('stale', 'has an old state');
  const writtenAtMs = prices[Math.min(...counts) - 1]?.sentAtMs ?? 0;
  return writtenAtMs > moment.toMs ? loss('early', 'has a later state') : [];
}

function auditOrders(application: Application, inputs: number[], results: number[], moment: Moment): Loss[] {
  const { plan, orders, deletedBefore } = application;
  const present = orders.filter(({ id }) => inputs.includes(id) || results.includes(id));
  return orders.flatMap((order): Loss[] => {
    const { id, cart, partition, transaction, committedAtMs, offset = Number.NaN } = order;
    const input: Subject[] = [[ORDERS, partition]];
    const stages = [REPARTITION, CHANGELOG, INVOICES].map((topic): Subject => [topic, partitionOf(cart)]);
    const pipeline: Subject[] = [...stages, [BILLING_GROUP], [plan.routingGroup]];
    const loss = (kind: Loss['kind'], text: string, subjects: Subject[]) => [
      {
        kind,
        text: `order ${id} (${ORDERS}-${partition} at ${offset}, cart ${cart}, sent ${order.sentAtMs}, committed ${committedAtMs}) ${text}`,
        subjects,
      },
    ];
    const mayBeDeleted = (order.offset ?? 0) < (deletedBefore.get(partition) ?? 0);
    if (!present.includes(order)) {
      if (committedAtMs === undefined) return [];
      const causes = mayBeDeleted ? [...input, ...pipeline] : input;
      if (committedAtMs < moment.fromMs) return loss('stale', 'is missing', causes);
      const isPassed = (other: Order) => other.partition === partition && other.sentAtMs > committedAtMs;
      if (present.some((other) => inputs.includes(other.id) && isPassed(other)))
        return loss('mixed', 'is missing before later orders', causes);
      const isTorn = transaction !== undefined && present.some((other) => other.transaction === transaction);
      return isTorn ? loss('torn', 'is missing from its transaction', causes) : [];
    }
    const count = results.filter((other) => other === id).length;
    if (order.isAborted) return loss('aborted', 'is in the copy', []);
    if (count === 0) return loss('skipped', 'is in no cart or invoice', pipeline);
    if (count > 1) return loss('repeated', `is counted ${count} times`, pipeline);
    if (!inputs.includes(id) && !mayBeDeleted) return loss('uncaused', 'has a result but no input', input);
    return order.sentAtMs > moment.toMs ? loss('early', 'was sent after the requested time', input) : [];
  });
}

export async function audit(client: ClusterClient, application: Application, moment: Moment): Promise<Loss[]> {
  const { plan } = application;
  const names = (await listTopics(client)).map(({ name }) => name);
  const absent = plan.topics.filter((topic) => !names.includes(topic));
  if (absent.length > 0)
    return absent.map((topic) => ({ kind: 'absent', text: `${topic} does not exist`, subjects: [[topic]] }));
  await client.refresh(plan.topics);
  for (const place of [ORDERS, REPARTITION].flatMap((topic) => placesOf(client, topic)))
    await new Task(client, plan, place).step();
  const valuesOf = async (topic: string) => (await readTopic(client, topic)).map(({ value }) => `${value}`);
  const lists = [...tableOf(await readTopic(client, CHANGELOG)).values(), ...(await valuesOf(INVOICES))];
  const results = lists.flatMap((list) => list.split(' ').map(Number));
  return [
    ...(await auditPrices(client, application, moment)),
    ...auditOrders(application, (await valuesOf(ORDERS)).map(Number), results, moment),
  ];
}

/** Finds and moves the leaders of partitions, which includes the coordinators of groups and transactions. */
import { throwFirstError } from '../../../base/throw-first.ts';
import { alterReassignments, electLeaders } from '../../../client/admin/partitions.ts';
import { Coordinators } from '../../../client/cluster/coordinator.ts';
import type { TopicPartition } from '../../../client/offsets.ts';
import { CONSUMER_OFFSETS, TRANSACTION_STATE } from '../../../coordinator/internal-topics.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { CoordinatorKey } from '../api/cluster-types.ts';
import { listText, stateError } from '../errors.ts';
import type { TestNode } from '../nodes/test-node.ts';
import { NotYet, type TestNodes } from '../nodes/test-nodes.ts';

export function leaderOf(nodes: TestNodes, { topic, partition }: TopicPartition): number {
  const { leader, replicas } = nodes.partition(topic, partition);
  if (leader >= 0) return leader;
  throw stateError(`${topic}-${partition} has no leader; its replicas are on broker ${listText(replicas)}`);
}

/** Creates the internal topic if no client has needed it yet. */
export async function coordinatorPartition(nodes: TestNodes, key: CoordinatorKey): Promise<TopicPartition> {
  const [{ name: topic, partitionFor }, kind, id] =
    key.group === undefined
      ? ([TRANSACTION_STATE, 'transaction', key.transactionalId ?? ''] as const)
      : ([CONSUMER_OFFSETS, 'group', key.group] as const);
  if (nodes.image.topics.byName(topic) === undefined) {
    await nodes.withClient((client) => new Coordinators(client, kind).nodeOf(id, client.deadline(), 'findCoordinator'));
    await nodes.published();
  }
  return { topic, partition: partitionFor(id, nodes.topic(topic).partitions.length) };
}

/** Returns the coordinator's node if it can work. */
export function runningLeader(nodes: TestNodes, { topic, partition }: TopicPartition): TestNode | NotYet {
  const { leader } = nodes.partition(topic, partition);
  return nodes.connected.find(({ id }) => id === leader) ?? new NotYet('the coordinator is not available');
}

function chooseLeader(nodes: TestNodes, { topic, partition }: TopicPartition, wanted: number | undefined): number {
  const { leader, isr } = nodes.partition(topic, partition);
  const usable = nodes.connected.flatMap(({ id, disk }) => (disk.isFull ? [] : [id]));
  if (wanted !== undefined) {
    if (usable.includes(nodes.broker(wanted).id)) return wanted;
    throw stateError(`broker ${wanted} cannot lead, because it is stopped, frozen, cut from the controller or full`);
  }
  const others = usable.filter((id) => id !== leader);
  const inTurn = [...others.filter((id) => id > leader), ...others];
  const chosen = inTurn.find((id) => isr.includes(id)) ?? inTurn[0];
  if (chosen !== undefined) return chosen;
  throw stateError(
    `no other broker can lead ${topic}-${partition}; start the cluster with more brokers, or restart one`,
  );
}

/** Makes the broker the preferred leader and elects it. If it has no replica, it takes over the leader's. */
export async function moveLeader(nodes: TestNodes, target: TopicPartition, wanted?: number): Promise<number> {
  const { topic, partition } = target;
  const previous = leaderOf(nodes, target);
  const to = chooseLeader(nodes, target, wanted);
  if (to === previous) return to;
  const { replicas } = nodes.partition(topic, partition);
  const others = replicas.filter((id) => id !== (replicas.includes(to) ? to : previous));
  const what = `broker ${to} to lead ${topic}-${partition}`;
  await nodes.withClient(async (client) => {
    const moved = await alterReassignments(client, [{ topic, partition, replicas: [to, ...others] }], { node: 'any' });
    throwFirstError(moved.values());
    await nodes.until(what, () => {
      const now = nodes.partition(topic, partition);
      return (
        (now.replicas[0] === to && now.adding.length === 0 && now.isr.includes(to)) || new NotYet('it is not in sync')
      );
    });
    const elected = await electLeaders(client, 'preferred', [{ topic, partition }]);
    throwFirstError(elected.values(), ErrorCode.ELECTION_NOT_NEEDED);
  });
  await nodes.until(what, () => nodes.partition(topic, partition).leader === to || new NotYet('it was not elected'));
  await nodes.published();
  return to;
}

/**
 * Seeded random members of one consumer group. They join, report or omit their partitions, send wrong epochs, change
 * topics and assignor, and leave temporarily or permanently. Each heartbeat and its response become one line, to
 * compare two coordinators.
 */
import { Seeded } from '../../../../../src/base/seeded.ts';

export const SCENARIO_COUNT = 40;
const STEPS = 30;
const SUBSCRIPTIONS = [['t'], ['t', 'u'], ['u'], ['t']];
/** UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID and FENCED_MEMBER_EPOCH make the member rejoin. */
const FATAL = [25, 82, 110];

interface Topic {
  readonly topicId: string;
  readonly partitions: readonly number[];
}

interface AnyResponse {
  readonly errorCode: number;
  readonly memberEpoch: number;
  readonly assignment: { readonly topicPartitions: readonly Topic[] } | null;
}

export interface Target {
  heartbeat(request: object): Promise<AnyResponse>;
  /** Topic names by id. */
  readonly topics: ReadonlyMap<string, string>;
}

interface Client {
  readonly instanceId: string | null;
  epoch: number;
  /** A member that has left returns with a new id. */
  life: number;
  owned: readonly Topic[];
}

export async function runHeartbeats(
  { heartbeat, topics }: Target,
  scenario: number,
  groupId: string,
): Promise<string[]> {
  const random = new Seeded(`heartbeats ${scenario}`);
  const clients = Array.from({ length: 1 + random.int(3) }, (_, i): Client => {
    return { instanceId: random.int(3) === 0 ? `i${i}` : null, epoch: 0, life: 0, owned: [] };
  });
  const textOf = (owned: readonly Topic[]) =>
    owned
      .map(({ topicId, partitions }) => `${topics.get(topicId)}:${[...partitions].sort((a, b) => a - b)}`)
      .sort()
      .join(' ');
  const lines: string[] = [];
  for (let step = 0; step < STEPS; step++) {
    const index = random.int(clients.length);
    const client = clients[index] as Client;
    const changes = changesOf(client, random, index === 0);
    const memberId = `m${index}-${client.life}`;
    const request = { groupId, memberId, memberEpoch: client.epoch, instanceId: client.instanceId, ...changes };
    const { errorCode, memberEpoch, assignment } = await heartbeat(request);
    const given = assignment === null ? '-' : `[${textOf(assignment.topicPartitions)}]`;
    lines.push(
      `${memberId} ${JSON.stringify({ ...changes, topicPartitions: undefined })}: ${errorCode} ${memberEpoch} ${given}`,
    );
    if (assignment !== null) client.owned = assignment.topicPartitions;
    if (errorCode === 0) client.epoch = Math.max(memberEpoch, 0);
    if (errorCode === 0 && memberEpoch < 0) client.life++;
    // Kafka rejects a static member that rejoins with its own id, while kts accepts it.
    if (FATAL.includes(errorCode) && client.instanceId !== null) client.life++;
    if (memberEpoch < 0 || FATAL.includes(errorCode)) Object.assign(client, { epoch: 0, owned: [] });
  }
  return lines;
}

/** Only one member names an assignor, because on a tie Kafka bumps the epoch with every heartbeat. */
function changesOf({ epoch, instanceId, owned: topicPartitions }: Client, random: Seeded, votes: boolean): object {
  const subscribedTopicNames = SUBSCRIPTIONS[random.int(SUBSCRIPTIONS.length)];
  const kind = random.int(20);
  if (epoch === 0) return { rebalanceTimeoutMs: 60_000, topicPartitions: [], subscribedTopicNames };
  if (kind < 12) return { topicPartitions };
  if (kind === 12) return { memberEpoch: -1 };
  if (kind === 13 && instanceId !== null) return { memberEpoch: -2 };
  if (kind === 14) return { memberEpoch: epoch + 1 - random.int(3) };
  if (kind === 15) return { topicPartitions, subscribedTopicNames };
  return kind === 16 && votes ? { serverAssignor: random.int(2) === 0 ? 'range' : 'uniform' } : {};
}

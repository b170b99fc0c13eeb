/**
 * Seeded random members of one share group. They join, omit or change their topics, send wrong epochs and leave. Each
 * heartbeat and its response become one line, to compare two coordinators.
 */
import { Seeded } from '../../../../../src/base/seeded.ts';

/** In the next scenario, Kafka's assignor keeps a topic that has no subscribers left. */
export const SCENARIO_COUNT = 27;
const STEPS = 25;
const SUBSCRIPTIONS = [['t'], ['t', 'u'], ['u'], ['t'], ['u', 'missing']];
/** UNKNOWN_MEMBER_ID and FENCED_MEMBER_EPOCH make the member rejoin. */
const FATAL = [25, 110];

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
  /** Resolves once the partitions of new topics are initialized too. */
  heartbeat(request: object): Promise<AnyResponse>;
  /** Topic names by id. */
  readonly topics: ReadonlyMap<string, string>;
}

interface Client {
  epoch: number;
  /** A member that has left returns with a new id. */
  life: number;
}

export async function runShareScenario(
  { heartbeat, topics }: Target,
  scenario: number,
  groupId: string,
): Promise<string[]> {
  const random = new Seeded(`share ${scenario}`);
  const clients = Array.from({ length: 2 ** random.int(4) }, (): Client => ({ epoch: 0, life: 0 }));
  const textOf = (assigned: readonly Topic[]) =>
    assigned
      .map(({ topicId, partitions }) => `${topics.get(topicId)}:${[...partitions].sort((a, b) => a - b)}`)
      .sort()
      .join(' ');
  const lines: string[] = [];
  for (let step = 0; step < STEPS; step++) {
    const index = random.int(clients.length);
    const client = clients[index] as Client;
    const changes = changesOf(client, random);
    const memberId = nameOf(index + client.life * clients.length);
    const { errorCode, memberEpoch, assignment } = await heartbeat({
      groupId,
      memberId,
      memberEpoch: client.epoch,
      rackId: null,
      subscribedTopicNames: null,
      ...changes,
    });
    const given = assignment === null ? '-' : `[${textOf(assignment.topicPartitions)}]`;
    lines.push(`${memberId} ${JSON.stringify(changes)}: ${errorCode} ${memberEpoch} ${given}`);
    if (errorCode === 0) client.epoch = Math.max(memberEpoch, 0);
    if (errorCode === 0 && memberEpoch < 0) client.life++;
    if (FATAL.includes(errorCode)) client.epoch = 0;
  }
  return lines;
}

/** One letter, so that no two members share a bucket in Kafka's hash sets, where order would matter. */
function nameOf(number: number): string {
  return String.fromCharCode('α'.charCodeAt(0) + number);
}

function changesOf({ epoch }: Client, random: Seeded): object {
  const subscribedTopicNames = SUBSCRIPTIONS[random.int(SUBSCRIPTIONS.length)];
  const kind = random.int(16);
  if (epoch === 0) return { subscribedTopicNames };
  if (kind === 0 || kind === 1) return { memberEpoch: -1 };
  if (kind === 2) return { memberEpoch: epoch + 1 - random.int(4) };
  if (kind === 3 || kind === 4) return { subscribedTopicNames };
  return kind === 5 ? { rackId: `r${random.int(3)}` } : {};
}

/** Formats a record without timestamps and with sorted lists, because Kafka uses hash set order. */
export function textOfRecord(record: object, topics: ReadonlyMap<string, string>): string {
  return JSON.stringify(record, (key, value) => {
    if (typeof value === 'bigint') return String(value);
    if (key === 'assignmentTimestamp') return 0;
    if (key === 'topicId') return topics.get(value) ?? value;
    if (!Array.isArray(value)) return value;
    if (typeof value[0] === 'number') return [...value].sort((a, b) => a - b);
    // Kafka's targets may list topics without partitions.
    const filled = value.filter((each) => each.partitions?.length !== 0);
    return filled.sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1));
  });
}

/** Drops unchanged targets, which Kafka rewrites because of topics without partitions. */
export function withoutRepeats(lines: readonly string[]): string[] {
  const targets = new Map<string, string>();
  return lines.filter((line) => {
    const [, member] = /^\{"kind":"share-target",.*"memberId":"(.)"/.exec(line) ?? [];
    if (member === undefined) return true;
    const isNew = targets.get(member) !== line;
    targets.set(member, line);
    return isNew;
  });
}

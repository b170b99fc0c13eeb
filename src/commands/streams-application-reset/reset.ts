/** The steps of `streams-application-reset`, each with what Kafka's tool says of it. */
import type { GroupsClient } from '../../admin/groups.ts';
import type { PlannedOffset, ResetTarget } from '../../admin/offset-reset.ts';
import { partitionText } from '../../admin/partition-list.ts';
import { isInternalTopic, isTopicOfOther, planStreamsReset } from '../../admin/streams-reset.ts';
import { inSetOrder, partitionsInSetOrder } from '../../base/java/order.ts';
import { EXIT } from '../../base/kts-error.ts';
import { commitOffsets, describeGroup, listGroups, removeMembers } from '../../client/admin/groups.ts';
import { deleteTopics, listTopics } from '../../client/admin/topics.ts';
import type { TopicPartition } from '../../client/offsets.ts';
import type { CommandContext } from '../../console/command.ts';
import { CommandError } from '../../console/command-error.ts';
import { type NewOffset, readOffsetsFile } from '../../console/groups/offsets-file.ts';
import { targetOf } from '../../console/groups/reset.ts';
import type { ParsedOptions } from '../../console/parser/parsed-options.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';

const NOT_INTERNAL =
  'java.lang.IllegalArgumentException: Invalid topic specified in the --internal-topics option. Ensure that the topics specified are all internal topics. Do a dry run without the --internal-topics option to see the list of all internal topics that can be deleted.';

export interface StreamsResetting {
  readonly client: GroupsClient;
  readonly context: CommandContext;
  readonly options: ParsedOptions;
  readonly id: string;
  /** Takes a line of what is done. */
  readonly say: (line: string) => void;
}

const listed = (options: ParsedOptions, name: string) =>
  options.values(name).flatMap((text) => text.split(',').filter((topic) => topic !== ''));

export async function checkMembers({ client, options, id, say }: StreamsResetting): Promise<void> {
  const { cluster, coordinators } = client;
  const members = await describeGroup(cluster, coordinators, id).then(
    (group) => group.members,
    (error) => {
      if (error instanceof KafkaError && error.code === ErrorCode.GROUP_ID_NOT_FOUND) return [];
      throw error;
    },
  );
  if (members.length === 0) return;
  if (options.has('force')) {
    say(`Force deleting all active members in the group: ${id}`);
    return removeMembers(cluster, coordinators, id);
  }
  const names = members.map(
    ({ memberId, clientId, host }) => `(memberId=${memberId}, clientId=${clientId}, host=${host})`,
  );
  throw new CommandError(`'${id}' still runs, with ${members.length} member${members.length === 1 ? '' : 's'}`, {
    stage: 'run',
    exitCode: EXIT.refused,
    strictText: `java.lang.IllegalStateException: Consumer group '${id}' is still active and has following members: [${names.join(', ')}]. Make sure to stop all running application instances before running the reset tool. You can use option '--force' to remove active members from the group.`,
    hint: 'stop the application, or remove its members with --force',
  });
}

function targetOrStart({ context, options }: StreamsResetting): ResetTarget {
  const target = targetOf(options, context.mode);
  return target === 'current' ? 'earliest' : target;
}

/** The rows for the application. Kafka's tool falls over a partition that is of no input topic, before it changes anything. */
function filedOffsets(
  rows: readonly NewOffset[],
  {
    file,
    id,
    partitions,
  }: { readonly file: string; readonly id: string; readonly partitions: readonly TopicPartition[] },
): readonly NewOffset[] {
  const inputs = new Set(partitions.map(partitionText));
  const own = rows.filter(({ group }) => group === id);
  const other = own.find((row) => !inputs.has(partitionText(row)));
  if (other === undefined) return own;
  throw new CommandError(`${file} has an offset of ${partitionText(other)}, which is of no input topic`, {
    stage: 'run',
    exitCode: EXIT.usage,
    hint: 'name its topic with --input-topics, or take the line out',
  });
}

async function plannedOffsets(
  resetting: StreamsResetting,
  partitions: readonly TopicPartition[],
): Promise<readonly PlannedOffset[]> {
  const { client, context, options, id } = resetting;
  const file = options.value('from-file');
  const to =
    file === undefined
      ? targetOrStart(resetting)
      : filedOffsets(await readOffsetsFile(context, file, [id]), { file, id, partitions });
  const plan = await planStreamsReset(client, id, partitions, to);
  if (plan.outcome === 'planned') return partitionsInSetOrder(plan.offsets);
  throw new CommandError(`offsets cannot be reset: ${plan.outcome}`, { stage: 'run', exitCode: EXIT.refused });
}

function tellOffsets(offsets: readonly PlannedOffset[], say: (line: string) => void): void {
  for (const { topic, partition, offset, requested } of offsets) {
    if (requested === null) {
      const what = `Partition ${partition} from topic ${topic} is empty, without a committed record.`;
      say(`${what} Falling back to latest known offset.`);
    } else if (requested !== offset) {
      const side = offset < requested ? 'higher than latest' : 'lower than earliest';
      say(`New offset (${requested}) is ${side} offset. Value will be set to ${offset}`);
    }
  }
  for (const one of offsets) say(`Topic: ${one.topic} Partition: ${one.partition} Offset: ${one.offset}`);
}

/** Returns whether every topic that was named is there. */
export async function resetTopics(work: StreamsResetting, topics: ReadonlySet<string>): Promise<boolean> {
  const { client, options, id, say } = work;
  const inputs = listed(options, 'input-topics');
  const skipped = listed(options, 'intermediate-topics');
  if (inputs.length + skipped.length === 0) {
    say('No input or intermediate topics specified. Skipping seek.');
    return true;
  }
  if (inputs.length > 0) say(`Reset-offsets for input topics [${inputs.join(', ')}]`);
  if (skipped.length > 0) say(`Seek-to-end for intermediate topics [${skipped.join(', ')}]`);
  const missing = [inputs, skipped].map((names) => names.filter((topic) => !topics.has(topic)));
  for (const [at, names] of missing.entries()) {
    if (names.length > 0) say(`Following ${at === 0 ? 'input' : 'intermediate'} topics are not found, skipping them`);
    for (const topic of names) say(at === 0 ? `Topic: ${topic}` : `Topic:${topic}`);
  }
  const partitionsOf = (names: readonly string[]) =>
    names.flatMap((topic) =>
      (client.cluster.metadata.topic(topic)?.partitions ?? []).map(({ partition }) => ({ topic, partition })),
    );
  const [read, ended] = [partitionsOf(inputs), partitionsOf(skipped)];
  if (read.length + ended.length === 0) return false;
  const offsets: PlannedOffset[] = [];
  if (read.length > 0) {
    say(`Following input topics offsets will be reset to (for consumer group ${id})`);
    offsets.push(...(await plannedOffsets(work, read)));
    tellOffsets(offsets, say);
  }
  if (ended.length > 0) {
    say(`Following intermediate topics offsets will be reset to end (for consumer group ${id})`);
    for (const { topic } of partitionsInSetOrder(ended)) say(`Topic: ${topic}`);
    const plan = await planStreamsReset(client, id, ended, 'latest');
    if (plan.outcome === 'planned') offsets.push(...plan.offsets);
  }
  if (!options.has('dry-run')) {
    for (const { error } of (await commitOffsets(client.coordinators, id, offsets)).values()) {
      if (error !== null) throw error;
    }
  }
  say('Done.');
  return missing.every((names) => names.length === 0);
}

/** Kafka's tool takes the topics of every application whose id begins with this one's. */
async function topicsOfOthers(
  { client, context, id }: StreamsResetting,
  inferred: readonly string[],
): Promise<string[]> {
  if (context.mode === 'strict' || inferred.length === 0) return [];
  const groups = (await listGroups(client.cluster)).map((group) => group.id);
  return inferred.filter((topic) => isTopicOfOther(id, topic, groups));
}

export async function deleteInternalTopics(work: StreamsResetting, topics: ReadonlySet<string>): Promise<void> {
  const { client, options, id, say } = work;
  const others = new Set([...listed(options, 'input-topics'), ...listed(options, 'intermediate-topics')]);
  const inferred = inSetOrder([...topics], (name) => name).filter(
    (topic) => !others.has(topic) && isInternalTopic(id, topic),
  );
  const named = listed(options, 'internal-topics');
  const foreign = named.find((topic) => !inferred.includes(topic));
  if (foreign !== undefined) {
    throw new CommandError(`'${foreign}' is no internal topic of ${id}`, {
      stage: 'run',
      exitCode: EXIT.usage,
      strictText: NOT_INTERNAL,
      hint: '--dry-run without --internal-topics lists them',
    });
  }
  const spared = named.length > 0 ? [] : await topicsOfOthers(work, inferred);
  if (spared.length > 0) {
    say(`Leaving topics of other applications alone, which --internal-topics would delete [${spared.join(', ')}]`);
  }
  const doomed = named.length > 0 ? named : inferred.filter((topic) => !spared.includes(topic));
  say(`Deleting ${named.length > 0 ? 'specified' : 'inferred'} internal topics [${doomed.join(', ')}]`);
  if (!options.has('dry-run') && doomed.length > 0) {
    for (const error of (await deleteTopics(client.cluster, doomed)).values()) if (error !== null) throw error;
  }
  say('Done.');
}

export async function topicNames({ client }: StreamsResetting): Promise<ReadonlySet<string>> {
  return new Set((await listTopics(client.cluster)).filter(({ isInternal }) => !isInternal).map(({ name }) => name));
}

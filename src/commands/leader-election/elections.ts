/** Reads the partition file of `leader-election`, and formats the results. */
import type { ElectionKind, ElectionResult } from '../../admin/topics/elections.ts';
import { eachOnce, partitionText } from '../../admin/topics/partition-list.ts';
import { partitionsInSetOrder } from '../../base/java/order.ts';
import type { CommandContext } from '../../cli/command.ts';
import { CommandError } from '../../cli/command-error.ts';
import {
  asArray,
  asInteger,
  asObject,
  asString,
  field,
  fileError,
  inFile,
  parseJson,
} from '../../cli/files/json-file.ts';
import { readText } from '../../cli/files/text-file.ts';
import type { Sheet, Shown } from '../../cli/show/shown.ts';
import type { TopicPartition } from '../../client/offsets.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';

export interface ShownElections extends ElectionResult {
  readonly kind: ElectionKind;
  readonly dryRun: boolean;
}

const WRAPPED = 'com.fasterxml.jackson.databind.JsonMappingException: ';

function partitionsIn(root: unknown): TopicPartition[] {
  const object = asObject(root);
  if (!Object.hasOwn(object, 'partitions')) {
    throw fileError('"partitions" is missing', 'Replica election data is missing "partitions" field');
  }
  return asArray(object['partitions']).map((item) => {
    const fields = asObject(item);
    return { topic: field(fields, 'topic', asString), partition: field(fields, 'partition', asInteger) };
  });
}

/** Kafka's tool prefixes errors in the values with the name of Jackson's exception. */
function readPartitions(root: unknown): TopicPartition[] {
  try {
    return partitionsIn(root);
  } catch (error) {
    if (!(error instanceof CommandError) || error.strictText.startsWith('Replica election')) throw error;
    throw fileError(error.message, `${WRAPPED}${error.strictText}`, error.hint);
  }
}

export async function readElections(context: CommandContext, path: string): Promise<readonly TopicPartition[]> {
  const text = await readText(context, path).catch((error: unknown) => {
    if (!(error instanceof CommandError)) throw error;
    const { message, exitCode, strictText } = error;
    throw new CommandError(message, { stage: 'run', exitCode, strictText: `java.io.IOException: ${strictText}` });
  });
  const json = parseJson(context, text, path, 'Replica election data is empty');
  const partitions = inFile(path, () => readPartitions(json));
  const count = Map.groupBy(partitions, partitionText);
  const duplicates = partitions.filter((partition) => (count.get(partitionText(partition)) ?? []).length > 1);
  const names = partitionsInSetOrder(eachOnce(duplicates)).map(partitionText);
  if (names.length > 0) {
    const strict = `Replica election data contains duplicate partitions: [${names.join(', ')}]`;
    throw fileError(`duplicate partitions: ${names.join(', ')}`, strict);
  }
  return partitions;
}

/** Sorts partitions like the hash sets in which Kafka's tool keeps them. */
export function inKafkaOrder({ elected, notNeeded, failed }: ElectionResult): ElectionResult {
  return {
    elected: partitionsInSetOrder(elected),
    notNeeded: partitionsInSetOrder(notNeeded),
    failed: partitionsInSetOrder(failed),
  };
}

/** Adds the partition name to the errors for partitions that do not exist. */
export function withPartitionNames({ failed, ...elections }: ElectionResult): ElectionResult {
  const named = failed.map((failure) => {
    if (failure.error.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return failure;
    return { ...failure, error: new KafkaError(failure.error.code, `there is no partition ${partitionText(failure)}`) };
  });
  return { ...elections, failed: named };
}

/** Formats the successful elections as Kafka's tool does. */
export function electedText({ kind, dryRun, elected, notNeeded }: ShownElections): string {
  const names = elected.map(partitionText).join(', ');
  const done = dryRun
    ? `Would elect leaders (${kind.toUpperCase()}) for partitions ${names}\n`
    : `Successfully completed leader election (${kind.toUpperCase()}) for partitions ${names}\n`;
  const fine = `Valid replica already elected for partitions ${notNeeded.map(partitionText).join(', ')}\n`;
  return `${elected.length > 0 ? done : ''}${notNeeded.length > 0 ? fine : ''}`;
}

export function showElections({ kind, dryRun, elected, notNeeded, failed }: ShownElections): Shown {
  const sheet: Sheet = {
    columns: [
      { head: 'TOPIC', key: 'topic', mark: () => 'name' },
      { head: 'PARTITION', key: 'partition', right: true },
      { head: 'ELECTION', key: 'election', mark: (cell) => (cell === 'failed' ? 'bad' : 'good') },
      { head: 'REASON', key: 'reason' },
    ],
    rows: [
      ...elected.map((partition) => [partition.topic, partition.partition, dryRun ? 'would be held' : 'done', null]),
      ...notNeeded.map((partition) => [partition.topic, partition.partition, 'not needed', null]),
      ...failed.map((failure) => [failure.topic, failure.partition, 'failed', failure.error.message]),
    ],
  };
  const failures = failed.map(({ topic, partition, error }) => ({ topic, partition, error: error.message }));
  const data = { type: kind, ...(dryRun ? { dryRun } : {}), elected, notNeeded, failed: failures };
  return { data, sheets: [sheet], empty: 'no partition needs an election' };
}

/** `console-producer --dry-run`: reads and parses the lines as usual, and prints what would be sent. */
import { KtsError } from '../../base/kts-error.ts';
import { counted } from '../../base/plural.ts';
import type { CommandContext } from '../../cli/command.ts';
import { CommandError } from '../../cli/command-error.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { BulkWriter } from '../../client/producer/bulk-writer.ts';
import { DEFAULT_PRODUCER_SETTINGS, type ProducerSettings } from '../../client/producer/settings.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { type FeedOptions, feedLines } from './feed.ts';

/** An upper bound for the overhead of a batch with a single record. */
const RECORD_OVERHEAD_BYTES = 100;

export interface DryRunOptions extends Pick<FeedOptions, 'parser' | 'delimiter'> {
  readonly context: CommandContext;
  readonly cluster: ClusterClient;
  readonly topic: string;
  readonly settings: Partial<ProducerSettings>;
}

/** Prints a summary of the records and the target topic. Rejects if any record is too large to be sent. */
export async function dryRun({ context, cluster, topic, settings, parser, delimiter }: DryRunOptions): Promise<void> {
  const { maxRequestBytes } = { ...DEFAULT_PRODUCER_SETTINGS, ...settings };
  const sent = { records: 0, bytes: 0, keyed: 0, tooLarge: 0 };
  const count = (key: number, value: number): boolean => {
    if (key + value + RECORD_OVERHEAD_BYTES > maxRequestBytes) sent.tooLarge++;
    sent.records++;
    sent.bytes += key + value;
    return true;
  };
  const bulk: BulkWriter = {
    tick: () => undefined,
    room: async () => undefined,
    value: (_, start, end) => count(0, end - start),
    batch: () => false,
    record: (key, value) => {
      if (key !== null) sent.keyed++;
      return count(key === null ? 0 : key.end - key.start, value === null ? 0 : value.end - value.start);
    },
  };
  await feedLines({
    input: context.input(),
    bulk,
    chunks: undefined,
    inBackground: () => undefined,
    runtime: context.runtime,
    parser,
    delimiter,
    asJava: false,
    prompt: () => undefined,
    afterRecord: undefined,
    maxRequestBytes,
    onTooLong: (lineBytes) => void count(0, lineBytes),
    onRejected: (error) => {
      throw error;
    },
  });
  const keys = sent.keyed === 0 ? '' : `, ${sent.keyed} of them with a key`;
  context.output.out(
    `Would send ${counted(sent.records, 'record')} (${sent.bytes} bytes${keys}) to topic ${topic}${await topicSuffix(cluster, topic)}.\n`,
  );
  if (sent.tooLarge === 0) return;
  throw new CommandError(`${counted(sent.tooLarge, 'record')} would be rejected: larger than max.request.size`, {
    stage: 'run',
    hint: `max.request.size is ${maxRequestBytes}; raise it with --command-property max.request.size=BYTES`,
  });
}

async function topicSuffix(cluster: ClusterClient, topic: string): Promise<string> {
  await cluster.refresh([topic]);
  const view = cluster.metadata.topic(topic);
  if (view?.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return ', which does not exist yet';
  if (view === undefined || view.errorCode !== 0) throw new KtsError(`cannot fetch the metadata of topic ${topic}`);
  return ` with ${counted(view.partitions.length, 'partition')}`;
}

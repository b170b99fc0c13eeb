/** `kts copy`: copies records from topic to topic, also between clusters, and goes on where an earlier copy ended. */
import { COPY_PREFIX, type CopiedRange, type CopiedRanges, copyGroup, readCopied } from '../../admin/copy-progress.ts';
import { type CopyTarget, describeOne, maxMessageBytes, prepareTarget } from '../../admin/copy-target.ts';
import { TopicCopy } from '../../admin/topic-copy.ts';
import { EXIT } from '../../base/kts-error.ts';
import { describeCluster } from '../../client/admin/cluster.ts';
import type { TopicDescription } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { listOffsets, OffsetSpec, partitionKey, type TopicPartition } from '../../client/offsets.ts';
import { Producer } from '../../client/producer/producer.ts';
import { TransactionError } from '../../client/producer/transaction/transaction-error.ts';
import { Command } from '../../console/command.ts';
import { CommandError, usageError } from '../../console/command-error.ts';
import { counted, startProgress } from '../../console/progress.ts';
import { type Reading, withReading } from '../../console/records/reading.ts';
import { countText, spanText } from '../../console/show/quantity.ts';
import { sizeText } from '../../console/show/size.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { copyTable } from './options.ts';
import { connectTarget } from './target-cluster.ts';

/** Large pieces in both directions. */
const FETCHING = { readCommitted: true, partitionMaxBytes: 1 << 20 };
const SENDING = { bufferBytes: 1 << 25 };
/** Fits into a request of 1 MiB, which brokers take by default. */
const BATCH_BYTES = 1_048_000;
/** Where the limit of the target is unknown. */
const CAREFUL_BATCH_BYTES = 1 << 18;

/** The copy writes in transactions, and keeps its progress as offsets of a group. */
const NOT_ALLOWED: ReadonlySet<number> = new Set([
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
]);

function notAllowed(cause: KafkaError): CommandError {
  const names = `--transactional-id ${COPY_PREFIX} --group ${COPY_PREFIX} --resource-pattern-type prefixed`;
  return new CommandError('the cluster of the second topic does not let this client write in transactions', {
    stage: 'run',
    exitCode: EXIT.refused,
    hint: `allow it there: kts acls --add --allow-principal User:NAME --operation all ${names}`,
    cause,
  });
}

interface Names {
  readonly from: string;
  readonly to: string;
}

interface Range {
  readonly copied: CopiedRanges;
  readonly ends: Map<number, number> | undefined;
}

interface Target {
  readonly cluster: ClusterClient;
  readonly topic: string;
  readonly partitions: number;
  /** The group that keeps the progress. */
  readonly group: string;
}

export default class Copy extends Command<void> {
  static readonly table = copyTable;
  static readonly handlesOutput = true;

  async run(): Promise<void> {
    const names = this.#names();
    await withReading(this, { words: [names.from], clientId: 'kts-copy', settings: FETCHING }, async (reading) => {
      const target = (await connectTarget(this.context, this.options)) ?? {
        cluster: reading.consumer.cluster,
        settings: {},
      };
      try {
        await this.#copy(reading, names, target);
      } finally {
        if (target.cluster !== reading.consumer.cluster) target.cluster.close();
      }
    });
  }

  #names(): Names {
    const { options } = this;
    const [from, to, extra] = options.words;
    const isOther = ['to-bootstrap-server', 'to-command-config', 'to-profile'].some((name) => options.has(name));
    const usage = 'kts copy FROM TO';
    if (from === undefined) throw usageError('from which topic?', usage);
    if (extra !== undefined) throw usageError(`unexpected argument '${extra}'`, `${usage} copies one topic`);
    if (to === undefined && !isOther) throw usageError('to which topic?', `${usage}, or --to-bootstrap-server`);
    return { from, to: to ?? from };
  }

  #say(line: string): void {
    this.context.output.err(`kts: ${line}\n`);
  }

  async #copy(
    reading: Reading,
    { from, to }: Names,
    { cluster, settings }: { readonly cluster: ClusterClient; readonly settings: object },
  ): Promise<void> {
    const { consumer } = reading;
    const source = (await describeOne(consumer.cluster, from)) as TopicDescription | undefined;
    if (source === undefined) throw usageError(`'${from}' is no single topic`, 'kts copy takes one topic by its name');
    if (from === to && (await isSameCluster(consumer.cluster, cluster))) {
      throw usageError(`${from} would be copied to itself`, 'give another name');
    }
    const target = await prepareTarget({ cluster: consumer.cluster, topic: source }, { cluster, name: to });
    const isSame = target.partitions === source.partitions.length;
    this.#tellTarget(to, target, { isSame, count: source.partitions.length });
    const group = copyGroup(source, to);
    const batchBytes = Math.min(BATCH_BYTES, (await maxMessageBytes(cluster, to)) ?? CAREFUL_BATCH_BYTES);
    const producer = new Producer(cluster, { ...SENDING, batchBytes, ...settings, transactionalId: group });
    try {
      // An interrupted copy's transaction ends here. Until then its offsets are not known.
      await producer.initTransactions();
      const { partitions } = target;
      const range = await this.#range(reading, { cluster, group, topic: to, partitions });
      const copy = new TopicCopy({ consumer, producer, source: from, target: to, partitions, isSame, group, ...range });
      await this.#run(copy, to, reading);
    } catch (error) {
      if (error instanceof KafkaError && NOT_ALLOWED.has(error.code)) throw notAllowed(error);
      if (!(error instanceof TransactionError)) throw error;
      const hint = 'the same command goes on where the copy ended';
      throw new CommandError(error.message, { stage: 'run', exitCode: EXIT.partial, hint, cause: error });
    } finally {
      await producer.close();
    }
  }

  #tellTarget(
    to: string,
    { partitions, created }: CopyTarget,
    { isSame, count }: { readonly isSame: boolean; readonly count: number },
  ): void {
    if (created !== undefined) {
      const configs = Object.entries(created.configs).map(([key, value]) => `, ${key}=${value}`);
      this.#say(`created topic ${to} like the first one: ${counted(partitions, 'partition')}${configs.join('')}`);
    }
    if (!isSame) {
      this.#say(`${to} has ${counted(partitions, 'partition')}, not ${count}: records go where their keys send them`);
    }
  }

  /** What an earlier copy has brought is left out. */
  async #range(reading: Reading, target: Target): Promise<Range> {
    const { starts, ends } = await reading.range({ follows: this.options.has('follow') });
    const isAgain = this.options.has('again');
    const before = isAgain ? new Map<number, CopiedRange>() : await readCopied(target.cluster, target.group);
    if (before.size === 0 && !isAgain && !this.options.has('from') && (await hasRecords(target))) {
      this.#say(`${target.topic} has records, and no earlier copy is known: copying from the beginning`);
    }
    const copied = new Map(before);
    let skipped = 0;
    let leftOut = 0;
    let between = 0;
    for (const { partition, offset = 0 } of starts) {
      const { first, next } = before.get(partition) ?? { first: offset, next: offset };
      copied.set(partition, { first, next: Math.max(offset, next) });
      leftOut += Math.max(0, first - offset);
      skipped += Math.max(0, next - Math.max(offset, first));
      between += Math.max(0, offset - next);
    }
    if (skipped > 0)
      this.#say(`going on behind the ${counted(skipped, 'record')} that were copied before; --again copies all`);
    if (leftOut > 0) {
      this.#say(`the earlier copy began behind ${counted(leftOut, 'older record')}; only --again brings them`);
    }
    // Without --from, what lies between has been deleted.
    if (between > 0 && this.options.has('from')) {
      this.#say('the earlier copy ended before --from: what lies between is left out, and only --again brings it');
    }
    const endOf = ({ topic, partition }: TopicPartition) => ends?.get(partitionKey(topic, partition)) ?? 0;
    return { copied, ends: ends && new Map(starts.map((one) => [one.partition, endOf(one)])) };
  }

  async #run(copy: TopicCopy, to: string, reading: Reading): Promise<void> {
    const { clock } = this.context.runtime;
    const startMs = clock.monotonicMs();
    const total = copy.left;
    const release = this.context.onStop((why) => {
      copy.isStopped = true;
      this.exitCode = why === 'SIGTERM' ? 143 : 130;
    });
    let added: readonly TopicPartition[] = [];
    // Where their records belong depends on the partitions of the second topic.
    const watch = this.options.has('follow')
      ? reading.watchPartitions((found) => {
          added = found;
          copy.isStopped = true;
        })
      : undefined;
    const spinner = startProgress(this.context, () => progressText(copy, total, clock.monotonicMs() - startMs));
    try {
      await copy.run();
    } finally {
      watch?.stop();
      spinner.stop();
      release();
    }
    const ms = clock.monotonicMs() - startMs;
    const rate =
      copy.records === 0
        ? ''
        : ` (${sizeText(copy.bytes)}) in ${spanText(ms)}, ${sizeText((copy.bytes / ms) * 1000)}/s`;
    this.#say(`copied ${counted(copy.records, 'record')} to ${to}${rate}`);
    const [first] = added;
    if (first !== undefined) {
      throw new CommandError(`${first.topic} has got ${counted(added.length, 'new partition')}`, {
        stage: 'run',
        exitCode: EXIT.partial,
        hint: `give ${to} as many as it has, and the same command goes on with them`,
      });
    }
    if (copy.isStopped && copy.left) this.#say('stopped; the same command goes on from here');
  }

  render(): void {}
}

async function hasRecords({ cluster, topic, partitions }: Target): Promise<boolean> {
  const queries = Array.from({ length: partitions }, (_, partition) => {
    return { topic, partition, timestamp: OffsetSpec.latest };
  });
  return (await listOffsets(cluster, queries)).values().some(({ offset }) => offset > 0);
}

async function isSameCluster(a: ClusterClient, b: ClusterClient): Promise<boolean> {
  if (a === b) return true;
  const [one, other] = await Promise.all([a, b].map((cluster) => describeCluster(cluster)));
  return one?.clusterId === other?.clusterId;
}

function progressText({ records, bytes, left }: TopicCopy, total: number | undefined, ms: number): string {
  const rate = `${countText(records)} records, ${sizeText(bytes)}, ${sizeText((bytes / Math.max(1, ms)) * 1000)}/s`;
  if (left === undefined || total === undefined || left === total) return rate;
  return `${rate}, ${Math.floor((1 - left / total) * 100)} %, ${spanText((ms * left) / (total - left))} left`;
}

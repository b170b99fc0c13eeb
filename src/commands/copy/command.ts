/** `kts copy`: copies a topic within a cluster or to another cluster, and resumes where an earlier copy ended. */

import { type Gap, isDueToContent } from '../../admin/completeness/gap.ts';
import { LaterRecords } from '../../admin/records/copy/later-records.ts';
import {
  type CopyPlan,
  createCopyProducer,
  hasRecords,
  isSameCluster,
  planCopy,
  withEmptyPartitions,
} from '../../admin/records/copy/plan.ts';
import { COPY_PREFIX, copiedOf, copyGroup, readProgress } from '../../admin/records/copy/progress.ts';
import { otherReaders, type Reader, readersOf } from '../../admin/records/copy/replay-readers.ts';
import { RetentionWatch } from '../../admin/records/copy/retention-watch.ts';
import { type CopySelection, copySelection, replaySelection } from '../../admin/records/copy/selection.ts';
import { SourceGuard } from '../../admin/records/copy/source-guard.ts';
import { type CopyTarget, describeTopicIfExists, prepareTarget } from '../../admin/records/copy/target.ts';
import { configPairs, TargetState } from '../../admin/records/copy/target-state.ts';
import { TopicCopy } from '../../admin/records/copy/topic-copy.ts';
import { isReferenceTo } from '../../admin/records/dead-letters/headers.ts';
import { prepareMarks, ReplayMarks } from '../../admin/records/dead-letters/marks.ts';
import { MARKS_TOPIC } from '../../admin/records/dead-letters/marks-topic.ts';
import { offsetCount, rangeOf } from '../../admin/records/message-page.ts';
import type { PartitionOffset } from '../../admin/records/range.ts';
import { seemsToHaveSchema } from '../../admin/records/record-view.ts';
import { readTopicConfigs } from '../../admin/records/topic-settings.ts';
import { alterTopicCopy } from '../../admin/target-topics/fit.ts';
import { spanText } from '../../base/duration.ts';
import { EXIT } from '../../base/kts-error.ts';
import { counted, countText } from '../../base/plural.ts';
import { sizeText } from '../../base/size-text.ts';
import { Command } from '../../cli/command.ts';
import { CommandError, usageError } from '../../cli/command-error.ts';
import { startProgress } from '../../cli/progress.ts';
import { type RecordReader, withRecordReader } from '../../cli/records/record-reader.ts';
import { otherGroupsText, replayWarningText } from '../../cli/records/replay-warnings.ts';
import { hasContentFilter, SELECTING_OPTIONS } from '../../cli/records/selection-options.ts';
import { DECODING_HINT } from '../../cli/schemas/decoding.ts';
import type { Shown } from '../../cli/show/shown.ts';
import { STOP_EXIT } from '../../cli/stop-exit-code.ts';
import type { ConfigEntry } from '../../client/admin/configs.ts';
import type { TopicDescription } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { TopicPartition } from '../../client/offsets.ts';
import { TransactionError } from '../../client/producer/transaction/transaction-error.ts';
import { replayedTo } from '../../client/worker/spring-headers.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { connectTarget, type TargetCluster } from '../shared/target-cluster.ts';
import { copyTable, FILTER_DECODING } from './options.ts';

const CONSUMER_SETTINGS = { readCommitted: true };
const DECODING_NAMES = FILTER_DECODING.flatMap(({ names }) => names.map((name) => name.replace(/^-+/, '')));

interface TopicNames {
  readonly from: string;
  readonly to: string;
}

interface Summary extends TopicNames {
  readonly dryRun: boolean;
  /** In a dry run this is an upper bound, unless there is a selection, because it counts offsets. */
  readonly records: number;
}

interface Target {
  readonly source: TopicDescription;
  readonly sourceConfigs: readonly ConfigEntry[];
  readonly cluster: ClusterClient;
  readonly topic: string;
  readonly partitions: number;
  /** The group whose offsets store the progress. */
  readonly group: string;
}

export default class Copy extends Command<Summary> {
  static readonly table = copyTable;
  #records = 0;
  #alreadyReplayed = 0;
  #references = 0;
  #hasSuggestedDecoding = false;
  /** For a replay: the groups that read the target, and those in which the selected records have failed. */
  #readers: readonly Reader[] = [];
  readonly #failedGroups = new Set<string | undefined>();

  async run(): Promise<Summary> {
    const names = this.#topicNames();
    const isRaw = !hasContentFilter(this.options);
    const unused = isRaw ? DECODING_NAMES.find((name) => this.options.has(name)) : undefined;
    if (unused !== undefined)
      throw usageError(`--${unused} requires --where`, 'kts copy always writes the stored bytes');
    const source = { topics: [names.from], clientId: 'kts-copy', settings: CONSUMER_SETTINGS, isRaw };
    await withRecordReader(this, source, async (reader) => {
      const other = await connectTarget(this.context, this.options, 'kts-copy');
      try {
        await this.#copy(reader, names, other ?? { cluster: reader.browser.consumer.cluster, settings: {} });
      } finally {
        other?.cluster.close();
      }
    });
    if (this.#alreadyReplayed > 0) {
      this.report(`skipped ${counted(this.#alreadyReplayed, 'record')} already replayed; use --again to include them`);
    }
    const otherGroups = otherReaders(this.#readers, this.#failedGroups);
    if (otherGroups.length > 0) this.report(otherGroupsText(otherGroups));
    if (this.#references > 0) this.#reportLoss(replayWarningText('reference', this.#references));
    return { dryRun: this.options.has('dry-run'), ...names, records: this.#records };
  }

  #topicNames(): TopicNames {
    const { options } = this;
    const [from, to] = options.words;
    const hasTargetCluster = ['to-bootstrap-server', 'to-command-config', 'to-profile'].some((name) =>
      options.has(name),
    );
    const usage = 'usage: kts copy FROM TO';
    if (from === undefined) throw usageError('missing source topic', usage);
    if (to === undefined && !hasTargetCluster)
      throw usageError('missing target topic', `${usage}, or add --to-bootstrap-server`);
    return { from, to: to ?? from };
  }

  async #copy(reader: RecordReader, { from, to }: TopicNames, { cluster, settings }: TargetCluster): Promise<void> {
    const { consumer } = reader.browser;
    const source = await describeTopicIfExists(consumer.cluster, from);
    if (source === undefined)
      throw usageError(`'${from}' is a pattern, not a topic name`, 'kts copy copies one topic at a time');
    if (from === to && (await isSameCluster(consumer.cluster, cluster))) {
      throw usageError(`cannot copy ${from} to itself`, 'choose another name for the target topic');
    }
    const validateOnly = this.options.has('dry-run');
    const sourceConfigs = await readTopicConfigs(consumer.cluster, from);
    const target = await prepareTarget(
      { topic: source, configs: sourceConfigs },
      { cluster, name: to },
      { validateOnly },
    );
    const { partitions } = target;
    this.#reportTarget(to, target, source.partitions.length);
    const group = copyGroup(source, to, this.#selectionOptions(reader));
    const place = { source, sourceConfigs, cluster, group, topic: to, partitions };
    // Initialising the producer would fence a copy that is running.
    if (validateOnly) return this.#dryRun(reader, place, target);
    const producer = await createCopyProducer(cluster, to, { ...settings, transactionalId: group });
    let pending: Pick<CopyTarget, 'deferred'> = target;
    try {
      // This ends the transaction of an interrupted copy. Its committed offsets are not stable before that.
      await producer.initTransactions();
      const { copied, ends, late, later, guard, compaction, state, needsCommit } = await this.#plan(reader, place);
      if (target.created !== undefined) state.deferred = target.deferred;
      pending = state;
      const keepsPartitions = partitions === source.partitions.length;
      const { selection, marks } = await this.#selectionAndMarks(reader, place);
      const options = {
        consumer,
        producer,
        source: from,
        target: to,
        partitions,
        keepsPartitions,
        group,
        selection: later.narrow(selection),
        marks,
        later,
        copied,
        ends,
        guard,
        compaction,
        state,
        retention: this.#watchRetention(to, target),
        onGaps: (gaps: readonly Gap[]) => reader.browser.addGaps(gaps),
      };
      const copy = new TopicCopy(options);
      if (needsCommit || Object.keys(target.deferred).length > 0) await copy.saveProgress();
      await this.#run(copy, to, reader, late);
      if (!copy.isStopped && !isResumable(reader.browser.gaps)) await this.#setDeferred(place, state, copy);
    } catch (error) {
      throw copyError(error) ?? error;
    } finally {
      await producer.close();
      this.#reportDeferred(to, pending);
    }
  }

  /**
   * An unfinished copy leaves the configs unset, because they would restamp or reject the records of the next run. They
   * are committed before the first record and forgotten only once they are set, so that a kill cannot lose them.
   */
  async #setDeferred({ cluster, topic }: Target, state: TargetState, copy: TopicCopy): Promise<void> {
    if (Object.keys(state.deferred).length === 0) return;
    try {
      await alterTopicCopy(cluster, topic, { configs: {}, required: state.deferred });
    } catch (error) {
      return this.#reportLoss(`cannot set the timestamp configs of ${topic}: ${(error as Error).message}`);
    }
    this.report(`set ${configPairs(state.deferred).join(', ')} on ${topic}`);
    state.deferred = {};
    await copy.saveProgress();
  }

  #reportDeferred(topic: string, { deferred }: Pick<CopyTarget, 'deferred'>): void {
    const pairs = configPairs(deferred).join(',');
    if (pairs === '') return;
    const command = `kts configs --alter ${topic} --add-config ${pairs}`;
    this.report(
      `${topic} still lacks its timestamp configs; to set them after the last record, run in the target cluster: ${command}`,
    );
  }

  #watchRetention(topic: string, { effective }: CopyTarget): RetentionWatch {
    // Over time, a copy that follows the source exceeds any size limit, as every other producer does.
    const target = this.options.has('follow') ? { ...effective.target, 'retention.bytes': '-1' } : effective.target;
    return new RetentionWatch({ ...effective, target }, this.context.runtime.clock.nowMs(), (key) =>
      this.#reportLoss(
        `copied records already exceed ${key}=${effective.target[key]} of ${topic} and may be deleted within minutes; raise that limit now, or copy to a new topic`,
      ),
    );
  }

  #reportLoss(text: string): void {
    this.report(text);
    this.exitCode ||= EXIT.partial;
  }

  /** A copy of dead letters to their original topic is a replay, so it shares the marks of `kts dead-letters`. */
  async #selectionAndMarks(reader: RecordReader, { source, cluster, topic: target, partitions, group }: Target) {
    const selection = this.#selection(reader);
    const isReplay = this.options.value('original-topic') === target;
    if (!isReplay || !(await isSameCluster(reader.browser.consumer.cluster, cluster))) return { selection };
    const mayMark = this.options.has('dry-run') || (await prepareMarks(cluster));
    const marks = await ReplayMarks.read(cluster, source);
    if (!mayMark || !marks) this.report(`warning: no record is marked as replayed without access to ${MARKS_TOPIC}`);
    const again = this.options.has('again');
    this.#readers = await readersOf(cluster, target);
    const isDue: CopySelection['accepts'] = (record, partition) => {
      if (!again && marks?.has(target, partition, record.offset)) this.#alreadyReplayed++;
      else if (isReferenceTo(target, record)) this.#references++;
      else {
        this.#failedGroups.add(replayedTo(target, record.headers)?.groupId);
        return true;
      }
      return false;
    };
    return {
      selection: replaySelection(selection, { target, partitions }, isDue),
      marks: mayMark ? marks?.writer(target, group, again) : undefined,
    };
  }

  #selection({ browser, filter }: RecordReader): CopySelection | undefined {
    const selection = copySelection(browser, { filter, originalTopic: this.options.value('original-topic') });
    if (!selection || !filter?.readsContent || browser.decoder || this.options.has('no-decode')) return selection;
    // The filter finds no fields in such values, so it selects none of them, or all of them if it is negated.
    const accepts: CopySelection['accepts'] = (record, partition, topic) => {
      if (!this.#hasSuggestedDecoding && seemsToHaveSchema(record.value)) {
        this.#hasSuggestedDecoding = true;
        this.report(`warning: ${DECODING_HINT}`);
      }
      return selection.accepts(record, partition, topic);
    };
    return { ...selection, accepts };
  }

  get #hasSelection(): boolean {
    return [...SELECTING_OPTIONS, 'original-topic'].some((name) => this.options.has(name));
  }

  /** A copy moves past the records that it does not select, so it must not resume where another selection ended. */
  #selectionOptions({ browser, filter }: RecordReader): string[] {
    // The address of a registry does not change what a record means, but a profile can turn decoding on.
    const names = [
      'where',
      'original-topic',
      'partition',
      'grep',
      'key',
      'header',
      ...DECODING_NAMES.filter((name) => name !== 'schema-registry'),
    ];
    const given = names.flatMap((name) => this.options.values(name).map((value) => `${name}=${value}`));
    if (this.options.has('latest-per-key')) given.push('latest-per-key');
    return filter?.readsContent && browser.decoder !== undefined ? [...given, 'decoded'] : given;
  }

  async #dryRun(reader: RecordReader, target: Target, { created }: CopyTarget): Promise<void> {
    const {
      copied,
      ends = new Map<number, number>(),
      later,
    } = created === undefined
      ? await this.#plan(reader, target)
      : { ...planCopy(await reader.range({ follows: false }), new Map()), later: undefined };
    const spans = [...ends]
      .map(([partition, end]) => ({ partition, start: copied.get(partition)?.next ?? end, end }))
      .filter(({ start, end }) => start < end);
    const { browser, progress, topics } = reader;
    const { selection } = await this.#selectionAndMarks(reader, target);
    const accepts = (later?.narrow(selection) ?? selection)?.accepts;
    if (accepts !== undefined) {
      await browser.readStored(rangeOf(spans, topics[0] as string), { accepts, progress, visit: () => {} });
    }
    this.#records = accepts === undefined ? offsetCount(spans) : progress.count;
  }

  #reportTarget(to: string, { partitions, created, deferred, notes }: CopyTarget, sourcePartitions: number): void {
    const count = counted(partitions, 'partition');
    if (created !== undefined) {
      const configs = Object.entries({ ...created.configs, ...deferred }).map(([key, value]) => `, ${key}=${value}`);
      this.report(
        `${this.options.has('dry-run') ? 'would create' : 'created'} topic ${to} with ${count}${configs.join('')}`,
      );
    }
    for (const { text } of notes) this.report(`warning: ${text}`);
    if (notes.some(({ isRisk }) => isRisk)) this.exitCode ||= EXIT.partial;
    if (partitions !== sourcePartitions && this.options.value('original-topic') !== to) {
      this.report(`${to} has ${count}, but the source has ${sourcePartitions}: records are partitioned by key`);
    }
  }

  async #plan(reader: RecordReader, { source, sourceConfigs, cluster, topic, partitions, group }: Target) {
    const isAgain = this.options.has('again');
    const hasFrom = this.options.has('from');
    const range = await reader.range({ follows: this.options.has('follow') && !this.options.has('dry-run') });
    // This preview needs no coordinator.
    const stored = isAgain && this.options.has('dry-run') ? [] : await readProgress(cluster, group);
    const earlier = copiedOf(isAgain ? [] : stored);
    const state = new TargetState(stored);
    if (earlier.size === 0 && !isAgain && !hasFrom && (await hasRecords(cluster, topic, partitions))) {
      const kind = this.#selectionOptions(reader).length === 0 ? 'copy' : 'copy with this selection';
      this.report(`${topic} already has records, but no earlier ${kind} was found: copying from the beginning`);
    }
    const isRepeated = isAgain && copiedOf(stored).size > 0;
    if (isRepeated && (await hasRecords(cluster, topic, partitions).catch(() => false))) {
      this.report(`warning: --again does not empty ${topic}, so records that were copied earlier will appear twice`);
    }
    const from = { cluster: reader.browser.consumer.cluster, name: source.name };
    const guard = new SourceGuard({
      source: from,
      target: { cluster, name: topic, isWriter: state.isWriter },
      topicId: source.id,
      configs: sourceConfigs,
      earlier,
      onStale: this.#hasSelection ? undefined : (text) => this.#reportLoss(text),
    });
    await guard.checkResume(range.readableEnds);
    const plan = planCopy(hasFrom || this.options.has('to') ? range : withEmptyPartitions(range), earlier);
    if (plan.alreadyCopied > 0) {
      const verb = this.#hasSelection ? 'searched' : 'copied';
      this.report(
        `resuming after ${counted(plan.alreadyCopied, 'record')} ${verb} earlier; use --again to copy everything`,
      );
    }
    const later = new LaterRecords(earlier, range.period);
    if (plan.beforeEarlierCopy > 0 || later.missesOlderRecords) {
      const older = later.missesOlderRecords ? 'older records' : counted(plan.beforeEarlierCopy, 'older record');
      const text = `the earlier copy skipped ${older}; use --again to include them`;
      // Without a range, the user only wants to catch up.
      if (hasFrom || this.options.has('to')) this.#reportLoss(text);
      else this.report(text);
    }
    if (plan.gap > 0 && hasFrom) {
      this.report(
        'the earlier copy ended before --from, so the records in between are skipped; use --again to include them',
      );
    } else if (plan.gap > 0) {
      this.#reportLoss(`skipping up to ${counted(plan.gap, 'record')} deleted from the source since the earlier copy`);
    }
    // A run without records must still store where it ended, or the next run would repeat or miss a deletion.
    const isIdle = range.readableEnds.every(
      ({ partition, offset }) => offset <= (plan.copied.get(partition)?.next ?? 0),
    );
    const needsCommit = !hasFrom && (plan.gap > 0 || (isIdle && (isAgain || plan.copied.size > earlier.size)));
    return { ...plan, later, guard, state, needsCommit, compaction: reader.watchCompaction(range) };
  }

  async #run(copy: TopicCopy, to: string, { browser }: RecordReader, late: CopyPlan['late']): Promise<void> {
    const { clock } = this.context.runtime;
    const startMs = clock.monotonicMs();
    const total = copy.remaining;
    const release = this.context.onStop((reason) => {
      copy.isStopped = true;
      this.exitCode = STOP_EXIT[reason];
    });
    let added: readonly TopicPartition[] = [];
    // New source partitions stop the copy, because the placement of records depends on both partition counts.
    const onAdded = (partitions: readonly TopicPartition[]) => {
      added = partitions;
      copy.isStopped = true;
    };
    const onAvailable = (starts: readonly PartitionOffset[]) => copy.include(starts);
    const watcher = this.options.has('follow') ? browser.watchPartitions({ late, onAdded, onAvailable }) : undefined;
    const spinner = startProgress(this.context, () => progressText(copy, total, clock.monotonicMs() - startMs));
    try {
      await copy.run();
    } catch (error) {
      spinner.stop();
      const { records } = copy.committed;
      if (records > 0) this.report(`copied ${counted(records, 'record')} to ${to} before the failure`);
      if (records > 0) this.#warnOfOtherFilters(to);
      throw error;
    } finally {
      watcher?.stop();
      spinner.stop();
      release();
    }
    this.#records = copy.records;
    const ms = clock.monotonicMs() - startMs;
    const rate = ` (${sizeText(copy.bytes)}) in ${spanText(ms)}, ${sizeText((copy.bytes / Math.max(1, ms)) * 1000)}/s`;
    this.report(`copied ${counted(copy.records, 'record')} to ${to}${copy.records === 0 ? '' : rate}`);
    const hasUnreadRecords = browser.gaps.some((gap) => isDueToContent(gap) || gap.reason === 'no-schema');
    if (copy.records > 0 && (hasUnreadRecords || this.#hasSuggestedDecoding)) this.#warnOfOtherFilters(to);
    const [first] = added;
    if (first !== undefined) {
      throw new CommandError(`${first.topic} has ${counted(added.length, 'new partition')}`, {
        stage: 'run',
        exitCode: EXIT.partial,
        hint: `add the same number of partitions to ${to}, then run the command again to resume`,
      });
    }
    if (copy.isStopped && copy.remaining) this.report('stopped; run the same command again to resume');
    else if (!copy.isStopped && isResumable(browser.gaps)) {
      this.report('the copy is incomplete; run the same command again later to resume');
    }
  }

  /** After a problem with the filter, a user's next step is to change it, which would copy the same records again. */
  #warnOfOtherFilters(to: string): void {
    if (!hasContentFilter(this.options)) return;
    this.report(`if you change the filter or its decoding, copy to a new topic, because ${to} would get records twice`);
  }

  render({ dryRun, to, records }: Summary): void {
    if (!dryRun) return;
    const count = records === 0 ? 'no records' : `${this.#hasSelection ? '' : 'up to '}${counted(records, 'record')}`;
    this.print(`Would copy ${count} to ${to}${this.options.has('follow') ? ', then follow the source' : ''}.`);
  }

  override async show(summary: Summary): Promise<Shown> {
    return { data: summary, sheets: [] };
  }
}

function isResumable(gaps: readonly Gap[]): boolean {
  return gaps.some(
    (gap) => !isDueToContent(gap) && !['records-deleted', 'no-schema', 'compacted'].includes(gap.reason),
  );
}

/** Explains the failures that are specific to a copy, which writes transactions and commits offsets to a group. */
function copyError(cause: unknown): CommandError | undefined {
  const denials: readonly number[] = [
    ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
    ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ];
  if (cause instanceof KafkaError && denials.includes(cause.code)) {
    const resources = `--transactional-id ${COPY_PREFIX} --group ${COPY_PREFIX} --resource-pattern-type prefixed`;
    return new CommandError('the target cluster does not allow this client to write transactions', {
      stage: 'run',
      exitCode: EXIT.refused,
      hint: `grant the permission there: kts acls --add --allow-principal User:NAME --operation all ${resources}`,
      cause,
    });
  }
  if (!(cause instanceof TransactionError)) return undefined;
  const hint = 'run the same command again to resume';
  return new CommandError(cause.message, { stage: 'run', exitCode: EXIT.partial, hint, cause });
}

function progressText({ records, bytes, remaining }: TopicCopy, total: number | undefined, ms: number): string {
  const rate = `${countText(records)} records, ${sizeText(bytes)}, ${sizeText((bytes / Math.max(1, ms)) * 1000)}/s`;
  if (remaining === undefined || total === undefined || remaining >= total) return rate;
  return `${rate}, ${Math.floor((1 - remaining / total) * 100)} %, ${spanText((ms * remaining) / (total - remaining))} left`;
}

/** `kts topics`: kafka-topics.sh. */

import { isInternalTopic } from '../../admin/topics/internal-topic.ts';
import { findLeaderWaits } from '../../admin/topics/leader-waits.ts';
import { partitionText } from '../../admin/topics/partition-list.ts';
import { AddressError } from '../../base/address-error.ts';
import { leaderWaitTexts } from '../../base/leader-wait.ts';
import { type ListedTopic, listTopics } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { UnreachableError } from '../../client/unreachable-error.ts';
import { Command, type StrictFailure } from '../../console/command.ts';
import type { CommandError } from '../../console/command-error.ts';
import { connectAdmin } from '../../console/connection/connect.ts';
import { reportFigureGaps, reportGaps } from '../../console/errors/report-gaps.ts';
import { formatOf } from '../../console/show/format.ts';
import type { Shown } from '../../console/show/shown.ts';
import { matching, selectTopics } from '../../console/topics/select.ts';
import { noteRemoteRecords, protectRemoteMetadata } from '../../console/topics/tiered.ts';
import { hasCollisionChars } from '../../protocol/topic-name.ts';
import { alter, COLLISION_WARNING, create, remove } from './change.ts';
import { checkTopicsOptions, type TopicsAction, topicOf } from './check-options.ts';
import { confirmMatches } from './confirm.ts';
import { type DescribeResult, describe, describeText, isTiered } from './describe.ts';
import { topicsTable } from './options.ts';
import type { ListedRow } from './show.ts';

interface TopicsResult {
  readonly listed?: readonly ListedRow[];
  readonly described?: DescribeResult;
  /** The topics that were changed, or with --dry-run would be changed. */
  readonly changed?: { readonly action: TopicsAction; readonly names: readonly string[]; readonly dryRun: boolean };
}

function listedRow(cluster: ClusterClient, topic: ListedTopic): ListedRow {
  const partitions = cluster.metadata.topic(topic.name)?.partitions ?? [];
  return {
    name: topic.name,
    id: topic.id,
    internal: isInternalTopic(topic),
    partitions: partitions.length,
    replicationFactor: partitions[0]?.replicas.length ?? 0,
  };
}

export default class Topics extends Command<TopicsResult> {
  static readonly table = topicsTable;

  static strictFailure(error: CommandError): StrictFailure {
    if (error.cause instanceof AddressError) return { err: 'Failed to create new KafkaAdminClient\n', exitCode: 1 };
    if (error.stage !== 'run') return { err: `${error.strictText}\n`, exitCode: 1 };
    const text =
      error.cause instanceof UnreachableError
        ? `Timed out waiting for a node assignment. Call: ${error.cause.operation}`
        : error.strictText;
    return { out: `Error while executing topic command : ${text}\n`, exitCode: 1 };
  }

  async run(): Promise<TopicsResult> {
    const { context, options } = this;
    if (this.strict && !options.has('bootstrap-server')) await connectAdmin(context, options, MISSING);
    const action = checkTopicsOptions(context, options);
    const named = topicOf(context, options, action);
    const cluster = await connectAdmin(context, options, MISSING);
    try {
      if (action === 'describe') {
        const described = await describe(cluster, named, options, { asJava: this.strict });
        reportGaps(this, described.gaps);
        if (!this.strict) await this.#explainLeaderWaits(cluster, described);
        return { described: { ...described, tiered: await this.#tiered(cluster, described) } };
      }
      if (action === 'list') {
        const topics = matching(await listTopics(cluster), named, options.has('exclude-internal'));
        return { listed: topics.map((topic) => listedRow(cluster, topic)) };
      }
      const topic = named ?? (await this.#ask(cluster, action));
      const names = await this.#change(cluster, action, topic);
      return { changed: { action, names, dryRun: this.#dryRun } };
    } finally {
      cluster.close();
    }
  }

  async #explainLeaderWaits(cluster: ClusterClient, { topics }: DescribeResult): Promise<void> {
    const waits = await findLeaderWaits(cluster, topics);
    for (const text of leaderWaitTexts(waits)) this.context.output.err(`kts: ${text}\n`);
  }

  /** Kafka's text and CSV have no place for the sizes, so they are not requested for those formats. */
  async #tiered(cluster: ClusterClient, { topics, show }: DescribeResult): Promise<DescribeResult['tiered']> {
    const names = topics.filter(isTiered).map(({ name }) => name);
    if (this.strict || names.length === 0 || !show.partitions || !show.topics) return undefined;
    if (['text', 'csv'].includes(formatOf(this.context, this.options))) return undefined;
    const { describeTieredStorage } = await import('../../admin/tiered/tiered-storage.ts');
    const { found, gaps } = await describeTieredStorage(cluster, { topics: names });
    reportFigureGaps(this, gaps);
    return new Map(found.map((one) => [partitionText(one), one]));
  }

  get #dryRun(): boolean {
    return this.options.has('dry-run');
  }

  /** Prompts for the topic. Only default mode gets here, because strict mode has already rejected a missing name. */
  async #ask(cluster: ClusterClient, action: 'create' | 'alter' | 'delete'): Promise<string> {
    const { askForNewTopic, askForTopic } = await import('../../console/topics/ask.ts');
    const question = `Topic to ${action}:`;
    if (action === 'create') return askForNewTopic(this.context, question);
    const hint = `kts topics --${action} NAME`;
    return askForTopic(this.context, cluster, { question, hint, isIrreversible: action === 'delete' });
  }

  async #change(
    cluster: ClusterClient,
    action: 'create' | 'alter' | 'delete',
    topic: string,
  ): Promise<readonly string[]> {
    if (action === 'create') return this.#create(cluster, topic);
    const ifExists = this.options.has('if-exists');
    const names = await selectTopics(cluster, topic, {
      ifExists,
      excludeInternal: false,
      prefersExactNames: !this.strict,
    });
    if (names.length === 0) return names;
    protectRemoteMetadata(this.context, this.options, names);
    if (!this.#dryRun && !this.options.has('force')) await confirmMatches(this.context, action, topic, names);
    if (action === 'alter') await alter(this.context, cluster, names, this.options);
    else if (this.#dryRun) await noteRemoteRecords(this.context, cluster, names);
    else await remove(this.context, cluster, names);
    return names;
  }

  async #create(cluster: ClusterClient, name: string): Promise<readonly string[]> {
    if (hasCollisionChars(name)) {
      if (this.strict) this.print(COLLISION_WARNING);
      else this.context.output.err(`${COLLISION_WARNING}\n`);
    }
    const created = await create(this.context, cluster, name, this.options);
    return created === undefined ? [] : [created];
  }

  render({ listed, described, changed }: TopicsResult): void {
    if (listed !== undefined) this.print(listed.map((row) => row.name).join('\n'));
    if (described !== undefined) this.context.output.out(describeText(described));
    if (changed?.dryRun) for (const name of changed.names) this.print(`Would ${changed.action} topic ${name}.`);
    else if (changed?.action === 'create') for (const name of changed.names) this.print(`Created topic ${name}.`);
    // Kafka's tool prints nothing here, and scripts may rely on that.
    else if (changed?.action === 'delete' && !this.strict && this.context.output.outIsTerminal) {
      for (const name of changed.names) this.print(`Deleted topic ${name}.`);
    }
  }

  override async show({ listed, described, changed }: TopicsResult): Promise<Shown> {
    const { showDescribed, showList } = await import('./show.ts');
    const shown = listed === undefined ? described && showDescribed(described) : showList(listed);
    if (shown === undefined) return { data: changed, sheets: [] };
    const { options } = this;
    const isFiltered = options.words.length > 0 || TOPIC_FILTERS.some((name) => options.has(name));
    return isFiltered && described?.show.topics !== false ? { ...shown, empty: 'no matching topics' } : shown;
  }
}

const TOPIC_FILTERS = ['topic', 'topic-id', 'topics-with-overrides'];
const MISSING = '--bootstrap-server must be specified';

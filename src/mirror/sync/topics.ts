/** Finds the selected topics, creates them and their partitions in the target, and hands them to the copier. */
import { describeTopicConfigs } from '../../admin/records/topic-settings.ts';
import { KtsError } from '../../base/kts-error.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import { counted } from '../../base/plural.ts';
import { throwFirstError } from '../../base/throw-first.ts';
import { createPartitions, createTopics, listTopics } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { TopicView } from '../../client/cluster/metadata.ts';
import { waitForTopics } from '../../client/cluster/wait-for-topics.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { blocked, note, type Problem, reasonOf } from '../problems.ts';
import { boundOf, findBounds, firstRecord } from '../read-range.ts';
import type { Copier } from '../run/copier.ts';
import type { TopicCopies } from '../run/partition-copy.ts';
import { type MirrorOptions, SCHEMAS_TOPIC, topicSelector } from '../settings.ts';
import { COPY_AGAIN } from '../state/mirrored-partition.ts';
import type { MirrorState, TopicEntry } from '../state/state.ts';
import { Adopter } from './adoption.ts';
import { applyConfigs, keptConfigs, valueIn, wantedConfigs } from './configs.ts';

/** The open transaction may have records for the old topic, so only a new session can adopt the new one. */
export class TargetReplacedError extends KtsError {}

export async function viewTopics(cluster: ClusterClient): Promise<Map<string, TopicView>> {
  const views = (await listTopics(cluster)).flatMap(({ name }) => cluster.metadata.topic(name) ?? []);
  return new Map(views.map((view) => [view.name, view]));
}

/** Runs `work` for each topic, and turns its failure into a problem. */
async function forEachTopic<Topic extends { readonly name: string }>(
  topics: readonly Topic[],
  what: string,
  work: (topic: Topic) => Promise<void>,
): Promise<Problem[]> {
  const results = await mapConcurrently(topics, (topic) =>
    work(topic).then(
      () => [],
      (error: unknown) => [blocked(`cannot mirror ${what} ${topic.name}: ${reasonOf(error)}`)],
    ),
  );
  return results.flat();
}

export class TopicSync {
  readonly #options: MirrorOptions;
  readonly #state: MirrorState;
  readonly #copier: Copier;
  readonly #adopter: Adopter;
  readonly #isSelected: (name: string) => boolean;

  constructor(options: MirrorOptions, state: MirrorState, copier: Copier, isTransactional: boolean) {
    this.#options = options;
    this.#state = state;
    this.#copier = copier;
    this.#adopter = new Adopter(options, state, isTransactional);
    this.#isSelected = topicSelector(options.selection);
  }

  async syncTopics(): Promise<Problem[]> {
    const [sources, targets] = await Promise.all([viewTopics(this.#options.source), viewTopics(this.#options.target)]);
    for (const topic of this.#copier.topics.values()) {
      if (targets.get(topic.name)?.id !== topic.targetId)
        throw new TargetReplacedError(`${topic.name} was deleted in the target`);
      const isInSource = sources.get(topic.name)?.id === topic.sourceId;
      if (isInSource !== topic.isInSource) this.#copier.reassign();
      topic.isInSource = isInSource;
    }
    const selected = [...sources.values()].filter(({ name, isInternal }) => !isInternal && this.#isSelected(name));
    this.#adopter.forgetOpposites();
    const problems = await forEachTopic(selected, 'topic', (source) =>
      this.#syncTopic(source, targets.get(source.name)),
    );
    return [...problems, ...this.#notes(sources, selected, targets)];
  }

  #notes(
    sources: ReadonlyMap<string, TopicView>,
    selected: readonly TopicView[],
    targets: ReadonlyMap<string, TopicView>,
  ): Problem[] {
    const { selection, registries } = this.#options;
    const gone = this.#state
      .names('topic')
      .filter((name) => this.#isSelected(name) && !sources.has(name) && targets.has(name));
    const wider = selected.filter(
      ({ name, partitions }) => (targets.get(name)?.partitions.length ?? 0) > partitions.length,
    );
    const unmatched = selection.topics.filter((pattern) => {
      const matches = topicSelector({ ...selection, topics: [pattern] });
      return !selected.some(({ name }) => matches(name));
    });
    const lacksSchemas = sources.has(SCHEMAS_TOPIC) && registries === undefined && !this.#isSelected(SCHEMAS_TOPIC);
    const notes = [
      ...wider.map(
        ({ name }) => `${name} has more partitions in the target, so producers will place its keys differently there`,
      ),
      ...unmatched.map((pattern) => `no topic that the mirror may describe matches '${pattern}'`),
      ...(lacksSchemas
        ? ['the source has schemas, which are not mirrored; add --schema-registry and --to-schema-registry']
        : []),
    ];
    const lost = gone.map(
      (name): Problem => ({
        kind: 'lost',
        text: `the source no longer lists ${name}, so its copy may lack the last records; delete the copy, or exclude the topic`,
      }),
    );
    return [...lost, ...notes.map(note)];
  }

  async #syncTopic(source: TopicView, present: TopicView | undefined): Promise<void> {
    const { name } = source;
    const entry = this.#state.get('topic', name);
    if (entry !== undefined && entry.targetId === present?.id && entry.sourceId !== source.id)
      throw new KtsError(`it was deleted and recreated in the source; ${COPY_AGAIN}`);
    const known = this.#copier.topics.get(name);
    if (source.partitions.length <= (known?.partitions.length ?? 0)) return;
    const target = present ?? (await this.#create(source));
    // Partitions are added only to a topic that has been adopted, because they change where keys are placed.
    const count = known === undefined ? target.partitions.length : undefined;
    const places = source.partitions
      .slice(known?.partitions.length ?? 0, count)
      .map(({ partition }) => ({ topic: name, partition }));
    if (known !== undefined && target.partitions.length < source.partitions.length) await this.#grow(source);
    const [sourceStarts, targetEnds] = await Promise.all([
      findBounds(this.#options.source, places, 'start'),
      findBounds(this.#options.target, places, 'end'),
    ]);
    const added = await this.#adopter.adopt({
      source,
      target,
      isCreated: present === undefined,
      places,
      sourceStarts,
      targetEnds,
    });
    const topic = known ?? {
      name,
      sourceId: source.id,
      targetId: target.id,
      partitions: [],
      maxBatchBytes: 0,
      isInSource: true,
    };
    if (known === undefined) await this.#syncConfigsOf(topic, false);
    // The entry must be stored first, or a crash without transactions would leave records that nothing accounts for.
    if (this.#state.hasChanges) await this.#copier.saved();
    for (const copy of added) topic.partitions.push(copy);
    this.#copier.topics.set(name, topic);
    this.#copier.reassign();
    if (known === undefined) await this.#syncTopic(source, target);
  }

  async #create({ name, partitions }: TopicView): Promise<TopicView> {
    const { source, target, report } = this.#options;
    const { replicationFactor = Math.min(partitions[0]?.replicas.length || 1, target.metadata.brokers.length) } =
      this.#options;
    const configs = wantedConfigs(await describeTopicConfigs(source, name), false);
    const outcomes = await createTopics(target, [{ name, partitions: partitions.length, replicationFactor, configs }]);
    throwFirstError(outcomes.values(), ErrorCode.TOPIC_ALREADY_EXISTS);
    if (outcomes.get(name) === null) report(`created topic ${name} with ${counted(partitions.length, 'partition')}`);
    await waitForTopics(target, [name]);
    const created = target.metadata.topic(name);
    if (created === undefined || created.errorCode !== ErrorCode.NONE)
      throw new KtsError('the target does not list it yet');
    return created;
  }

  async #grow({ name, partitions }: TopicView): Promise<void> {
    const { target, report } = this.#options;
    throwFirstError((await createPartitions(target, [{ name, count: partitions.length }])).values());
    report(`${name} now has ${counted(partitions.length, 'partition')}`);
  }

  /** Also lets the partitions that wait try again. */
  syncConfigs(isCutover: boolean): Promise<Problem[]> {
    const topics = [...this.#copier.topics.values()].filter(({ isInSource }) => isInSource);
    return forEachTopic(topics, 'the configs of', (topic) => this.#syncConfigsOf(topic, isCutover));
  }

  async #syncConfigsOf(topic: TopicCopies, isCutover: boolean): Promise<void> {
    const { source, target, report } = this.#options;
    const { name } = topic;
    const [theirs, current] = await Promise.all([
      describeTopicConfigs(source, name),
      describeTopicConfigs(target, name),
    ]);
    const entry = this.#state.get('topic', name) as TopicEntry;
    const configs = wantedConfigs(theirs, isCutover);
    const isFirst = Object.keys(entry.configs).length === 0;
    const kept = isFirst ? keptConfigs(current, configs, this.#options.appends === true) : {};
    if (Object.keys(kept).length > 0)
      report(`warning: ${name} keeps its own ${Object.keys(kept).join(', ')} in the target, unlike the source`);
    const changed = await applyConfigs(target, name, current, { ...entry.configs, ...kept }, configs);
    if (changed.length > 0) report(`changed ${changed.join(', ')} of ${name}`);
    if (JSON.stringify(configs) !== JSON.stringify(entry.configs))
      this.#state.set('topic', [name], { ...entry, configs });
    const limit = changed.includes('max.message.bytes')
      ? configs['max.message.bytes']
      : valueIn(current, 'max.message.bytes');
    topic.maxBatchBytes = Number(limit ?? Number.POSITIVE_INFINITY);
    for (const copy of topic.partitions) if (copy.isHeld) this.#copier.retry(copy);
  }

  /** Stops the partitions into which another producer writes, because that may be a mirror in the opposite direction. */
  async checkWriters(): Promise<Problem[]> {
    const { target, appends } = this.#options;
    for (const { stored, unexplained } of this.#copier.partitions) {
      for (const { offset, count } of appends ? [] : [...unexplained]) {
        if ((await boundOf(target, stored, 'stable')) < offset + count) break;
        const record = await firstRecord(target, stored, offset, offset + count);
        unexplained.shift();
        if (record === undefined || stored.stop !== undefined) continue;
        stored.stop = { reason: 'foreign', offset: record.offset };
        stored.save();
        this.#copier.reassign();
      }
      if (appends) unexplained.length = 0;
    }
    return [];
  }

  /** Shrinks the mappings as the target deletes records. */
  async prune(): Promise<Problem[]> {
    const partitions = [...this.#copier.topics.values()].flatMap((topic) =>
      topic.partitions.map(({ stored }) => stored),
    );
    const starts = await findBounds(this.#options.target, partitions, 'start');
    for (const one of partitions) {
      const start = starts.get(one.key);
      if (typeof start === 'number') one.prune(start);
    }
    return [];
  }
}

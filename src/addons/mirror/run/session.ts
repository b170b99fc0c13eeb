/**
 * One attempt to run a mirror, from the fencing of earlier producers to the first failure of a transaction. A session
 * starts from the committed state, so nothing that a failed one had in memory matters.
 */

import { counted } from '../../../base/plural.ts';
import type { Producer } from '../../../client/producer/producer.ts';
import { waitAtMost } from '../../../client/wait-at-most.ts';
import { Deadline, pause, unlessLate } from '../../../runtime/scheduling/deadline.ts';
import { type InventoryRow, reasonsIn, sortedRows } from '../../inventory/rows.ts';
import { FlowRecords } from '../mirror-maker/flow-records.ts';
import { blocked, note, PROBLEM_KINDS, type Problem, type Problems, reasonOf } from '../problems.ts';
import { findBounds, offsetIn } from '../read-range.ts';
import { DEFAULT_INTERVALS, excluding, type MirrorOptions } from '../settings.ts';
import type { CutoverEntry, MirrorState, StatusEntry } from '../state/state.ts';
import { toStored } from '../state/stored-selection.ts';
import { rememberSource, syncAcls } from '../sync/acls.ts';
import { CompactionRepair } from '../sync/compaction.ts';
import { ContentsSync } from '../sync/contents.ts';
import { GroupSync } from '../sync/groups.ts';
import { SourceTopics } from '../sync/source-topics.ts';
import { StateOrder } from '../sync/state-order.ts';
import { TargetChangedError, TopicSync } from '../sync/topics.ts';
import { Copier, type Totals } from './copier.ts';

/** How often the mirror looks for a cutover request, and checks the source during a cutover. */
const TICK_MS = 250;
/** How often records that wait for their output are checked. */
const ORDER_MS = 25;
const SILENT_TARGET_MS = 15_000;
/** How long a stop waits for the step that is in progress. */
const LAST_STEP_MS = 2_000;
/** The inventory reads whole topics, so it is taken only in every so many refreshes. */
const INVENTORY_REFRESHES = 10;
/** The status is one record. */
export const MAX_STATUS_PROBLEMS = 100;

/** What a session needs from its mirror. */
export interface SessionHost {
  readonly options: MirrorOptions;
  readonly instance: string;
  readonly problems: Problems;
  readonly totals: Totals;
  readonly isStopping: boolean;
  onInventory(rows: readonly InventoryRow[]): void;
  /** Throws if another instance has taken over. Returns the cutover request that is in effect. */
  readControl(): Promise<CutoverEntry | undefined>;
}

export class Session {
  readonly copier: Copier;
  readonly flowRecords: FlowRecords | undefined;
  readonly isTransactional: boolean;
  readonly #host: SessionHost;
  readonly #state: MirrorState;
  readonly #topics: TopicSync;
  readonly #groups: GroupSync;
  readonly #contents: ContentsSync | undefined;
  readonly #compaction: CompactionRepair;
  readonly #orders: readonly StateOrder[];
  #request: CutoverEntry | undefined;
  #waitingFor = 'the mirror to reach the source';
  /** What the last check of the inventory for a cutover has found missing. */
  #checked: { readonly id: string; readonly missing: readonly string[] } | undefined;
  /** The source's offsets, and since when they have been like this. */
  #quiet: { readonly offsets: string; readonly sinceMs: number } | undefined;
  #isOver = false;
  /** Until when the last listing of the topics shows that the source responds. */
  #lagDue: Deadline | undefined;
  #statusDue: Deadline | undefined;

  constructor(host: SessionHost, producer: Producer, state: MirrorState) {
    const { options } = host;
    this.#host = host;
    this.#state = state;
    this.isTransactional = producer.settings.transactionalId !== undefined;
    this.copier = new Copier(options, producer, state, host.totals, () => host.isStopping);
    const sources = new SourceTopics(options, state, this.copier);
    this.#topics = new TopicSync(options, state, this.copier, sources, this.isTransactional);
    this.#groups = new GroupSync(options, state, this.copier, sources);
    this.#contents = options.flow ? undefined : new ContentsSync(options, this.copier);
    this.#compaction = new CompactionRepair(options, this.copier, sources);
    this.#orders = this.copier.queues.map((queue) => new StateOrder(options, this.copier, sources, queue));
    this.flowRecords = options.flow && new FlowRecords(options.target, options.flow, this.copier);
    rememberSource(state);
  }

  /** False once the target has missed several status writes. The requests themselves take much longer to fail. */
  get isConnected(): boolean {
    return this.#statusDue?.passed === false || this.copier.backlog.isHolding;
  }

  /** `onStarted` is called when this instance is on record as the owner. */
  async run(onStarted: () => void): Promise<'stopped' | 'cut-over'> {
    const copying = this.copier.run();
    const control = async (): Promise<'stopped' | 'cut-over'> => {
      await this.#writeStatus();
      onStarted();
      const syncing = this.#syncLoop();
      const ordering = this.#orders.map((order, at) => this.#orderLoop(order, `order ${at}`));
      const phase = await Promise.race([syncing, this.#statusLoop(), this.#repairLoop(), ...ordering]);
      this.#isOver = true;
      // The last commit has this status, so that no record is copied after a cutover has become visible.
      this.#state.set('status', [], this.#status(phase));
      this.copier.stop();
      await copying;
      await this.flowRecords?.writeLastPositions().catch((error: unknown) => {
        this.#host.options.report(`warning: cannot store the last positions for MirrorMaker: ${reasonOf(error)}`);
      });
      await waitAtMost(this.#host.options.target.runtime.timers, LAST_STEP_MS, Promise.allSettled([syncing]));
      return phase;
    };
    const controlling = control();
    try {
      await Promise.all([copying, controlling]);
      return await controlling;
    } finally {
      this.#isOver = true;
      this.copier.abort();
      this.flowRecords?.close();
    }
  }

  /** It is separate from the other steps, which wait for a source that is down. */
  async #statusLoop(): Promise<'stopped'> {
    const { target, intervals } = this.#host.options;
    let due = new Deadline(target.runtime, intervals.syncMs);
    let written = '';
    while (!this.#isOver && !this.#host.isStopping) {
      this.#request = await this.#host.readControl();
      const text = JSON.stringify({ ...this.#status('running'), atMs: 0, lag: 0 });
      if (!this.#isOver && (due.passed || text !== written)) {
        due = new Deadline(target.runtime, intervals.syncMs);
        written = text;
        await this.#writeStatus();
      }
      await pause(target.runtime, TICK_MS);
    }
    return 'stopped';
  }

  /** It is separate from the other steps, because it reads whole partitions. */
  async #repairLoop(): Promise<'stopped'> {
    const { target, intervals } = this.#host.options;
    while (!this.#isOver) {
      const problems = await this.#step('compaction', 'check for deleted keys', () => this.#compaction.run());
      await pause(target.runtime, problems.length > 0 ? intervals.syncMs : Math.min(TICK_MS, intervals.syncMs), {
        unref: true,
      });
    }
    return 'stopped';
  }

  /** It is separate from the other steps, because records wait for it. */
  async #orderLoop(order: StateOrder, name: string): Promise<'stopped'> {
    const { target, intervals } = this.#host.options;
    while (!this.#isOver) {
      const problems = await this.#step(name, 'find the output of transactions', () => order.advance());
      const pauseMs = problems.length > 0 ? intervals.syncMs : order.isIdle ? TICK_MS : ORDER_MS;
      await pause(target.runtime, Math.min(pauseMs, intervals.syncMs), { unref: true });
    }
    return 'stopped';
  }

  async #syncLoop(): Promise<'cut-over' | 'stopped'> {
    const { target, intervals } = this.#host.options;
    let sync = new Deadline(target.runtime, 0);
    let refresh = sync;
    let refreshes = 0;
    for (; !this.#isOver; await pause(target.runtime, Math.min(TICK_MS, intervals.syncMs))) {
      const request = this.#request;
      if (request === undefined) this.#quiet = undefined;
      if (!sync.passed && request === undefined) continue;
      await this.#sync();
      sync = new Deadline(target.runtime, intervals.syncMs);
      if (refresh.passed) {
        await this.#refresh(false);
        if (refreshes++ % INVENTORY_REFRESHES === 0 || this.#contents?.rows === undefined) await this.#takeInventory();
        refresh = new Deadline(target.runtime, intervals.refreshMs);
      }
      if (request === undefined) continue;
      const obstacle = await this.#cutOver(request).catch(
        (error: unknown) => `a problem to be resolved: ${reasonOf(error)}`,
      );
      if (obstacle === null) return 'cut-over';
      this.#waitingFor = obstacle;
    }
    return 'stopped';
  }

  async #step(name: string, what: string, work: () => Promise<Problem[]>): Promise<Problem[]> {
    if (this.#isOver) return [];
    const problems = await work().catch((error: unknown) => {
      if (error instanceof TargetChangedError) throw error;
      return [blocked(`cannot ${what}: ${reasonOf(error)}`)];
    });
    if (!this.#isOver) this.#host.problems.set(name, problems);
    return problems;
  }

  async #sync(): Promise<void> {
    await this.#step('topics', 'list the topics', () => this.#topics.syncTopics());
    this.#lagDue = new Deadline(this.#host.options.source.runtime, 2 * DEFAULT_INTERVALS.syncMs);
    await this.#step('writers', 'read the target', () => this.#topics.checkWriters());
    await this.#step('groups', 'mirror the groups', () => this.#groups.sync());
    const records = this.flowRecords;
    if (records === undefined) return;
    await this.#step('checkpoints', 'write the checkpoints', () => records.writeCheckpoints(this.#groups.checkpoints));
    await this.#step('positions', 'store the positions for MirrorMaker', () => records.writePositions());
  }

  async #refresh(isFinal: boolean): Promise<void> {
    const { options } = this.#host;
    const { schemas } = this.copier;
    if (schemas) await this.#step('schemas', 'mirror the schemas', () => schemas.sync(isFinal));
    if (options.hasAcls) await this.#step('acls', 'mirror the ACLs', () => syncAcls(options, this.#state, this.copier));
    await this.#step('configs', 'mirror the configs', () => this.#topics.syncConfigs(false));
    await this.#step('mapping', 'look up the offsets in the target', () => this.#topics.prune());
  }

  async #takeInventory(): Promise<void> {
    const contents = this.#contents;
    if (contents === undefined) return;
    await this.#step('inventory', 'take the inventory', () => contents.preview(this.#groups.selected));
    if (contents.rows && !this.#isOver) this.#host.onInventory(this.#inventory() ?? []);
  }

  #inventory(): InventoryRow[] | undefined {
    const rows = this.#contents?.rows;
    return rows && sortedRows([...this.#topics.rows, ...this.#groups.rows, ...rows]);
  }

  /** Returns what the cutover waits for, or null when everything has arrived. */
  async #cutOver(request: CutoverEntry): Promise<string | null> {
    const isNew = this.#checked?.id !== request.id || this.#checked.missing.length > 0;
    const first = (isNew ? await this.#findMissing(request) : null) ?? (await this.#findObstacle(request));
    if (first !== null) return first;
    // Every record is copied now, so these passes see the final mapping. The second check shows that this still holds.
    await this.#refresh(true);
    await this.#sync();
    const second = await this.#findObstacle(request);
    if (second !== null) return second;
    const { waitingFor } = this.#groups.barriers;
    if (waitingFor !== undefined) return `the last records of ${waitingFor} to be copied`;
    const missing = await this.#findMissing(request);
    if (missing !== null) return missing;
    if ((await this.#host.readControl())?.id !== request.id) return 'a new request';
    const problems = await this.#step('configs', 'mirror the configs', () => this.#topics.syncConfigs(true));
    if (this.#isOver) return 'the mirror to run again';
    const failure = problems.find(({ kind }) => kind === 'blocked')?.text ?? (await this.#applyContents(request));
    if (failure === undefined) return null;
    await this.#step('configs', 'mirror the configs', () => this.#topics.syncConfigs(false));
    return `a problem to be resolved: ${failure}`;
  }

  /** The requester sees the missing rows in the status, and withdraws, so the mirror keeps running. */
  async #findMissing({ id, without = [] }: CutoverEntry): Promise<string | null> {
    const rows = (await this.#contents?.findMissing(this.#groups.selected, without)) ?? [];
    this.#checked = { id, missing: reasonsIn(rows) };
    return rows.length === 0 ? null : `a problem to be resolved: ${this.#checked.missing[0]}`;
  }

  /** This is the last step of a cutover, because connectors may start to write. Returns why it has failed. */
  async #applyContents({ without = [] }: CutoverEntry): Promise<string | undefined> {
    try {
      this.#host.problems.set('inventory', (await this.#contents?.apply(this.#groups.selected, without)) ?? []);
      return undefined;
    } catch (error) {
      return reasonOf(error);
    }
  }

  async #findObstacle({ quietMs, without = [] }: CutoverEntry): Promise<string | null> {
    const { source } = this.#host.options;
    const problem = this.problems().find(({ kind }) => kind === 'blocked');
    if (problem !== undefined) return `a problem to be resolved: ${problem.text}`;
    const partitions = this.copier.partitions
      .map(({ stored }) => stored)
      .filter(({ topic }) => !this.copier.topics.get(topic)?.isHeartbeats);
    const ends = await findBounds(source, partitions, 'end');
    const stable = await findBounds(source, partitions, 'stable');
    const offsets = `${partitions.map((partition) => offsetIn(ends, partition))} ${this.#groups.fingerprint}`;
    const nowMs = source.runtime.clock.monotonicMs();
    if (this.#quiet?.offsets !== offsets) this.#quiet = { offsets, sinceMs: nowMs };
    const connectors = await this.#contents?.findObstacle(without);
    if (connectors !== undefined) {
      this.#quiet = undefined;
      return connectors;
    }
    const { active } = this.#groups;
    if (active.length > 0)
      return `the members of ${active.length > 1 ? `${counted(active.length, 'group')}, such as` : 'group'} ${active[0]}${active.length > 1 ? ',' : ''} to stop in the source`;
    if (nowMs - this.#quiet.sinceMs < quietMs) return 'producers and consumers to stop in the source';
    const open = partitions.find((partition) => offsetIn(stable, partition) < offsetIn(ends, partition));
    if (open !== undefined) return `an open transaction in ${open.key} to end`;
    const behind = partitions.find((partition) => partition.next !== offsetIn(ends, partition));
    if (behind !== undefined) return `the last records of ${behind.key} to be copied`;
    const compacted = partitions.find(({ hasGap }) => hasGap);
    return compacted === undefined ? null : `${compacted.key} to be checked for deleted keys`;
  }

  /** The most severe come first. */
  problems(): Problem[] {
    const { problems, totals } = this.#host;
    const copies = [...this.copier.topics.values()].flatMap(({ partitions }) => partitions);
    const own = copies.flatMap(({ stored, obstacle }) => [
      ...stored.problems,
      ...totals.failures.problemsOf(stored.key),
      ...(obstacle === undefined ? [] : [blocked(obstacle)]),
    ]);
    problems.set('partitions', own);
    return problems.all.sort((a, b) => PROBLEM_KINDS.indexOf(a.kind) - PROBLEM_KINDS.indexOf(b.kind));
  }

  #status(phase: StatusEntry['phase']): StatusEntry {
    const { instance, options } = this.#host;
    const problems = this.problems();
    const omitted = problems.splice(MAX_STATUS_PROBLEMS);
    if (omitted.length > 0)
      problems.push(
        note(
          `${counted(omitted.length, 'more problem')} ${omitted.length === 1 ? 'is' : 'are'} in the mirror's output`,
        ),
      );
    const lag = this.copier.partitions.reduce((sum, copy) => sum + (this.copier.lagOf(copy) ?? Number.NaN), 0);
    // The high watermarks stay as they are when the source goes down, but the passes stop.
    const isMeasured =
      this.#lagDue?.passed === false && !Number.isNaN(lag) && problems.every(({ kind }) => kind !== 'blocked');
    return {
      ...{ lag: isMeasured ? lag : undefined, sourceClusterId: options.source.metadata.clusterId ?? undefined },
      selection: toStored(
        excluding(
          options.selection,
          this.copier.connectTopics.map(({ name }) => name),
        ),
      ),
      inventory: this.#inventory(),
      ...{ instance, phase, problems, atMs: options.target.runtime.clock.nowMs() },
      ...{ isTransactional: this.isTransactional, appends: options.appends === true, groups: this.#groups.inStep },
      cutover: this.#request && {
        id: this.#request.id,
        waitingFor: this.#waitingFor,
        missing: this.#checked?.id === this.#request.id ? this.#checked.missing : [],
      },
    };
  }

  /** The status is renewed while a backlog delays its commit, or the mirror would seem silent during the next backlog. */
  async #writeStatus(): Promise<void> {
    const { runtime } = this.#host.options.target;
    const renew = () => this.#state.set('status', [], this.#status('running'));
    renew();
    const saving = this.copier.saved().then(() => true);
    while (!(await unlessLate(runtime, TICK_MS, saving, false)))
      if (this.copier.backlog.isHolding && !this.#isOver) renew();
    this.#statusDue = new Deadline(runtime, SILENT_TARGET_MS);
  }
}

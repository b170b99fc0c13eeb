/**
 * Follows the groups that write a worker's input, and gives each assigned partition marks with their progress.
 *
 * A check reads the groups' offsets, then the ends of the worker's input, and then the ends of the groups' input. All output
 * that the offsets cover is therefore before a mark, and a group that appears idle has written nothing else before it.
 */
import { asError } from '../../base/as-error.ts';
import { KtsError } from '../../base/kts-error.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { hashOf } from '../consumer/new-partitions.ts';
import { OffsetSpec, partitionKey, requireOffsets } from '../offsets.ts';
import type { PartitionWork } from './partition-work.ts';
import { NO_TIME } from './progress-note.ts';
import {
  REQUEST_MS,
  type UpstreamClock,
  UpstreamGroup,
  type UpstreamInput,
  type UpstreamProgress,
} from './upstream-group.ts';
import { Watermark } from './watermark.ts';

const CHECK_MS = 500;
/** An obstacle is logged, and a limit appears in the health, after this time. */
const REPORT_MS = 15_000;

export interface UpstreamOptions {
  readonly cluster: ClusterClient;
  readonly groupId: string;
  readonly upstreamGroups: readonly string[];
  readonly idleMs: number;
  readonly clock: UpstreamClock;
  readonly assigned: () => readonly PartitionWork[];
  readonly onFatal: (error: Error) => void;
}

export class Upstream {
  /** The hashes of the groups that this worker waits for, directly or through others. */
  ancestors: readonly string[];
  /** Says what keeps the time behind the clock. */
  heldBack: string | undefined;
  readonly #options: UpstreamOptions;
  readonly #groups: readonly UpstreamGroup[];
  /** When each current obstacle was first seen. */
  #obstacles = new Map<string, number>();
  #hasWarned = false;
  #checking: Promise<boolean> | undefined;
  #nextCheckMs = 0;

  constructor(options: UpstreamOptions) {
    const { cluster, upstreamGroups, clock, idleMs } = options;
    this.#options = options;
    this.#groups = upstreamGroups.map((id) => new UpstreamGroup(id, cluster, clock, idleMs));
    this.ancestors = upstreamGroups.map(hashOf);
  }

  /** Called at the interval of commits. */
  tick(): void {
    if (this.#options.cluster.runtime.clock.monotonicMs() >= this.#nextCheckMs) void this.#checkOnce();
  }

  /** Checks the groups now, and returns whether they have processed all of their records. */
  async isCaughtUp(): Promise<boolean> {
    await this.#checking;
    return (await this.#checkOnce()) && !this.#groups.some(({ isBehind }) => isBehind);
  }

  /** Returns false after a failure, which leaves the time where it is. */
  #checkOnce(): Promise<boolean> {
    this.#checking ??= this.#check()
      .then(() => true, this.#failed)
      .finally(() => {
        this.#checking = undefined;
        this.#nextCheckMs = this.#options.cluster.runtime.clock.monotonicMs() + CHECK_MS;
      });
    return this.#checking;
  }

  async #check(): Promise<void> {
    const { cluster, assigned } = this.#options;
    const targets = assigned().map((work) => {
      work.watermark ??= new Watermark();
      return { work, watermark: work.watermark, highestMs: work.watermark.highestMs };
    });
    if (targets.length === 0) return;
    const inputs = await Promise.all(this.#groups.map((group) => group.inputs()));
    const queries = targets.map(({ work: { topic, partition } }) => ({
      topic,
      partition,
      timestamp: OffsetSpec.latest,
    }));
    const ends = await requireOffsets(cluster, queries, { deadline: cluster.deadline(REQUEST_MS) });
    const ofGroups = await Promise.all(this.#groups.map((group, index) => group.progressOf(inputs[index] ?? [])));
    const all = [...this.#findCycle(inputs.flat()), ...ofGroups.flat()];
    const slowest = all.reduce((a, b) => (b.limitMs < a.limitMs ? b : a));
    this.#report(slowest, all);
    for (const { work, watermark, highestMs } of targets) {
      const end = ends.get(partitionKey(work.topic, work.partition));
      if (end === undefined || work.watermark !== watermark) continue;
      work.addMark({ offset: end.offset, limitMs: slowest.limitMs, highestMs });
    }
  }

  /** Groups that wait for each other would never advance. */
  #findCycle(inputs: readonly UpstreamInput[]): UpstreamProgress[] {
    const { groupId, upstreamGroups } = this.#options;
    const ancestors = new Set([...upstreamGroups.map(hashOf), ...inputs.flatMap(({ note }) => note?.ancestors ?? [])]);
    const isCycle = ancestors.delete(hashOf(groupId));
    this.ancestors = [...ancestors].sort();
    const reason = `group ${groupId} waits for itself through ${upstreamGroups.join(', ')}; remove one link from upstreamGroups`;
    return isCycle ? [{ limitMs: NO_TIME, reason, obstacle: reason }] : [];
  }

  readonly #failed = (error: unknown): false => {
    const { upstreamGroups, onFatal } = this.#options;
    const groups = upstreamGroups.join(', ');
    if (error instanceof KafkaError && error.code === ErrorCode.GROUP_AUTHORIZATION_FAILED) {
      onFatal(new KtsError(`upstreamGroups needs the Describe permission on group ${groups}; grant it to this worker`));
    }
    const reason = `cannot read the progress of group ${groups}: ${asError(error).message}`;
    const failure = { limitMs: NO_TIME, reason, obstacle: reason };
    this.#report(failure, [failure]);
    return false;
  };

  #report({ limitMs, reason }: UpstreamProgress, all: readonly UpstreamProgress[]): void {
    const { cluster, clock } = this.#options;
    const nowMs = cluster.runtime.clock.monotonicMs();
    const obstacles = all.flatMap(({ obstacle }) => obstacle ?? []);
    this.#obstacles = new Map(obstacles.map((text) => [text, this.#obstacles.get(text) ?? nowMs]));
    const [lasting] = this.#obstacles.entries().find(([, sinceMs]) => nowMs - sinceMs >= REPORT_MS) ?? [];
    this.heldBack = lasting ?? (limitMs < clock.nowMs() - REPORT_MS ? reason : undefined);
    if (lasting !== undefined && !this.#hasWarned) cluster.reporter.warn(`windows and timers are waiting: ${lasting}`);
    this.#hasWarned = lasting !== undefined;
  }
}

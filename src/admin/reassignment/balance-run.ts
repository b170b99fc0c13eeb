/**
 * Executes a balance plan in batches, and follows it to its end: the planned leaders are elected, and the throttles are
 * removed whether the plan completes, fails or is cancelled.
 */
import type { TopicPartition } from '../../client/offsets.ts';
import { checkFields } from '../../client/options/check-options.ts';
import { callable, custom, type OptionTable, whole } from '../../client/options/option.ts';
import { isUnreachable } from '../../client/unreachable-error.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { pause } from '../../runtime/scheduling/deadline.ts';
import type { AdminClient } from '../admin-client.ts';
import { runLeaderElection } from '../topics/elections.ts';
import { partitionText } from '../topics/partition-list.ts';
import { type BalanceMove, type BalancePlan, balanceRejection, copyCount, rejectOngoing } from './balance-plan.ts';
import { cancelReassignment } from './cancel.ts';
import { findTopics, liveBrokers, ongoingReassignments } from './cluster-state.ts';
import type { ReassignmentPlan } from './plan.ts';
import { reassignmentProgress } from './progress.ts';
import { reassignPartitions } from './reassign.ts';
import { clearThrottles } from './throttles.ts';

export const DEFAULT_BALANCE_THROTTLE = 50 * 2 ** 20;
/** Keeps a request within the controller's record limit, and a topic's throttled replicas within a config's length. */
const BATCH_PARTITIONS = 500;
const POLL_MS = 500;
/** How long brokers may take to learn of a reassignment's end, and a new leader to join the ISR. */
const SETTLE_MS = 5_000;

/** The options of `executeBalance`. */
export interface BalanceRunOptions {
  /** The replication limit of each broker in bytes per second, or 0 for none. Default: 50 MiB/s. */
  readonly throttle?: number | undefined;
  /** Cancels the moves in progress. Partitions that have finished moving stay where they are. */
  readonly signal?: AbortSignal | undefined;
  /** Called with the number of finished partitions, first when the cluster has accepted the first moves. */
  readonly onProgress?: ((finished: number) => void) | undefined;
}

/** The result of `executeBalance`. */
export interface BalanceResult {
  /** `cancelled` also covers a reassignment that another client has cancelled or replaced. */
  readonly outcome: 'balanced' | 'cancelled';
  /** The number of partitions that have their planned replicas. */
  readonly finished: number;
  /** The finished partitions, as `topic-partition`, whose planned leader could not be elected. */
  readonly notElected: readonly string[];
  /** The brokers that keep their throttle, because they are offline or another reassignment may depend on it. */
  readonly stillThrottled: readonly number[];
}

const OPTIONS: OptionTable<BalanceRunOptions> = {
  throttle: whole(0),
  signal: custom('an AbortSignal', (value) => value instanceof AbortSignal),
  onProgress: callable('(finished) => console.log(finished)'),
};

function toReassignment(moves: readonly BalanceMove[]): ReassignmentPlan {
  return { partitions: moves.map(({ topic, partition, after }) => ({ topic, partition, replicas: after })), moves: [] };
}

/** Rejects moves that were planned for another placement. Returns those whose topic still exists. */
async function currentMoves(client: AdminClient, moves: readonly BalanceMove[]): Promise<BalanceMove[]> {
  const { topics } = await findTopics(
    client,
    moves.map(({ topic }) => topic),
  );
  const replicas = new Map(
    [...topics.values()].flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partition, replicas }) => [partitionText({ topic, partition }), String(replicas)] as const),
    ),
  );
  const existing = moves.filter(({ topic }) => topics.has(topic));
  const stale = existing.find((move) => replicas.get(partitionText(move)) !== String(move.before));
  if (stale === undefined) return existing;
  throw balanceRejection(`the replicas of ${partitionText(stale)} have changed since the plan was made`, 'plan again');
}

class BalanceRun {
  readonly #client: AdminClient;
  readonly #options: BalanceRunOptions;
  readonly #throttled: BalanceMove[] = [];
  readonly notElected: string[] = [];
  finished = 0;

  constructor(client: AdminClient, options: BalanceRunOptions) {
    this.#client = client;
    this.#options = options;
  }

  /** Returns whether every move of the batch has finished. */
  async runBatch(batch: readonly BalanceMove[]): Promise<boolean> {
    const moves = await currentMoves(this.#client, batch);
    if (this.#options.signal?.aborted) return false;
    await this.#start(moves.filter(({ before, after }) => String(before) !== String(after)));
    this.#options.onProgress?.(this.finished);
    const { complete, isCancelled } = await this.#follow(toReassignment(moves));
    this.finished += complete.length;
    await this.#elect(complete);
    return !isCancelled;
  }

  async #start(moves: readonly BalanceMove[]): Promise<void> {
    if (moves.length === 0) return;
    const { throttle = DEFAULT_BALANCE_THROTTLE } = this.#options;
    const isThrottled = throttle > 0 && copyCount(moves) > 0;
    if (isThrottled) this.#throttled.push(...moves);
    const plan = toReassignment(moves);
    const options = { additional: true, ...(isThrottled && { throttle }) };
    const result = await reassignPartitions(this.#client, plan, options);
    if (result.outcome === 'started') return;
    if (result.outcome !== 'refused') throw balanceRejection(`the plan cannot start: ${result.outcome}`, 'plan again');
    // The controller has accepted the other partitions.
    await cancelReassignment(this.#client, plan);
    throw result.partitions[0]?.error;
  }

  async #follow(plan: ReassignmentPlan) {
    const { cluster } = this.#client;
    const { signal, onProgress } = this.#options;
    let settled = cluster.deadline(SETTLE_MS);
    for (;;) {
      const isAborted = signal?.aborted === true;
      if (isAborted) await this.#cancel(plan);
      const progress = await reassignmentProgress(this.#client, plan).catch((error: unknown) => {
        // The moves continue while the controller fails over.
        if (!isUnreachable(error) || isAborted || cluster.isClosed) throw error;
      });
      // A deleted topic has no replicas.
      const partitions = progress?.partitions.filter(({ replicas }) => replicas.length > 0);
      const complete = partitions?.filter(({ state }) => state === 'complete') ?? [];
      if (partitions !== undefined) onProgress?.(this.finished + complete.length);
      if (complete.length === partitions?.length) return { complete, isCancelled: false };
      if (partitions?.some(({ state }) => state === 'in progress') ?? true) settled = cluster.deadline(SETTLE_MS);
      if (isAborted || settled.passed) return { complete, isCancelled: true };
      await pause(cluster.runtime, POLL_MS);
    }
  }

  async #cancel(plan: ReassignmentPlan): Promise<void> {
    const result = await cancelReassignment(this.#client, plan);
    if (result.outcome !== 'refused') return;
    const failed = result.partitions.find(({ error }) => error.code !== ErrorCode.NO_REASSIGNMENT_IN_PROGRESS);
    if (failed !== undefined) throw failed.error;
  }

  async #elect(moved: readonly TopicPartition[]): Promise<void> {
    const { cluster } = this.#client;
    const deadline = cluster.deadline(SETTLE_MS);
    let partitions = moved.map(({ topic, partition }) => ({ topic, partition }));
    while (partitions.length > 0) {
      const { failed } = await runLeaderElection(this.#client, { kind: 'preferred', partitions });
      partitions = failed.map(({ topic, partition }) => ({ topic, partition }));
      if (partitions.length === 0 || deadline.passed) break;
      await pause(cluster.runtime, POLL_MS);
    }
    this.notElected.push(...partitions.map(partitionText));
  }

  /** Returns the brokers that keep their throttle. */
  async removeThrottles(): Promise<readonly number[]> {
    if (this.#throttled.length === 0) return [];
    if ((await ongoingReassignments(this.#client)).length === 0) {
      return clearThrottles(this.#client, toReassignment(this.#throttled));
    }
    return [...new Set(this.#throttled.flatMap(({ before, after }) => [...before, ...after]))].sort((a, b) => a - b);
  }
}

export async function executeBalance(
  client: AdminClient,
  { moves }: Pick<BalancePlan, 'moves'>,
  options: BalanceRunOptions = {},
): Promise<BalanceResult> {
  checkFields('executeBalance()', OPTIONS, options);
  await rejectOngoing(client);
  const online = new Set((await liveBrokers(client)).map(({ id }) => id));
  const offline = (await currentMoves(client, moves)).flatMap(({ after }) => after).find((id) => !online.has(id));
  if (offline !== undefined) throw balanceRejection(`broker ${offline} is offline`, 'start it, or plan again');
  const run = new BalanceRun(client, options);
  let isComplete = true;
  try {
    for (let start = 0; isComplete && start < moves.length; start += BATCH_PARTITIONS) {
      isComplete = await run.runBatch(moves.slice(start, start + BATCH_PARTITIONS));
    }
  } catch (error) {
    // The first error explains the failure, and probably also why the throttles cannot be removed.
    await run.removeThrottles().catch(() => {});
    throw error;
  }
  const { finished, notElected } = run;
  const stillThrottled = await run.removeThrottles();
  return { outcome: isComplete ? 'balanced' : 'cancelled', finished, notElected, stillThrottled };
}

/**
 * The follower's side of replication: fetches from the leader, truncates records that the leader does not have, and
 * appends new ones.
 *
 * Invariants: nothing below the high watermark is ever truncated; batches are appended unchanged after their checksums
 * and epochs are verified. A controller sends its next fetch only when its whole log is durable, because the leader
 * treats the fetch offset as proof of that. This includes observers, which may become voters between two fetches. On a
 * full disk, a controller fetches without a replica id so that its offset proves nothing; it must keep fetching because
 * the deletions that free space arrive through the log.
 */
import { assert } from '../../base/assert.ts';
import { causeText } from '../../base/logger.ts';
import { ZERO_UUID } from '../../base/uuid.ts';
import {
  baseOffsetAt,
  batchIntegrity,
  isControlAt,
  nextOffsetAt,
  partitionLeaderEpochAt,
} from '../../protocol/batch/batch.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { CommittedDelivery } from '../log/committed-delivery.ts';
import type { LogSync } from '../log/log-sync.ts';
import type { LogWriter } from '../log/log-writer.ts';
import type { OffsetAndEpoch } from '../log/raft-log.ts';
import type { Fetched, FetchRequest, NodeAddress, RaftResponse, ReplicaKey } from '../messages.ts';
import type { SnapshotId } from '../raft-client.ts';
import type { RaftActions, RaftState } from '../raft-state.ts';
import { checkUncommitted } from './committed-loss.ts';
import { downloadSnapshot } from './snapshot-download.ts';

/** How long the leader may park a fetch when there are no new records. Kafka uses the same value. */
const MAX_WAIT_MS = 500;
const DEFAULT_MAX_BYTES = 1 << 20;
/** The delay after a rejected fetch. It equals the maximum backoff for reconnecting to an unreachable node. */
const REJECTED_BACKOFF_MS = 200;

/** Leaders ignore the offset of a fetch without a replica id. */
const READER: ReplicaKey = { id: -1, directoryId: ZERO_UUID };

/** The parts of the node that a follower uses. */
export interface FollowerParts {
  readonly writer: LogWriter;
  readonly sync: LogSync;
  readonly delivery: CommittedDelivery;
}

interface InFlightFetch {
  readonly from: number;
  readonly generation: number;
}

/** Explains an error with which a controller rejects this node permanently. Returns undefined for any other code. */
export function rejectionReason(errorCode: number, clusterId: string): string | undefined {
  if (errorCode === ErrorCode.INCONSISTENT_CLUSTER_ID) {
    return `belongs to a different cluster; this node was formatted with cluster id ${clusterId}. Correct the controllers' addresses, or format an empty directory with the id that 'kts cluster cluster-id' prints for that cluster`;
  }
  if (errorCode !== ErrorCode.CLUSTER_AUTHORIZATION_FAILED) return undefined;
  return 'denies access to this node: add the principal that nodes authenticate as to its super.users (User:ANONYMOUS without authentication)';
}

export class LogFollower {
  readonly #state: RaftState;
  readonly #parts: FollowerParts;
  readonly #actions: Pick<RaftActions, 'take'>;
  #hasLoggedRejection = false;

  constructor(state: RaftState, parts: FollowerParts, actions: Pick<RaftActions, 'take'>) {
    this.#state = state;
    this.#parts = parts;
    this.#actions = actions;
  }

  /** Sends the next fetch if it is due. */
  fetchIfDue(): void {
    const state = this.#state;
    if (state.isClosed) return;
    const flight = state.quorum.takeFetch(state.nowMs());
    if (flight !== null) void this.#fetch(flight);
  }

  async #fetch(flight: InFlightFetch): Promise<void> {
    const state = this.#state;
    const { quorum } = state;
    if (quorum.canVote && !this.#parts.sync.isDurable && !state.log.waitsForSpace()) {
      await this.#whenDurableOrStalled();
      if (state.isClosed || !quorum.isCurrentFetch(flight.generation)) return;
      // Time spent waiting for the local disk must not count towards the fetch timeout.
      if (quorum.hasFetched) quorum.leaderResponded(state.nowMs());
    }
    const address =
      flight.from < 0 ? state.addresses.anyNode() : (state.addresses.leader(flight.from) ?? state.addresses.anyNode());
    if (address === null) {
      this.#end(flight, false);
      return;
    }
    const request = this.#request();
    let response: RaftResponse;
    try {
      response = await state.send(address, request);
    } catch (error) {
      state.options.logger.debug(`No response to a fetch from ${address.host}:${address.port}: ${causeText(error)}`);
      state.addresses.forget(address);
      this.#end(flight, false);
      return;
    }
    await this.#handleResponse(flight, request, response, address);
  }

  /** A node whose disk hangs must still learn who leads its partitions, or it would send clients to itself. */
  async #whenDurableOrStalled(): Promise<void> {
    const { sync } = this.#parts;
    const leftMs = sync.stallTimeoutMs - sync.waitedMs();
    if (leftMs <= 0) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = this.#state.options.timers.after(leftMs, resolve, { unref: true });
    await Promise.race([sync.whenDurable(), promise]);
    timer.cancel();
  }

  /** A voter's fetch promises that its log is durable. While it is not, the voter fetches anonymously. */
  #request(): FetchRequest {
    const { log, quorum, options } = this.#state;
    return {
      kind: 'fetch',
      clusterId: options.clusterId,
      replica: quorum.canVote && (log.waitsForSpace() || !this.#parts.sync.isDurable) ? READER : quorum.local,
      epoch: quorum.epoch,
      offset: log.endOffset(),
      lastEpoch: log.lastEpoch(),
      highWatermark: quorum.highWatermark,
      maxBytes: options.fetchMaxBytes ?? DEFAULT_MAX_BYTES,
      maxWaitMs: MAX_WAIT_MS,
    };
  }

  #end(flight: InFlightFetch, ok: boolean): void {
    const state = this.#state;
    if (state.isClosed) return;
    state.guard(() => {
      const quorum = state.quorum;
      quorum.fetchEnded(flight.generation, ok, state.nowMs());
      this.#actions.take(quorum.tick(state.nowMs()));
    });
  }

  /**
   * Logs once why a controller rejects this node, which would otherwise just appear to find no leader. Returns false
   * for transient errors.
   */
  #isPermanentRejection(errorCode: number, { host, port }: NodeAddress): boolean {
    const { logger, clusterId } = this.#state.options;
    const why = rejectionReason(errorCode, clusterId);
    if (why === undefined) return false;
    if (!this.#hasLoggedRejection) logger.error(`The controller at ${host}:${port} ${why}`);
    this.#hasLoggedRejection = true;
    return true;
  }

  async #handleResponse(
    flight: InFlightFetch,
    request: FetchRequest,
    response: RaftResponse,
    from: NodeAddress,
  ): Promise<void> {
    const state = this.#state;
    const { quorum } = state;
    if (state.isClosed) return;
    state.addresses.learn(response.nodes, from);
    state.guard(() => this.#actions.take(quorum.discovered(response.leaderId, response.epoch, state.nowMs())));
    if (state.isClosed || !quorum.isCurrentFetch(flight.generation)) return;
    if (response.errorCode !== ErrorCode.NONE && this.#isPermanentRejection(response.errorCode, from)) {
      state.options.timers.after(REJECTED_BACKOFF_MS, () => this.#end(flight, false), { unref: true });
      return;
    }
    const { fetched } = response;
    const isGood = response.errorCode === ErrorCode.NONE && response.epoch === request.epoch && fetched !== undefined;
    if (!isGood || quorum.role !== 'follower') {
      this.#end(flight, false);
      return;
    }
    quorum.leaderResponded(state.nowMs());
    state.options.onLeaderCommitted?.(fetched.highWatermark);
    let ok = true;
    if (fetched.snapshotId !== null) ok = await this.#download(flight, fetched.snapshotId, from);
    else
      state.guard(() => {
        ok = this.#write(fetched);
      });
    this.#end(flight, ok);
  }

  /** Returns false if the next fetch should back off. */
  #write(fetched: Fetched): boolean {
    const state = this.#state;
    if (fetched.diverging !== null) {
      // A truncation waits for the disk on the event loop.
      if (this.#parts.sync.isStalled) return false;
      this.#truncate(fetched.diverging);
      // The remaining log may still diverge from the leader's. The next response will show whether it does.
      return true;
    }
    const ok = fetched.records.length === 0 || this.#append(fetched.records);
    if (state.quorum.leaderCommitted(fetched.highWatermark)) this.#parts.delivery.deliver();
    return ok;
  }

  /**
   * Truncates the log to the last point where it may agree with the leader's. The next fetch may reveal an earlier
   * divergence.
   */
  #truncate(diverging: OffsetAndEpoch): void {
    const { log, quorum, options } = this.#state;
    const own = log.endOffsetForEpoch(diverging.epoch);
    const offset = own.epoch === diverging.epoch ? Math.min(own.offset, diverging.offset) : own.offset;
    if (quorum.canVote) checkUncommitted(log, offset, options.directory);
    assert(
      offset >= quorum.highWatermark,
      `the leader of epoch ${quorum.epoch} asks to truncate committed metadata: to ${offset}, below the high watermark ${quorum.highWatermark}`,
    );
    options.logger.info(
      `Truncating the metadata log to ${offset}: the leader's log ends at ${diverging.offset} in epoch ${diverging.epoch}`,
    );
    this.#parts.writer.truncateTo(offset);
  }

  /**
   * Appends the complete batches of a response; a partial batch is fetched again. Returns false if nothing was appended
   * or a batch was invalid.
   */
  #append(records: Uint8Array): boolean {
    const { end, controls, isCorrupt } = this.#accepted(records);
    if (end > 0) this.#parts.writer.appendFetched(records.subarray(0, end), controls);
    return end > 0 && !isCorrupt;
  }

  /**
   * Finds the complete batches before the first one that is corrupt or has a later epoch than the leader that was
   * asked. A deposed leader may truncate and overwrite the part of the file that it is still sending.
   */
  #accepted(records: Uint8Array): { end: number; controls: number[]; isCorrupt: boolean } {
    const { log, quorum, options } = this.#state;
    let end = 0;
    let offset = log.endOffset();
    let epoch = log.lastEpoch();
    const controls: number[] = [];
    while (end < records.length) {
      const size = batchIntegrity(records, end, records.length);
      if (size === 0) break;
      const batchEpoch = size < 0 ? -1 : partitionLeaderEpochAt(records, end);
      if (baseOffsetAt(records, end) !== offset || batchEpoch < epoch || batchEpoch > quorum.epoch) {
        options.logger.warn(`The leader of epoch ${quorum.epoch} has sent invalid metadata at offset ${offset}`);
        return { end, controls, isCorrupt: true };
      }
      if (isControlAt(records, end)) controls.push(end);
      epoch = batchEpoch;
      offset = nextOffsetAt(records, end);
      end += size;
    }
    return { end, controls, isCorrupt: false };
  }

  async #download(flight: InFlightFetch, id: SnapshotId, from: NodeAddress): Promise<boolean> {
    const state = this.#state;
    const { quorum } = state;
    try {
      const isComplete = await downloadSnapshot({
        id,
        from,
        state,
        actions: this.#actions,
        isWanted: () => !state.isClosed && quorum.isCurrentFetch(flight.generation),
      });
      if (!isComplete) return false;
    } catch (error) {
      state.options.logger.warn(`The snapshot ${id.endOffset}-${id.epoch} could not be fetched: ${causeText(error)}`);
      return false;
    }
    state.guard(() => {
      this.#parts.writer.restartAt(id);
      if (quorum.leaderCommitted(id.endOffset)) this.#parts.delivery.deliver();
    });
    return !state.isClosed;
  }
}

/**
 * Performs every change to the metadata log, which keeps the append queue, the fsync state and the voter history
 * consistent with it. The caller ensures that only a leader appends its own records and only a follower appends fetched
 * ones.
 */
import { assert } from '../../base/assert.ts';
import { baseOffsetAt, partitionLeaderEpochAt } from '../../protocol/batch/batch.ts';
import type { SnapshotId } from '../raft-client.ts';
import type { RaftActions, RaftState } from '../raft-state.ts';
import type { FetchServer } from '../replication/fetch-server.ts';
import { AppendQueue } from './append-queue.ts';
import { type ControlContent, controlBatch, readControlBatch } from './control-records.ts';
import type { LogSync } from './log-sync.ts';

export interface LogWriterParts {
  readonly sync: LogSync;
  readonly fetchServer: FetchServer;
}

export class LogWriter {
  /** The records that this leader has accepted and not yet appended. */
  readonly queue: AppendQueue;
  readonly #state: RaftState;
  readonly #parts: LogWriterParts;
  readonly #actions: Pick<RaftActions, 'votersChanged'>;

  constructor(state: RaftState, parts: LogWriterParts, actions: Pick<RaftActions, 'votersChanged'>) {
    const { timers, clock } = state.options;
    this.#state = state;
    this.#parts = parts;
    this.#actions = actions;
    this.queue = new AppendQueue(timers, clock, (batch) => this.#append(batch));
  }

  /**
   * Appends a control batch as the leader and returns the offset of its last record. Its content takes effect
   * immediately.
   */
  appendControl(records: Parameters<typeof controlBatch>[0], control: ControlContent): number {
    const { log, history, quorum, options } = this.#state;
    const { epoch } = quorum;
    this.queue.drain();
    const baseOffset = log.endOffset();
    if (history.take(baseOffset, control)) this.#actions.votersChanged();
    this.#append(controlBatch(records, { baseOffset, epoch, nowMs: options.clock.nowMs() }));
    this.queue.beginEpoch(epoch, log.endOffset());
    return baseOffset + records.length - 1;
  }

  /**
   * Appends complete batches from the leader; `controls` holds the positions of the control batches. A node that cannot
   * vote need not wait until they are durable.
   */
  appendFetched(bytes: Uint8Array, controls: readonly number[]): void {
    const { log, history, metrics } = this.#state;
    const from = log.endOffset();
    assert(baseOffsetAt(bytes, 0) === from, 'fetched metadata follows the end of the log');
    log.append(bytes);
    metrics.recordsFetched += log.endOffset() - from;
    this.queue.startAt(log.endOffset());
    this.#parts.sync.begin();
    const taken = controls.map((at) => history.take(baseOffsetAt(bytes, at), readControlBatch(bytes, at)));
    if (taken.includes(true)) this.#actions.votersChanged();
  }

  truncateTo(offset: number): void {
    const { log, history } = this.#state;
    log.truncateTo(offset);
    this.#parts.sync.truncated(offset);
    this.queue.startAt(log.endOffset());
    if (history.truncateTo(offset)) this.#actions.votersChanged();
  }

  /** Restarts the log at the end of a snapshot downloaded from the leader. */
  restartAt(id: SnapshotId): void {
    const { log, snapshots, history, options, quorum } = this.#state;
    assert(id.endOffset >= quorum.highWatermark, 'the snapshot of a leader contains all committed records');
    options.logger.info(`The metadata log continues at the end of snapshot ${id.endOffset}-${id.epoch} of the leader`);
    const { control } = snapshots.read(id);
    log.truncateFully(id);
    this.#parts.sync.truncated(id.endOffset);
    this.queue.startAt(log.endOffset());
    for (const older of snapshots.ids) if (older.endOffset < id.endOffset) snapshots.delete(older);
    history.restart({
      kraftVersion: control.kraftVersion ?? 0,
      voters: control.voters ?? options.staticVoters ?? [],
    });
    this.#actions.votersChanged();
  }

  #append(batch: Uint8Array): void {
    const { log, metrics, quorum } = this.#state;
    this.#state.guard(() => {
      const from = log.endOffset();
      assert(baseOffsetAt(batch, 0) === from, 'a leader appends at the end of its log');
      assert(partitionLeaderEpochAt(batch, 0) === quorum.epoch, 'a leader appends in its own epoch');
      log.append(batch);
      metrics.recordsAppended += log.endOffset() - from;
      this.#parts.sync.begin();
      this.#parts.fetchServer.wake();
    });
  }
}

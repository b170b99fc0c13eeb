/**
 * The snapshots that are requested while a task streams. A signal takes effect only in `step`, so that one batch has its
 * effect together with the position of its channel.
 */
import { excerpt } from '../../../../../base/excerpt.ts';
import { KtsError } from '../../../../../base/kts-error.ts';
import { printable } from '../../../../../base/printable.ts';
import type { SourcePosition } from '../../../data/record.ts';
import type { Catalog, Relation } from '../catalog.ts';
import { tableId } from '../config/settings.ts';
import type { Event } from '../events/event-builder.ts';
import type { Message, RowMessage } from '../replication/pgoutput.ts';
import type { Session } from '../session.ts';
import { followChannels } from './channels.ts';
import { JobQueue } from './job-queue.ts';
import { dataOf, jobsToStop, planJobs, type RawSignal, SNAPSHOT_SIGNALS, textField } from './signals.ts';
import { readState, type SnapshotState, stateFields } from './state.ts';

/** Debezium's watermarks, which may still be in the slot. */
const WATERMARK = /^snapshot-window-/;
const MAX_LOG_LENGTH = 1000;
const MAX_TRANSACTION_SIGNALS = 10_000;
/** The jobs are part of the offset, which must fit into one record. */
const MAX_REQUESTED_BYTES = 512 * 1024;

interface Delivery {
  readonly signals: readonly RawSignal[];
  readonly positions?: Readonly<Record<string, string>>;
  readonly resolve?: () => void;
  /** Without this, an invalid signal becomes a warning. */
  readonly reject?: (error: Error) => void;
}

export class Snapshots {
  /** Called for a table that was read without a filter, before the batch with its last rows is returned. */
  onComplete: ((table: string) => void) | undefined;
  readonly #session: Session;
  readonly #state: SnapshotState;
  readonly #queue: JobQueue;
  readonly #relations = new Map<number, { readonly table: string; readonly relation: Relation }>();
  readonly #inbox: Delivery[] = [];
  readonly #applied: Delivery[] = [];
  /** The rows that the current transaction has added to the signal table. */
  #uncommitted: RawSignal[] = [];
  #transactionId: number | null = null;
  #streamLsn = 0n;
  #fields: SourcePosition;
  #isReported = true;
  #hasWork = false;
  #wakeUp: (() => void) | undefined;

  constructor(session: Session, stored: SourcePosition | null) {
    this.#session = session;
    this.#state = readState(stored ?? {});
    this.#fields = stateFields(this.#state);
    this.#queue = new JobQueue(session, this.#state, this.#wake, ({ table, filter }) => {
      if (filter === undefined) this.onComplete?.(table);
    });
    this.#showProgress();
  }

  /** The fields for the offset of the batch that has the records of the last `step`. */
  get fields(): SourcePosition {
    return this.#fields;
  }

  /** Whether the last `step` must be followed by a batch, even one without records. */
  get needsBatch(): boolean {
    return !this.#isReported;
  }

  get isActive(): boolean {
    return this.#state.jobs.length > 0;
  }

  /** Whether the stream must not be read. */
  get isBlocking(): boolean {
    return this.#queue.scan?.job.isBlocking === true;
  }

  /** Reads these tables from their first rows. */
  request(tables: readonly string[]): void {
    if (tables.length === 0) return;
    this.#queue.add(tables.map((table) => ({ table })));
    this.#wake();
  }

  isPending(table: string): boolean {
    return this.#state.jobs.some((job) => job.table === table && job.filter === undefined);
  }

  /** Resolves once a batch has recorded the signal's effect. */
  async signal(signal: RawSignal): Promise<void> {
    if (this.#session.settings.snapshotMode === 'initial_only') {
      throw new KtsError("with snapshot.mode=initial_only, reset the connector's offsets to take another snapshot");
    }
    await new Promise<void>((resolve, reject) => this.#receive({ signals: [signal], resolve, reject }));
  }

  /** Reads the signal file and the signal topic until the task stops. */
  listen(): void {
    followChannels(this.#session, this.#state.channels, (signals, positions) => {
      return new Promise((resolve) => this.#receive({ signals, positions, resolve }));
    });
  }

  /** Calls `wakeUp` when `step` has work that does not depend on the stream. */
  onWork(wakeUp: () => void): void {
    this.#wakeUp = wakeUp;
    if (this.#hasWork) wakeUp();
  }

  /** Must be called when the stream starts again, because it then repeats its current transaction. */
  rewind(): void {
    this.#queue.interrupt();
  }

  /** Takes the messages whose records are in the current batch, and returns the records that follow those. */
  async step(messages: readonly Message[], catalog: Catalog): Promise<Event[]> {
    this.#hasWork = false;
    for (const message of messages) this.#observe(message);
    for (const delivery of this.#inbox.splice(0)) await this.#deliver(delivery, catalog);
    await this.#queue.scan?.drain();
    const events = this.#transactionId === null ? this.#queue.step(this.#streamLsn) : [];
    if (this.#queue.hasChanged || this.#applied.length > 0) {
      this.#queue.hasChanged = this.#isReported = false;
      this.#fields = stateFields(this.#state);
    }
    return events;
  }

  /** Must be called once the worker has the batch. */
  reported(): void {
    if (this.#isReported) return;
    this.#isReported = true;
    this.#showProgress();
    for (const { resolve } of this.#applied.splice(0)) resolve?.();
  }

  readonly #wake = (): void => {
    this.#hasWork = true;
    this.#wakeUp?.();
  };

  #receive(delivery: Delivery): void {
    this.#inbox.push(delivery);
    this.#wake();
  }

  #showProgress(): void {
    const progress = this.#queue.progress();
    if (progress !== null) this.#session.context.setSnapshotProgress?.(progress);
  }

  #observe(message: Message): void {
    switch (message.type) {
      case 'INSERT':
      case 'UPDATE':
      case 'DELETE':
        this.#observeChange(message.relationOid, message);
        return;
      case 'BEGIN':
        this.#transactionId = message.transactionId;
        this.#uncommitted = [];
        return;
      case 'COMMIT':
        this.#transactionId = null;
        this.#streamLsn = message.lsn;
        if (this.#uncommitted.length > MAX_TRANSACTION_SIGNALS) {
          const warning = `a transaction with more than ${MAX_TRANSACTION_SIGNALS} signals was ignored; check signal.data.collection`;
          this.#session.context.setWarning?.('signal', warning);
        } else if (this.#uncommitted.length > 0) this.#inbox.push({ signals: this.#uncommitted });
        return;
      case 'KEEPALIVE':
        if (this.#transactionId === null && message.lsn > this.#streamLsn) this.#streamLsn = message.lsn;
        return;
      case 'RELATION':
        this.#relations.set(message.relation.oid, { table: tableId(message.relation), relation: message.relation });
        this.#observeChange(message.relation.oid, null);
        return;
      case 'TRUNCATE':
        for (const oid of message.relationOids) this.#observeChange(oid, null);
    }
  }

  #observeChange(oid: number, row: RowMessage | null): void {
    const known = this.#relations.get(oid);
    if (known === undefined || this.#transactionId === null) return;
    const { table, relation } = known;
    if (this.isActive) this.#queue.observe(table, { transactionId: this.#transactionId, relation, row });
    if (table !== this.#session.settings.signals.table || row?.type !== 'INSERT') return;
    if (this.#uncommitted.length > MAX_TRANSACTION_SIGNALS) return;
    const [id, type, data] = row.after ?? [];
    if (!WATERMARK.test(type ?? '')) this.#uncommitted.push({ id, type, data });
  }

  async #deliver(delivery: Delivery, catalog: Catalog): Promise<void> {
    const { context } = this.#session;
    let areValid = true;
    for (const signal of delivery.signals) {
      try {
        await this.#apply(signal, catalog);
        if (areValid) context.setWarning?.('signal', null);
      } catch (error) {
        if (!(error instanceof KtsError)) throw error;
        areValid = false;
        const subject = typeof signal.id === 'string' ? `the signal '${excerpt(signal.id)}'` : 'a signal';
        if (delivery.reject) delivery.reject(error);
        else context.setWarning?.('signal', `${subject} was ignored: ${error.message}`);
      }
    }
    Object.assign(this.#state.channels, delivery.positions);
    this.#applied.push(delivery);
  }

  async #apply(signal: RawSignal, catalog: Catalog): Promise<void> {
    const { settings, context } = this.#session;
    const data = dataOf(signal);
    switch (signal.type) {
      case 'execute-snapshot': {
        const captured = (await catalog.tables()).filter(settings.isCaptured).map(tableId);
        const tables = captured.filter((table) => table !== settings.signals.table);
        return this.#queue.add(planJobs(data, tables), MAX_REQUESTED_BYTES);
      }
      case 'stop-snapshot':
        return this.#queue.stop(jobsToStop(data, this.#state.jobs));
      case 'pause-snapshot':
      case 'resume-snapshot':
        return this.#queue.setPaused(signal.type === 'pause-snapshot');
      case 'log': {
        const message = textField(data, 'message')?.replace('{}', `LSN ${this.#streamLsn}`) ?? '';
        return context.logger.info(`Signal: ${printable(excerpt(message, MAX_LOG_LENGTH))}`);
      }
      default:
        throw new KtsError(`its type must be ${SNAPSHOT_SIGNALS.join(', ')} or log`);
    }
  }
}

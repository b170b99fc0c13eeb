/**
 * The batches that one partition has to send, and the state of the producer at its leader. Only the sender changes it.
 */
import { markTransactional, stampProducer } from './batch-writer.ts';
import type { ProduceFrame } from './produce-frame.ts';
import type { ProducerIdentity } from './producer-ids.ts';

const SEQUENCES = 0x8000_0000;

export interface Delivery {
  /**
   * The base offset of the sent batch; -1 when the broker does not return it (acks 0, or a batch that had arrived long
   * before).
   */
  readonly baseOffset: number;
  /** -1 unless the topic uses LogAppendTime. */
  readonly logAppendTime: number;
}

/** The outcome of a batch, or of a part of one that had to be split. */
export interface Settled {
  /** The index of the first record within the original batch. */
  readonly first: number;
  readonly count: number;
  readonly bytes: number;
  readonly error: Error | null;
  /** Errors of single records, by their index in this part, when the broker has named them. */
  readonly recordErrors?: ReadonlyMap<number, Error>;
  readonly delivery: Delivery;
}

export interface SealedBatch {
  readonly buffer: Buffer;
  /** The position of the batch in the buffer. */
  readonly start: number;
  readonly end: number;
  readonly first: number;
  readonly count: number;
  readonly createdAtMs: number;
  /** The batch could not be sealed: its records fail with this error, and it is never sent. */
  readonly fault?: Error;
  /** Called once for each part of the batch. */
  readonly settle: (settled: Settled) => void;
  /** Returns the buffer to its owner. Called once, when no connection uses it any more. */
  readonly release: () => void;
}

/** An open batch that has waited long enough. It is sealed only when it can be sent, and filled further until then. */
export interface DueBatch {
  readonly createdAtMs: number;
  readonly seal: () => SealedBatch;
}

export interface Outgoing {
  readonly batch: SealedBatch;
  /** Ascending in the order in which the batches were sealed. */
  readonly order: number;
  /** The range of the order that the parts of a split batch share. */
  readonly width: number;
  /** -1 until it is assigned. */
  sequence: number;
  attempts: number;
  /** An attempt has ended without a clear answer, so that the batch may be in the log. */
  mayBeThere: boolean;
  lastError: Error | null;
  tooLarge: boolean;
  /** The records know their outcome. A batch that expires while it is under way is settled before its answer comes. */
  settled: boolean;
}

export class PartitionQueue {
  readonly topic: string;
  readonly partition: number;
  readonly ready: Outgoing[] = [];
  readonly inFlight: Outgoing[] = [];
  due: DueBatch | undefined;
  frame: ProduceFrame | undefined;
  frameTopicId = '';
  identity: ProducerIdentity | undefined;
  #nextSequence = 0;
  /** The leader knows this identity, so that more than one batch may be under way. */
  confirmed = false;
  /** The orders of batches that the broker has appended although an earlier one is not finished yet. */
  #ahead: number[] = [];
  /** It is unknown whether a batch that was given up is in the log, so that the sequences behind it are uncertain. */
  inDoubt = false;
  /** Nothing is sent until `inFlight` is empty. */
  draining = false;
  /** Sending continues after a timer or a metadata request. */
  resting = false;
  failures = 0;
  lastError: Error | null = null;

  constructor(topic: string, partition: number) {
    this.topic = topic;
    this.partition = partition;
  }

  get hasWork(): boolean {
    return this.ready.length > 0 || this.due !== undefined;
  }

  /** Whether a batch that will be repeated may be in the log. Only the first batches were ever sent. */
  get hasUnclear(): boolean {
    for (const out of this.ready) {
      if (out.sequence < 0) return false;
      if (out.mayBeThere) return true;
    }
    return false;
  }

  /** The broker has answered that none of the batches is in the log. */
  nothingIsThere(): void {
    this.inDoubt = false;
    for (const out of this.ready) {
      if (out.sequence < 0) return;
      out.mayBeThere = false;
    }
  }

  /**
   * The number of batches from the oldest unfinished one to the newest that was sent. The broker recognises the last
   * five: one that a hanging former leader still holds must not be displaced by later ones.
   */
  get span(): number {
    return this.inFlight.length + this.#ahead.length;
  }

  took(out: Outgoing): void {
    if (this.#ahead.length === 0 && !this.hasEarlierThan(out)) return;
    this.#ahead.push(out.order);
    const first = this.ready[0];
    let oldest = first !== undefined && first.sequence >= 0 ? first.order : Number.POSITIVE_INFINITY;
    for (const other of this.inFlight) oldest = Math.min(oldest, other.order);
    this.#ahead = this.#ahead.filter((order) => order > oldest);
  }

  /** Puts a batch back among those to be sent, at its place in the order. */
  putBack(out: Outgoing): void {
    let at = 0;
    while (at < this.ready.length && (this.ready[at] as Outgoing).order < out.order) at++;
    this.ready.splice(at, 0, out);
  }

  /** Whether an earlier batch is not finished yet. */
  hasEarlierThan(out: Outgoing): boolean {
    const isEarlier = (other: Outgoing) => other.order < out.order;
    const first = this.ready[0];
    return (first !== undefined && isEarlier(first)) || this.inFlight.some(isEarlier);
  }

  remove(out: Outgoing): void {
    if (this.inFlight[0] === out) this.inFlight.shift();
    else this.inFlight.splice(this.inFlight.indexOf(out), 1);
  }

  /** Takes over a new identity, whose sequences begin at 0. No batch may be under way. */
  adopt(identity: ProducerIdentity): void {
    this.identity = identity;
    this.confirmed = false;
    this.inDoubt = false;
    this.#ahead = [];
    this.#nextSequence = 0;
    for (const out of this.ready) out.sequence = -1;
  }

  /** Gives the batch its sequence, by which the broker recognises a repetition. That of a repetition stays. */
  number(out: Outgoing, isTransactional: boolean): void {
    if (out.sequence >= 0 || this.identity === undefined) return;
    // With a new epoch the broker cannot recognise the batch any more.
    out.mayBeThere = false;
    this.#nextSequence = stamp(out, this.identity, this.#nextSequence, isTransactional);
  }

  /** The parts of a batch share its sequences. */
  numberParts(parts: readonly Outgoing[], isTransactional: boolean): void {
    let sequence = parts[0]?.sequence ?? -1;
    if (sequence < 0 || this.identity === undefined) return;
    for (const part of parts) sequence = stamp(part, this.identity, sequence, isTransactional);
  }
}

/** Returns the sequence behind the batch. */
function stamp(out: Outgoing, { id, epoch }: ProducerIdentity, sequence: number, isTransactional: boolean): number {
  const { buffer, start, count } = out.batch;
  out.sequence = sequence;
  if (isTransactional) markTransactional(buffer, start);
  stampProducer(buffer, start, id, epoch, sequence);
  return (sequence + count) % SEQUENCES;
}

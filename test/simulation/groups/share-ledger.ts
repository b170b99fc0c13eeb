/**
 * Checks each response that share group members get against the earlier ones.
 *
 * An isolated leader can keep delivering records that a new leader has taken over, as in Kafka. A response therefore
 * counts only if its broker was the leader throughout the request and no later term had begun anywhere.
 */
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { ShareFetchResponse } from '../../../src/protocol/messages/share-fetch.ts';
import type { Term } from '../terms.ts';

/** The acknowledgement types. */
const AcknowledgeType = { accept: 1, release: 2, reject: 3, renew: 4 } as const;
/** An abandoned fetch can still reach a paused or isolated broker for this long. */
const LATE_MS = 20_000;
const FIRST_EPOCH = 0;

export interface ShareLedgerOptions {
  readonly partitions: number;
  readonly lockMs: number;
  /** How often a record may be delivered. */
  readonly limit: number;
  readonly nowMs: () => number;
  readonly termOf: (partition: number, node: number) => Term | undefined;
  readonly fail: (reason: string) => void;
}

/** A member's share session with one broker, which lasts until an error. */
interface Session {
  readonly member: string;
  readonly node: number;
  isOver: boolean;
  /**
   * Set when another member acquired this member's record. That is a violation if this session turns out to be still
   * alive.
   */
  doubt: { readonly sinceMs: number; readonly text: string } | null;
}

interface Lock {
  readonly session: Session;
  readonly sentMs: number;
  readonly answeredMs: number;
  readonly deliveryCount: number;
  readonly term: Term | undefined;
}

interface Said {
  readonly partition: number;
  readonly offset: number;
  readonly type: number;
  readonly lock: Lock | null;
}

/** A member's request to a leader. */
export interface ShareRequest {
  readonly session: Session;
  readonly sentMs: number;
  readonly terms: readonly (Term | undefined)[];
  readonly said: readonly Said[];
}

export interface AcknowledgementBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly acknowledgeTypes: readonly number[];
}

export interface Asking {
  readonly member: string;
  readonly node: number;
  readonly epoch: number;
  readonly isFetch: boolean;
  readonly batches: readonly (AcknowledgementBatch & { readonly partition: number })[];
}

type Delivered = Pick<ShareFetchResponse['responses'][number]['partitions'][number], 'acquiredRecords'>;

export interface PartitionOutcome extends Partial<Delivered> {
  readonly partition: number;
  readonly acknowledgeCode: number;
}

class SharedRecord {
  /** Undefined until the producer has its acknowledgement. */
  value: string | undefined;
  lock: Lock | null = null;
  /**
   * The highest delivery count that a member received, and its time. Initially the time at which the record was
   * produced.
   */
  told = 0;
  toldMs = 0;
  /** The delivery count at which the record was last released. */
  released = 0;
  releasedMs = 0;
  /** When a member got confirmation that the record is finished. */
  finishedMs = Number.POSITIVE_INFINITY;
  /** Whether a member accepted or rejected the record, even if the leader did not receive that. */
  isDecided = false;
}

export class ShareLedger {
  readonly #options: ShareLedgerOptions;
  readonly #records: Map<number, SharedRecord>[];
  readonly #sessions = new Map<string, Session>();
  /** Fetches without a response, with the time at which they were abandoned. */
  readonly #unanswered = new Map<ShareRequest, number>();
  delivered = 0;
  again = 0;
  finished = 0;

  constructor(options: ShareLedgerOptions) {
    this.#options = options;
    this.#records = Array.from({ length: options.partitions }, () => new Map());
  }

  #record(partition: number, offset: number): SharedRecord {
    const records = this.#records[partition] as Map<number, SharedRecord>;
    let record = records.get(offset);
    if (record === undefined) {
      record = new SharedRecord();
      records.set(offset, record);
    }
    return record;
  }

  produced(partition: number, offset: number, value: string): void {
    const record = this.#record(partition, offset);
    if (record.told === 0) record.toldMs = this.#options.nowMs();
    this.#stands(record, `${partition}/${offset}`, value);
  }

  /** A member was given this record. */
  read(partition: number, offset: number, value: string): void {
    this.#stands(this.#record(partition, offset), `${partition}/${offset}`, value);
  }

  #stands(record: SharedRecord, where: string, value: string): void {
    if (record.value !== undefined && record.value !== value)
      this.#options.fail(`the shared record ${where} was ${record.value}, and now is ${value}`);
    record.value = value;
  }

  asks({ member, node, epoch, isFetch, batches }: Asking): ShareRequest {
    const { nowMs, termOf, partitions } = this.#options;
    const key = `${member} ${node}`;
    let session = this.#sessions.get(key);
    if (session === undefined || session.isOver || epoch === FIRST_EPOCH) {
      if (session !== undefined) session.isOver = true;
      session = { member, node, isOver: false, doubt: null };
      this.#sessions.set(key, session);
    }
    const terms = Array.from({ length: partitions }, (_, partition) => termOf(partition, node));
    const said = batches.flatMap((batch) => [...this.#says(session, batch)]);
    const question = { session, sentMs: nowMs(), terms, said };
    if (isFetch) this.#unanswered.set(question, Number.POSITIVE_INFINITY);
    return question;
  }

  *#says(session: Session, { partition, ...batch }: Asking['batches'][number]): IterableIterator<Said> {
    const { firstOffset, lastOffset, acknowledgeTypes: types } = batch;
    for (let offset = firstOffset; offset <= lastOffset; offset++) {
      const record = this.#record(partition, offset);
      const type = types[types.length === 1 ? 0 : offset - firstOffset] as number;
      if (type === AcknowledgeType.accept || type === AcknowledgeType.reject) record.isDecided = true;
      const lock = record.lock?.session === session ? record.lock : null;
      // From now on the leader may deliver the record to other members.
      if (lock !== null) record.lock = null;
      yield { partition, offset, type, lock };
    }
  }

  unanswered(question: ShareRequest): void {
    question.session.isOver = true;
    if (this.#unanswered.has(question)) this.#unanswered.set(question, this.#options.nowMs());
  }

  answered(question: ShareRequest, errorCode: number, outcomes: readonly PartitionOutcome[]): void {
    this.#unanswered.delete(question);
    const { session, said, sentMs } = question;
    if (errorCode !== ErrorCode.NONE) {
      session.isOver = true;
      return;
    }
    const { doubt } = session;
    if (doubt !== null && sentMs > doubt.sinceMs) this.#options.fail(doubt.text);
    const codes = new Map(outcomes.map(({ partition, acknowledgeCode }) => [partition, acknowledgeCode]));
    for (const one of said) {
      const code = codes.get(one.partition) ?? ErrorCode.NONE;
      if (code === ErrorCode.NONE) this.#heard(question, one);
      if (code === ErrorCode.INVALID_RECORD_STATE) this.#refused(question, one.partition);
    }
    for (const { partition, acquiredRecords = [] } of outcomes) {
      for (const { firstOffset, lastOffset, deliveryCount } of acquiredRecords) {
        for (let offset = firstOffset; offset <= lastOffset; offset++)
          this.#acquired(question, { partition, offset, deliveryCount });
      }
    }
  }

  /** A member's acknowledgements must be accepted as long as its locks last. */
  #refused({ session, said }: ShareRequest, partition: number): void {
    const { termOf, nowMs, lockMs, fail } = this.#options;
    const term = termOf(partition, session.node);
    const isInTime = ({ lock }: Said) =>
      lock !== null && term !== undefined && lock.term === term && nowMs() < lock.sentMs + lockMs;
    const ofPartition = said.filter((one) => one.partition === partition);
    if (!ofPartition.every(isInTime)) return;
    const offsets = ofPartition.map(({ offset }) => offset);
    fail(`${session.member} had the shared records ${partition}/${offsets.join()} and could not acknowledge them`);
  }

  #heard({ session, sentMs }: ShareRequest, { partition, offset, type, lock }: Said): void {
    const record = this.#record(partition, offset);
    const nowMs = this.#options.nowMs();
    // When the last lock expires, the leader archives the record before that is stored. As in Kafka, a late
    // acknowledgement then succeeds without a write.
    const { limit, lockMs } = this.#options;
    if (lock !== null && lock.deliveryCount >= limit && nowMs >= lock.sentMs + lockMs) return;
    if (type === AcknowledgeType.renew) {
      if (lock !== null && !session.isOver) record.lock = { ...lock, sentMs, answeredMs: nowMs };
    } else if (type !== AcknowledgeType.release || (lock !== null && lock.deliveryCount >= limit)) {
      if (record.finishedMs === Number.POSITIVE_INFINITY) this.finished++;
      record.finishedMs = Math.min(record.finishedMs, nowMs);
    } else if (lock !== null) {
      record.released = lock.deliveryCount;
      record.releasedMs = nowMs;
    }
  }

  #acquired(question: ShareRequest, { partition, offset, deliveryCount }: Acquired): void {
    const { session, sentMs, terms } = question;
    const { nowMs, termOf, limit, fail } = this.#options;
    const record = this.#record(partition, offset);
    const where = `the shared record ${partition}/${offset}`;
    const answeredMs = nowMs();
    this.delivered++;
    if (deliveryCount > 1) this.again++;
    if (deliveryCount > limit) fail(`${where} is delivered for the ${deliveryCount}. time, and ${limit} are allowed`);
    const began = terms[partition];
    const term = began === termOf(partition, session.node) ? began : undefined;
    const lock = { session, sentMs, answeredMs, deliveryCount, term };
    if (term !== undefined) {
      if (record.finishedMs < sentMs) fail(`${where} is delivered again to ${session.member}, and was finished before`);
      if (record.releasedMs < sentMs && deliveryCount <= record.released)
        fail(`${where} is delivered for the ${deliveryCount}. time, and was released after the ${record.released}.`);
      this.#compare(record.lock, lock, where);
    }
    record.lock = lock;
    if (deliveryCount >= record.told) {
      record.told = deliveryCount;
      record.toldMs = answeredMs;
    }
  }

  /** Compares two locks on one record. The holder's next response shows whether its session was still alive. */
  #compare(before: Lock | null, now: Lock, where: string): void {
    if (before === null || before.session.isOver || before.term !== now.term) return;
    const isHeld = before.answeredMs < now.sentMs && now.answeredMs < before.sentMs + this.#options.lockMs;
    if (!isHeld) return;
    const text = `${where} belongs to ${before.session.member}, and ${now.session.member} is given it`;
    before.session.doubt ??= { sinceMs: now.answeredMs, text };
  }

  /** Describes a record that the group finished although no member did, or returns null. */
  lost(): string | null {
    const { limit } = this.#options;
    for (const [partition, records] of this.#records.entries()) {
      for (const [offset, record] of records) {
        const { value, isDecided, told, toldMs } = record;
        if (value === undefined || isDecided || told + this.#unseenSince(toldMs) >= limit) continue;
        return `the shared record ${partition}/${offset} (${value}) was given up after ${told} deliveries, and no member had done with it`;
      }
    }
    return null;
  }

  /** Returns how many deliveries may have happened without reaching a member. */
  #unseenSince(ms: number): number {
    let count = 0;
    for (const givenUpMs of this.#unanswered.values()) if (givenUpMs + LATE_MS > ms) count++;
    return count;
  }

  /** One past the last acknowledged record of each partition. */
  get ends(): number[] {
    return this.#records.map((records) => Math.max(0, ...[...records.keys()].map((offset) => offset + 1)));
  }
}

interface Acquired {
  readonly partition: number;
  readonly offset: number;
  readonly deliveryCount: number;
}

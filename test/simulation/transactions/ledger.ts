/**
 * Compares each transaction's outcome, as its client knows it, with what consumers receive. A transaction whose commit
 * was never requested must be invisible, and every other one must be atomic.
 */
import type { InputOffset } from '../../support/transaction-client.ts';
import type { StoredRecord } from '../ledger.ts';

/** While `committing`, the commit may or may not have happened. */
type Stage = 'open' | 'committing' | 'committed';

interface Transaction {
  stage: Stage;
  readonly records: string[];
  readonly offsets: InputOffset[];
}

/** Parses `writer#number/record`, optionally followed by a bar and the source of a copy. */
function parse(value: string): { readonly id: string; readonly transaction: string; readonly source: string } {
  const [id = '', source = ''] = value.split('|', 2);
  return { id, transaction: id.slice(0, id.lastIndexOf('/')), source };
}

export class TransactionLedger {
  readonly #fail: (reason: string) => void;
  readonly #transactions = new Map<string, Transaction>();
  readonly #numbers = new Map<string, number>();
  /** By partition and offset: what a read_committed reader was given. */
  readonly #seen = new Map<string, Map<number, string>>();
  /** By input partition and offset: the transactions that were to commit it. */
  readonly #claims = new Map<string, Transaction[]>();
  /** By input partition: the highest offset whose transaction was acknowledged. */
  readonly #acknowledged = new Map<number, number>();
  committed = 0;
  read = 0;

  constructor(fail: (reason: string) => void) {
    this.#fail = fail;
  }

  get begun(): number {
    return this.#transactions.size;
  }

  begin(transactionalId: string): string {
    const number = this.#numbers.get(transactionalId) ?? 0;
    this.#numbers.set(transactionalId, number + 1);
    const name = `${transactionalId}#${number}`;
    this.#transactions.set(name, { stage: 'open', records: [], offsets: [] });
    return name;
  }

  /** The value of one more record, which is about to be sent. */
  nextValue(transaction: string, source = ''): string {
    const { records } = this.#of(transaction);
    const id = `${transaction}/${records.length}`;
    records.push(id);
    return `${id}|${source}`;
  }

  claim(transaction: string, offsets: readonly InputOffset[]): void {
    const claimant = this.#of(transaction);
    for (const one of offsets) {
      claimant.offsets.push(one);
      const key = `${one.partition} ${one.offset}`;
      this.#claims.set(key, [...(this.#claims.get(key) ?? []), claimant]);
    }
  }

  committing(transaction: string): void {
    this.#of(transaction).stage = 'committing';
  }

  acknowledged(transaction: string): void {
    const ended = this.#of(transaction);
    ended.stage = 'committed';
    this.committed++;
    for (const { partition, offset } of ended.offsets) {
      this.#acknowledged.set(partition, Math.max(this.#acknowledged.get(partition) ?? -1, offset));
    }
  }

  acknowledgedOffset(partition: number): number {
    return this.#acknowledged.get(partition) ?? -1;
  }

  /** Returns why a read_committed consumer must not receive this value, or null. */
  visibilityViolation(value: string): string | null {
    const { id, transaction } = parse(value);
    const found = this.#transactions.get(transaction);
    if (found === undefined || !found.records.includes(id)) return `${value} was never sent`;
    return found.stage === 'open' ? `${id} was read, and nobody asked to commit its transaction` : null;
  }

  /** A read_committed reader was given this record. */
  consumed(partition: string, offset: number, value: string): void {
    this.read++;
    const wrong = this.visibilityViolation(value);
    if (wrong !== null) this.#fail(`${partition} at ${offset}: ${wrong}`);
    this.#stands(partition, offset, parse(value).id);
  }

  /** Checks a committed offset that was requested when `atLeast` was already acknowledged. */
  checkCommittedOffset(partition: number, offset: number, atLeast: number): void {
    if (offset < atLeast) {
      this.#fail(`the copied offset of partition ${partition} went back: ${atLeast} was committed, now ${offset}`);
    }
    if (offset < 0) return;
    const claimants = this.#claims.get(`${partition} ${offset}`) ?? [];
    if (claimants.some(({ stage }) => stage !== 'open')) return;
    this.#fail(`offset ${offset} of partition ${partition} was told, and nobody asked to commit its transaction`);
  }

  /** All partitions as a read_committed reader finds them in the end, each from its first record on. */
  checkContent(content: ReadonlyMap<string, readonly StoredRecord[]>): void {
    const found = new Map<string, string>();
    for (const [partition, records] of content) {
      const wrong = this.#wrongOrder(partition, records, found);
      if (wrong !== null) this.#fail(`${partition}: ${wrong}`);
      const offsets = new Set(records.map(({ offset }) => offset));
      for (const [offset, id] of this.#seen.get(partition) ?? []) {
        if (!offsets.has(offset)) this.#fail(`${partition}: ${id} was read at ${offset} as committed and is gone`);
      }
    }
    for (const [name, { stage, records }] of this.#transactions) {
      const there = records.filter((id) => found.has(id));
      const isWhole = there.length === records.length;
      if (isWhole || (there.length === 0 && stage !== 'committed')) continue;
      this.#fail(`of transaction ${name} (${stage}) ${there.length} of ${records.length} records are there`);
    }
  }

  #wrongOrder(partition: string, records: readonly StoredRecord[], found: Map<string, string>): string | null {
    const last = new Map<string, number>();
    for (const { offset, value } of records) {
      const { id, transaction } = parse(value);
      const wrong = this.visibilityViolation(value);
      if (wrong !== null) return wrong;
      const elsewhere = found.get(id);
      if (elsewhere !== undefined) return `${id} stands at ${elsewhere} and again at ${offset}`;
      found.set(id, `${partition} ${offset}`);
      this.#stands(partition, offset, id);
      const [transactionalId = '', number] = transaction.split('#');
      const before = last.get(transactionalId) ?? -1;
      if (Number(number) < before) return `${id} at ${offset} stands behind transaction ${before}`;
      last.set(transactionalId, Number(number));
    }
    return null;
  }

  /** Every record of the input below the group's offset was copied once and in order, and none from there on. */
  checkCopies(partition: number, input: readonly number[], copies: readonly StoredRecord[], committed: number): void {
    const wanted = input.filter((offset) => offset < committed).map((offset) => `${partition}:${offset}`);
    const got = copies.map(({ value }) => parse(value).source);
    const at = wanted.findIndex((source, i) => got[i] !== source);
    if (at >= 0) this.#fail(`copy ${at} of partition ${partition} is of ${got[at]}, not of ${wanted[at]}`);
    else if (got.length > wanted.length) {
      this.#fail(`${got[wanted.length]} was copied, and the group's offset of partition ${partition} is ${committed}`);
    }
  }

  #of(transaction: string): Transaction {
    return this.#transactions.get(transaction) as Transaction;
  }

  #stands(partition: string, offset: number, id: string): void {
    let seen = this.#seen.get(partition);
    if (seen === undefined) {
      seen = new Map();
      this.#seen.set(partition, seen);
    }
    const before = seen.get(offset);
    if (before === undefined) seen.set(offset, id);
    else if (before !== id) this.#fail(`${partition} had ${before} at offset ${offset}, and now ${id} is read there`);
  }
}

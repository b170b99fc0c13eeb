/**
 * Tracks the records that a service's instances process. Without faults, each record is processed once by one instance,
 * and no commit is ahead of processing.
 */

interface Handling {
  readonly instance: string;
  /** Undefined while it is being handled. */
  endedMs: number | undefined;
}

class Partition {
  readonly handled = new Map<number, Handling>();
  /** Everything before it was handled. */
  end = 0;
  /** Records before this offset may be redelivered, because an instance crashed or was too slow. */
  redeliverableTo = 0;
}

export interface DeploymentRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

export class DeploymentLedger {
  readonly #fail: (reason: string) => void;
  readonly #nowMs: () => number;
  readonly #partitions = new Map<string, Partition>();
  readonly #produced = new Map<string, number>();
  handled = 0;
  redelivered = 0;
  /** Whether members crash or stall, which permits redelivery. */
  allowsRedelivery = false;
  slowestMs = 0;
  slowest = '';

  constructor(fail: (reason: string) => void, nowMs: () => number) {
    this.#fail = fail;
    this.#nowMs = nowMs;
  }

  /** Records in flight from these deleted topics are ignored. */
  readonly #deleted = new Set<string>();

  #partition({ topic, partition }: Omit<DeploymentRecord, 'offset'>): Partition {
    const key = `${topic}-${partition}`;
    let known = this.#partitions.get(key);
    if (known === undefined) {
      known = new Partition();
      this.#partitions.set(key, known);
    }
    return known;
  }

  /** A record can be processed before its producer gets the acknowledgement. */
  produced({ topic, partition, offset }: DeploymentRecord): void {
    if (this.#partition({ topic, partition }).handled.has(offset)) return;
    this.#produced.set(`${topic}-${partition}/${offset}`, this.#nowMs());
  }

  started(instance: string, record: DeploymentRecord): void {
    if (this.#deleted.has(record.topic)) return;
    const state = this.#partition(record);
    const { offset } = record;
    const where = `${record.topic}-${record.partition}/${offset}`;
    const before = state.handled.get(offset);
    if (before !== undefined) {
      this.redelivered++;
      if (!this.allowsRedelivery && offset >= state.redeliverableTo) {
        const was =
          before.endedMs === undefined ? 'is still handling it' : `finished it at ${before.endedMs.toFixed(0)}`;
        this.#fail(`${where} is handled by ${instance}, and ${before.instance} ${was}`);
      }
    } else if (offset > 0 && !state.handled.has(offset - 1)) {
      this.#fail(`${where} is handled by ${instance}, and the record before it was not`);
    }
    state.handled.set(offset, { instance, endedMs: undefined });
  }

  finished(instance: string, record: DeploymentRecord): void {
    if (this.#deleted.has(record.topic)) return;
    const state = this.#partition(record);
    const handling = state.handled.get(record.offset);
    if (handling?.instance !== instance) return;
    this.handled++;
    handling.endedMs = this.#nowMs();
    while (state.handled.get(state.end)?.endedMs !== undefined) state.end++;
    const where = `${record.topic}-${record.partition}/${record.offset}`;
    const sinceMs = this.#produced.get(where);
    if (sinceMs === undefined) return;
    this.#produced.delete(where);
    const tookMs = this.#nowMs() - sinceMs;
    if (tookMs > this.slowestMs) {
      this.slowestMs = tookMs;
      this.slowest = `${where} at ${this.#nowMs().toFixed(0)}`;
    }
  }

  committed(instance: string, { topic, partition, offset }: DeploymentRecord): void {
    if (this.#deleted.has(topic)) return;
    const { end } = this.#partition({ topic, partition });
    if (offset > end) this.#fail(`${instance} has committed ${offset} of ${topic}-${partition}, handled up to ${end}`);
  }

  /** Permits redelivery of everything processed so far. */
  allowRedelivery(): void {
    for (const state of this.#partitions.values())
      state.redeliverableTo = Math.max(state.redeliverableTo, Math.max(-1, ...state.handled.keys()) + 1);
  }

  /** Stops expecting the records of a deleted topic. */
  forget(topic: string): void {
    this.#deleted.add(topic);
    for (const where of this.#produced.keys()) if (where.startsWith(`${topic}-`)) this.#produced.delete(where);
    for (const key of this.#partitions.keys()) if (key.startsWith(`${topic}-`)) this.#partitions.delete(key);
  }

  /** Produced, and not handled yet. */
  get waiting(): readonly string[] {
    return [...this.#produced.keys()];
  }
}

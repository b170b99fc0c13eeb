/**
 * The clients of the durability simulation, and their record of what was acknowledged. They append to one topic and delete
 * its oldest records, and they write and delete the keys of a compacted topic, with and without transactions.
 */
import { boundOf, readRange } from '../../../src/addons/mirror/read-range.ts';
import type { Seeded } from '../../../src/base/seeded.ts';
import { deleteRecords } from '../../../src/client/admin/partitions.ts';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import type { Runtime } from '../../../src/runtime/runtime.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import { LibraryClient } from '../transactions/library-client.ts';

export const EVENTS = { topic: 'events', partition: 0 };
export const TABLE = { topic: 'table', partition: 0 };
/** Longer than any outage, so that every write outside a transaction is acknowledged in the end. */
const DELIVERY_MS = 600_000;

interface Change {
  readonly key: string;
  readonly value: string | null;
}

export class Application {
  readonly client: ClusterClient;
  readonly counts = { acked: 0, deletions: 0, commits: 0, aborts: 0 };
  isPaused = false;
  readonly #runtime: Runtime;
  readonly #random: Seeded;
  readonly #bootstrapServers: string;
  readonly #events = new Map<number, string>();
  /** The values that each key may have. A commit with an unknown outcome leaves two. */
  readonly #table = new Map<string, (string | null)[]>();
  #requestedStart = 0;
  #acknowledgedStart = 0;
  #sequence = 0;
  #busyWriters = 0;

  constructor(runtime: Runtime, random: Seeded, bootstrapServers: string) {
    this.#runtime = runtime;
    this.#random = random;
    this.#bootstrapServers = bootstrapServers;
    this.client = this.#connect();
  }

  get isIdle(): boolean {
    return this.#busyWriters === 0;
  }

  /** Runs until a write fails that must not. */
  async run(): Promise<void> {
    const settings = { requestTimeoutMs: 1_500, deliveryTimeoutMs: DELIVERY_MS, maxBlockMs: DELIVERY_MS };
    const producer = new Producer<string, string>(this.#connect(), settings);
    const transactor = new LibraryClient({
      newCluster: () => this.#connect(),
      transactionalId: 'app',
      timeoutMs: 20_000,
    });
    await this.#initialize(transactor);
    await Promise.all([
      this.#repeat(300, async () => {
        const value = `event ${this.#sequence++}`;
        this.#events.set((await producer.send({ ...EVENTS, value })).offset, value);
        this.counts.acked++;
      }),
      this.#repeat(400, async () => {
        const change = this.#nextChange('plain');
        await producer.send({ ...TABLE, ...change });
        this.#table.set(change.key, [change.value]);
      }),
      this.#repeat(300, () => this.#transact(transactor).catch(() => this.#initialize(transactor))),
      this.#repeat(this.#random.pick([3_000, 30_000]), () => this.#deleteEvents()),
    ]);
  }

  /** Reads both topics from their current leaders, and throws if they contradict an acknowledgement. */
  async verify(): Promise<string> {
    const start = await boundOf(this.client, EVENTS, 'start');
    if (start < this.#acknowledgedStart) throw new Error(`deleted records are back from offset ${start}`);
    const events = new Map((await this.#read(EVENTS, start)).map(({ offset, value }) => [offset, `${value}`]));
    for (const [offset, value] of this.#events) {
      if (offset >= Math.min(start, this.#requestedStart) && events.get(offset) !== value)
        throw new Error(`the acknowledged record at offset ${offset} is lost`);
    }
    const table = new Map((await this.#read(TABLE, 0)).map(({ key, value }) => [`${key}`, value?.toString() ?? null]));
    for (const key of new Set([...table.keys(), ...this.#table.keys()])) {
      const [value, allowed] = [table.get(key) ?? null, this.#table.get(key) ?? [null]];
      if (!allowed.includes(value)) throw new Error(`key ${key} has ${value} instead of ${JSON.stringify(allowed)}`);
    }
    return JSON.stringify([...table].filter(([, value]) => value !== null).sort());
  }

  async #read(place: typeof EVENTS, start: number) {
    const end = await boundOf(this.client, place, 'end');
    const stable = await boundOf(this.client, place, 'stable');
    if (stable < end) throw new Error(`read_committed consumers of ${place.topic} stop at offset ${stable} of ${end}`);
    return (await Array.fromAsync(readRange(this.client, place, start, end))).flat();
  }

  #connect(): ClusterClient {
    const timeouts = { requestTimeoutMs: 3_000, connectTimeoutMs: 1_000, connectTimeoutMaxMs: 1_000 };
    const settings = { bootstrapServers: this.#bootstrapServers, metricsPush: false, bootstrapTimeoutMs: DELIVERY_MS };
    return new ClusterClient({ runtime: this.#runtime, settings: { ...settings, ...timeouts } });
  }

  async #repeat(maxPauseMs: number, step: () => Promise<void>): Promise<never> {
    for (;;) {
      await pause(this.#runtime, this.#random.between(1, maxPauseMs));
      if (this.isPaused) continue;
      this.#busyWriters++;
      await step();
      this.#busyWriters--;
    }
  }

  /** A deleted key is never written again, so that its return cannot be hidden. */
  #nextChange(prefix: string): Change {
    const live = [...this.#table].filter(([key, values]) => key.startsWith(prefix) && !values.includes(null));
    const value = `value ${this.#sequence++}`;
    if (live.length < 4) return { key: `${prefix} ${this.#sequence}`, value };
    return { key: this.#random.pick(live)[0], value: this.#random.chance(0.5) ? null : value };
  }

  async #initialize(transactor: LibraryClient): Promise<void> {
    for (;;) {
      try {
        return await transactor.init();
      } catch {
        await pause(this.#runtime, 200);
      }
    }
  }

  async #transact(transactor: LibraryClient): Promise<void> {
    const { key, value } = this.#nextChange('transactional');
    await transactor.send(TABLE.topic, TABLE.partition, [{ key, value }]);
    await pause(this.#runtime, this.#random.between(0, 800));
    const commits = this.#random.chance(0.6);
    if (commits) this.#table.set(key, [...(this.#table.get(key) ?? [null]), value]);
    await transactor.end(commits);
    if (commits) this.#table.set(key, [value]);
    this.counts[commits ? 'commits' : 'aborts']++;
  }

  async #deleteEvents(): Promise<void> {
    const end = Math.max(-1, ...this.#events.keys()) + 1;
    const beforeOffset = Math.min(end, this.#requestedStart + this.#random.pick([1, 5, 5, end]));
    this.#requestedStart = Math.max(this.#requestedStart, beforeOffset);
    const [outcome] = (await deleteRecords(this.client, [{ ...EVENTS, beforeOffset }]).catch(() => [])).values();
    if (typeof outcome !== 'number') return;
    this.#acknowledgedStart = beforeOffset;
    this.counts.deletions++;
  }
}

/** The sink's promise on generated histories of stops, crashes, lost responses, zombies, clock jumps and compaction. */
import process from 'node:process';
import { expect, it } from 'vitest';
import type { S3SinkTask } from '../../../../../src/addons/connect/connectors/s3/sink-task.ts';
import type { SinkRecord } from '../../../../../src/addons/connect/data/record.ts';
import { OPTIONAL, REQUIRED } from '../../../../../src/addons/connect/data/schema-builders.ts';
import { Struct } from '../../../../../src/addons/connect/data/value.ts';
import type { Properties } from '../../../../../src/addons/connect/plugin/plugin.ts';
import { Seeded } from '../../../../../src/base/seeded.ts';
import { structWith } from '../../support/data-plugins.ts';
import { partitioner, sinkRecord, type Transport, World } from './support/harness.ts';

const FIRST_SEED = Number(process.env['KTS_TEST_SEED']) || 1;
const SEEDS = 100;
const PARTITIONS = [0, 1];
const FIELDS = { id: REQUIRED.string, color: REQUIRED.string };
const SCHEMAS = [structWith(FIELDS, { version: 1 }), structWith({ ...FIELDS, note: OPTIONAL.string }, { version: 2 })];
const BY_SECOND = { ...partitioner('TimeBased'), 'path.format': 'HH/mm/ss', 'partition.duration.ms': '1000' };
const LAYOUTS: readonly Properties[] = [
  {},
  { ...partitioner('Field'), 'partition.field.name': 'color' },
  BY_SECOND,
  { ...BY_SECOND, 'timestamp.extractor': 'Record' },
];

class Crash extends Error {}

const idOf = ({ origin }: SinkRecord): string => `${origin.partition}@${origin.offset}`;

/** Offsets have gaps, times are out of order, and some records are tombstones. */
function generateLog(random: Seeded, partition: number): SinkRecord[] {
  let [offset, version] = [random.int(3), 0];
  return Array.from({ length: 40 }, (_, index) => {
    offset += random.chance(0.1) ? 3 : 1;
    if (random.chance(0.15)) version = 1 - version;
    const schema = SCHEMAS[version] as Struct['schema'];
    const values = [`${partition}@${offset}`, random.pick(['r', 'g', 'b']), null].slice(0, schema.fields.length);
    const value = random.chance(0.1) ? null : new Struct(schema, values);
    return sinkRecord(offset, value, { partition, timestampMs: index * 200 + random.int(1500) });
  });
}

/** Each task may have other rotation settings. */
function rotation(random: Seeded): Properties {
  return {
    'flush.size': String(random.pick([1, 3, 8, 1000])),
    'rotate.interval.ms': String(random.pick([-1, 700])),
    'rotate.schedule.interval.ms': String(random.pick([900, 60_000])),
    'kts.buffer.bytes': String(random.pick([10_000, 1e6])),
    'behavior.on.null.values': random.pick(['ignore', 'fail']),
  };
}

class History {
  readonly world = new World();
  readonly logs: SinkRecord[][];
  /** The requests of earlier tasks that are still on their way. */
  readonly delayed: (() => void)[] = [];
  readonly #random: Seeded;
  readonly #config: Properties;
  readonly #isCompacted: boolean;

  constructor(random: Seeded) {
    this.#random = random;
    this.logs = PARTITIONS.map((partition) => generateLog(random, partition));
    this.#isCompacted = random.chance(0.3);
    const compatibility = this.#isCompacted ? 'NONE' : random.pick(['NONE', 'BACKWARD']);
    this.#config = { ...random.pick(LAYOUTS), 'schema.compatibility': compatibility };
  }

  get expectsWarnings(): boolean {
    return this.#isCompacted;
  }

  /** Runs one task from the committed offsets to the ends of the logs. It resolves early if the task becomes a zombie. */
  async runTask(faultRate: number, stopRate = 0): Promise<void> {
    const random = this.#random;
    const frozen = Promise.withResolvers<void>();
    const transport: Transport = async (_, apply) => {
      const fault = random.chance(faultRate) ? random.pick(['before', 'after', 'freeze']) : undefined;
      if (fault === 'before') throw new Crash();
      if (fault === 'freeze') {
        frozen.resolve();
        await new Promise<void>((resolve) => this.delayed.push(resolve));
      }
      apply();
      if (fault === 'after') throw new Crash();
    };
    const stopping = new AbortController();
    const task = this.world.start({ ...this.#config, ...rotation(random) }, transport, stopping.signal);
    const ignoreFault = (error: Error): void => {
      if (!(error instanceof Crash) && error.message !== 'fenced') throw error;
    };
    // As in the worker, the last tick also follows a failure.
    const stop = async (): Promise<void> => {
      stopping.abort();
      if (stopRate > 0) await task.tick({ positions: [] }).catch(ignoreFault);
    };
    const running = this.#consume(task, stopRate).catch(ignoreFault).then(stop);
    await Promise.race([running, frozen.promise]);
    if (!this.#isCompacted) return;
    for (const log of this.logs) log.splice(random.int(log.length - 1), 1);
  }

  async #consume(task: S3SinkTask, stopRate: number): Promise<void> {
    const [random, world] = [this.#random, this.world];
    const unread = this.logs.map((log, partition) =>
      log.filter(({ origin }) => origin.offset >= (world.committed.get(partition)?.offset ?? 0)),
    );
    while (unread.some((log) => log.length > 0)) {
      if (stopRate > 0 && random.chance(stopRate)) return;
      world.nowMs += random.int(700) - 100;
      if (random.chance(0.2)) this.delayed.shift()?.();
      const polled = unread.map((log) => log.splice(0, random.int(6)));
      await task.put(polled.flat());
      await task.tick({
        positions: polled
          .flatMap((records) => records.slice(-1))
          .map(({ origin }) => ({ ...origin, offset: origin.offset + 1 })),
      });
    }
    world.nowMs += 60_000;
    await task.tick({ positions: [] });
  }
}

it.each([0, 0.2])('writes each record to exactly one object, if tasks stop at a rate of %d', async (stopRate) => {
  let interruptedUploads = 0;
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
    const history = new History(new Seeded(`s3-${seed}`));
    const { world, logs, delayed } = history;
    for (let task = 0; task < 8; task++) {
      await history.runTask(0.15, stopRate);
      if ([...world.committed.values()].some(({ metadata }) => metadata?.includes('{'))) interruptedUploads++;
    }
    await history.runTask(0);
    while (delayed.length > 0) await new Promise((resolve) => setImmediate(resolve, delayed.shift()?.()));

    const stored = Object.values(world.texts()).flatMap((text) => text.match(/\d@\d+/g) ?? []);
    const missing = logs.flat().filter((record) => record.value !== null && !stored.includes(idOf(record)));
    expect(
      { missing: missing.map(idOf), repeated: stored.filter((id, i) => stored.indexOf(id) < i) },
      `seed ${seed}`,
    ).toEqual({
      missing: [],
      repeated: [],
    });
    const ends = logs.map((log) => (log.at(-1) as SinkRecord).origin.offset + 1);
    expect(
      PARTITIONS.map((partition) => world.committed.get(partition)?.offset),
      `seed ${seed}`,
    ).toEqual(ends);
    if (!history.expectsWarnings) expect(world.warnings, `seed ${seed}`).toEqual([]);
  }
  expect(interruptedUploads).toBeGreaterThan(SEEDS);
});

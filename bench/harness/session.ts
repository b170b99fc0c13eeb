/**
 * One benchmark run: its engines, the two brokers that loads share, and the measuring procedure. A load first warms
 * up each broker, and then runs on them alternately, so that noise affects both.
 */
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { crc32 } from 'node:zlib';
import { Broker, type Engine, type EngineName } from './broker.ts';
import { killPrograms, settleDisk, sleep, touchMemory, within } from './programs.ts';
import { headLine, judge, type Outcome, outcomeLine, type Row, type Runs } from './rows.ts';
import type { SecuritySetup } from './security-setup.ts';
import { MAX_WARM_UPS, warmUp } from './warm-up.ts';

export interface Settings {
  readonly engines: readonly Engine[];
  /** The directory of Kafka's jars, whose tools are also used on kts; null where there is no Java. */
  readonly jars: string | null;
  readonly runs: number;
  readonly quick: boolean;
  /** The factor for the size of each load. */
  readonly scale: number;
  /** The time limit for one run of a load on one broker. */
  readonly timeoutMs: number;
  /** The size of the `partitions` load. */
  readonly partitions: number;
  /** The duration of the `retention` load. */
  readonly minutes: number;
  /** The directory for all files of this run. */
  readonly directory: string;
}

export type Readings = Readonly<Record<string, number>>;

/** A load that runs on the brokers which all loads share. */
export interface SharedLoad {
  readonly rows: readonly Row[];
  readonly run: (broker: Broker, session: Session) => Promise<Readings>;
  /** Measures something else for comparison, directly after each run of kts that counts. */
  readonly baseline?: (session: Session) => Promise<Readings>;
}

const IDLE_MS = 3000;

export class Session {
  readonly settings: Settings;
  readonly outcomes: Outcome[] = [];
  readonly notes: string[] = [];
  readonly freshMegabytes: Partial<Record<EngineName, number>> = {};
  readonly #readings = new Map<string, Partial<Record<EngineName, number[]>>>();
  readonly #filled = new Set<string>();
  /** Every broker of this run, so that none is left behind. */
  readonly #made: Broker[] = [];
  #shared: Broker[] | null = null;
  #topics = 0;
  #isClosed = false;
  hasFailed = false;

  constructor(settings: Settings) {
    this.settings = settings;
  }

  get kafkaJars(): string {
    if (this.settings.jars === null) throw new Error("Kafka's tools are not on this machine");
    return this.settings.jars;
  }

  /** Scales a count for a smaller or larger run. */
  count(full: number): number {
    return Math.max(1, Math.round(full * this.settings.scale));
  }

  say(text: string): void {
    process.stderr.write(`  ${text}\n`);
  }

  note(text: string): void {
    this.notes.push(text);
    this.say(text);
  }

  /** Notes that a load has failed. The run continues with the other loads. */
  fail(text: string): void {
    this.hasFailed = true;
    this.note(text);
  }

  topicName(): string {
    return `bench-${++this.#topics}`;
  }

  /** The brokers that the loads share: both up during the whole run. */
  async shared(): Promise<readonly Broker[]> {
    if (this.#shared !== null) return this.#shared;
    this.#shared = await this.#startAll();
    await sleep(IDLE_MS);
    for (const broker of this.#shared) this.freshMegabytes[broker.name] = broker.residentMegabytes();
    return this.#shared;
  }

  /** Runs `use` with dedicated brokers, which are removed afterwards. */
  async withBrokers(
    use: (brokers: readonly Broker[]) => Promise<void>,
    protection?: SecuritySetup,
    engines = this.settings.engines,
  ): Promise<void> {
    const brokers = await this.#startAll(protection, engines);
    try {
      await use(brokers);
    } finally {
      for (const broker of brokers) {
        await broker.stop();
        broker.remove();
      }
    }
  }

  async makeBroker(engine: Engine, protection?: SecuritySetup): Promise<Broker> {
    const broker = await Broker.make(engine, this.settings.directory, protection);
    this.#made.push(broker);
    return broker;
  }

  /** Runs `use` with one dedicated broker, for loads that restart it. */
  async withBroker<T>(engine: Engine, use: (broker: Broker) => Promise<T>, protection?: SecuritySetup): Promise<T> {
    const broker = await this.makeBroker(engine, protection);
    try {
      return await use(broker);
    } finally {
      await broker.stop();
      broker.remove();
    }
  }

  /** Runs `use` for each engine. A failure is recorded and does not affect the other engine. */
  async eachEngine(what: string, use: (engine: Engine) => Promise<void>): Promise<void> {
    for (const engine of this.settings.engines) {
      try {
        await use(engine);
      } catch (error) {
        this.fail(`${what}, ${engine.name}: ${(error as Error).message}`);
      }
    }
  }

  /** Runs `prepare` once per broker and name: data that several loads read. */
  async once(broker: Broker, name: string, prepare: () => Promise<void>): Promise<void> {
    const key = `${broker.bootstrap} ${name}`;
    if (this.#filled.has(key)) return;
    await prepare();
    this.#filled.add(key);
    settleDisk();
  }

  /**
   * Measures a load on the given brokers, or on the shared ones. A broker on which a run fails is restarted, so that
   * the remains of that run do not disturb the next load.
   */
  async measure(what: string, load: SharedLoad, given?: readonly Broker[]): Promise<void> {
    const brokers = given ?? (await this.shared());
    const broken = new Set<EngineName>();
    const run = async (broker: Broker, label: string): Promise<{ readings: Readings; cpuSeconds: number } | null> => {
      if (broken.has(broker.name)) return null;
      this.say(`${what}: ${broker.name}, ${label}`);
      settleDisk();
      touchMemory(this.settings.directory, this.settings.scale);
      try {
        const cpuBefore = broker.cpuSeconds();
        const readings = await within(this.settings.timeoutMs, 'the run', load.run(broker, this));
        return { readings, cpuSeconds: broker.cpuSeconds() - cpuBefore };
      } catch (error) {
        broken.add(broker.name);
        this.fail(`${what}, ${broker.name}: ${(error as Error).message}`);
        await this.#recover(broker);
        return null;
      }
    };
    for (const broker of brokers) {
      const cpuOfRun = async (count: number) => (await run(broker, `warm-up ${count}`))?.cpuSeconds ?? null;
      if (this.settings.quick) await cpuOfRun(1);
      else if (!(await warmUp(cpuOfRun)))
        this.note(`${what}, ${broker.name}: still not warm after ${MAX_WARM_UPS} runs`);
    }
    for (let round = 1; round <= this.settings.runs; round++) {
      // Reverse the order in every round.
      for (const broker of round % 2 === 0 ? brokers : [...brokers].reverse()) {
        const result = await run(broker, `run ${round}`);
        if (result !== null) this.record(broker.name, result.readings);
        if (broker.name === 'kts' && load.baseline !== undefined) this.record('kts', await load.baseline(this));
      }
    }
    this.report(load.rows);
  }

  record(engine: EngineName, readings: Readings): void {
    for (const [key, value] of Object.entries(readings)) {
      let runs = this.#readings.get(key);
      if (runs === undefined) {
        runs = {};
        this.#readings.set(key, runs);
      }
      const values = runs[engine] ?? [];
      values.push(value);
      runs[engine] = values;
    }
  }

  report(rows: readonly Row[]): void {
    for (const row of rows) {
      const outcome = judge(row, (this.#readings.get(row.key) ?? {}) as Runs);
      if (this.outcomes.length === 0)
        process.stdout.write(`${headLine('former' in outcome.runs ? 'former' : 'Kafka')}\n`);
      this.outcomes.push(outcome);
      process.stdout.write(`${outcomeLine(outcome)}\n`);
    }
  }

  /** Stops all brokers and removes their files. */
  async close(): Promise<void> {
    this.#isClosed = true;
    killPrograms();
    for (const broker of this.#made) await broker.stop();
    fs.rmSync(this.settings.directory, { recursive: true, force: true });
  }

  /** A file with `lines` lines, the same for all runs. Files of equal length are distinguished by their first line. */
  inputFile(lines: number, lineAt: (index: number) => string): string {
    const file = path.join(this.settings.directory, `lines-${lines}-${crc32(lineAt(0))}`);
    if (fs.existsSync(file)) return file;
    const handle = fs.openSync(file, 'w');
    for (let at = 0; at < lines; at += 10_000) {
      const chunk = Array.from({ length: Math.min(10_000, lines - at) }, (_, i) => `${lineAt(at + i)}\n`);
      fs.writeSync(handle, chunk.join(''));
    }
    fs.closeSync(handle);
    return file;
  }

  async #recover(broker: Broker): Promise<void> {
    killPrograms();
    if (this.#isClosed) return;
    this.note(`${broker.name} was restarted after that failure, so its next load starts with less warm-up`);
    await broker.restart().catch((error) => this.#failed(broker.engine, error));
  }

  async #startAll(protection?: SecuritySetup, engines = this.settings.engines): Promise<Broker[]> {
    const started: Broker[] = [];
    for (const engine of engines) {
      const broker = await this.makeBroker(engine, protection).catch((error) => this.#failed(engine, error));
      if (broker === null) continue;
      const ready = await broker
        .start(protection?.variables, this.settings.timeoutMs)
        .catch((error) => this.#failed(engine, error));
      if (ready !== null) started.push(broker);
    }
    return started;
  }

  #failed(engine: Engine, error: unknown): null {
    this.fail(`${engine.name}: ${(error as Error).message}`);
    return null;
  }
}

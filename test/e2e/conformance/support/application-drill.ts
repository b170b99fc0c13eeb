/**
 * Runs a transactional application while its process, the broker or both are killed. Its input is numbered records, and
 * its progress is its group's committed offset.
 */
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../../../src/entry/client.ts';
import { Application } from './application.ts';
import { type Home, makeHome, type RunningNode, startNode, TARGET } from './node.ts';
import { RawProducer } from './raw-producer.ts';
import { kafkaOk } from './tools.ts';

export const PROGRESS_MS = 120_000;
const VICTIMS = ['program', 'broker', 'both'] as const;
/** Produce more slowly for Kafka, whose long restarts would otherwise build up hours of input. */
const PAUSE_MS = TARGET === 'kafka' ? 1000 : 20;
/** The number of records processed between two kills. */
const STEP = 50;

export interface DrillPlan {
  readonly classPath: string;
  readonly main: string;
  readonly group: string;
  readonly input: string;
  readonly output: string;
  readonly value: (record: number) => string;
}

export class ApplicationDrill {
  readonly #plan: DrillPlan;
  readonly #home: Home;
  #node: RunningNode;
  #application: Application;

  private constructor(plan: DrillPlan, home: Home, node: RunningNode) {
    this.#plan = plan;
    this.#home = home;
    this.#node = node;
    this.#application = this.#start();
  }

  static async start(plan: DrillPlan): Promise<ApplicationDrill> {
    const home = await makeHome({ 'transaction.state.log.num.partitions': '3', 'log.cleaner.backoff.ms': '1000' });
    const node = await startNode(home);
    await using client = connect({ bootstrapServers: home.bootstrap, logger: null });
    await client.createTopics([
      { name: plan.input, partitions: 1 },
      { name: plan.output, partitions: 2 },
    ]);
    return new ApplicationDrill(plan, home, node);
  }

  async close(): Promise<void> {
    await this.#application.kill();
    await this.#node.kill();
    this.#home.remove();
  }

  #start(): Application {
    const state = path.join(this.#home.logDirectory, '..', 'application');
    return new Application(this.#plan.classPath, this.#plan.main, [this.#home.bootstrap, state]);
  }

  /** Returns the number of input records once the application has processed them all. */
  async run(kills: number): Promise<number> {
    const producer = new RawProducer({
      bootstrap: this.#home.bootstrap,
      topic: this.#plan.input,
      batchSize: (batch) => 1 + ((batch * 7) % 5),
      value: (record) => Buffer.from(this.#plan.value(record)),
      pauseMs: PAUSE_MS,
    });
    const producing = producer.run();
    producing.catch(() => {});
    for (let kill = 0; kill < kills; kill++) {
      await this.#until((await this.#progress()) + STEP);
      await sleep((kill * 37) % 150);
      await this.#kill(VICTIMS[kill % VICTIMS.length] as (typeof VICTIMS)[number]);
    }
    producer.stop();
    await producing;
    await this.#until(producer.acknowledged);
    return producer.acknowledged;
  }

  async #progress(): Promise<number> {
    await using client = connect({ bootstrapServers: this.#home.bootstrap, logger: null });
    const offsets = await client.admin.groupOffsets(this.#plan.group).catch(() => null);
    return offsets?.get(`${this.#plan.input}-0`)?.offset ?? 0;
  }

  async #until(offset: number): Promise<void> {
    const deadline = Date.now() + PROGRESS_MS;
    while ((await this.#progress()) < offset) {
      const { output, isRunning } = this.#application;
      if (!isRunning) throw new Error(`the program ended: ${output.slice(-3000)}`);
      if (Date.now() > deadline) throw new Error(`no progress to ${offset}: ${output.slice(-3000)}`);
      await sleep(200);
    }
  }

  async #kill(victim: (typeof VICTIMS)[number]): Promise<void> {
    if (victim !== 'program') await this.#node.kill();
    if (victim !== 'broker') await this.#application.kill();
    if (victim !== 'program') this.#node = await startNode(this.#home);
    if (victim !== 'broker') this.#application = this.#start();
  }

  /** Lines of key and value, as Kafka's own consumer reads what is committed. */
  async committed(atLeast: number): Promise<readonly (readonly [string, string])[]> {
    const from = ['--bootstrap-server', this.#home.bootstrap, '--topic', this.#plan.output, '--from-beginning'];
    const how = ['--isolation-level', 'read_committed', '--timeout-ms', '5000'];
    const deadline = Date.now() + PROGRESS_MS;
    for (;;) {
      const text = await kafkaOk('console-consumer', [...from, ...how, '--formatter-property', 'print.key=true']);
      const lines = text.trim().split('\n');
      // The last transaction may still be ending.
      if (lines.length < atLeast && Date.now() < deadline) continue;
      return lines.map((line) => line.split('\t') as [string, string]);
    }
  }
}

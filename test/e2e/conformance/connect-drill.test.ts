/**
 * A worker copies tables through the PostgreSQL source and the JDBC sink during migrations, kills and a failover. The copies
 * must equal the tables, unless a status says why not. KTS_TEST_SEED is the first seed, and KTS_TEST_RUNS the number of seeds.
 */
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, describe, expect, it } from 'vitest';
import { Seeded } from '../../../src/base/seeded.ts';
import { HAS_POSTGRES } from '../../support/postgres.ts';
import { Application } from './connect-drill/application.ts';
import { type Deployment, deploy, startStandby } from './connect-drill/deployment.ts';
import { gaps } from './connect-drill/events.ts';
import { Operator } from './connect-drill/operator.ts';

const FIRST_SEED = Number(process.env['KTS_TEST_SEED'] ?? 1);
const SEEDS = Array.from({ length: Number(process.env['KTS_TEST_RUNS'] ?? 4) }, (_, i) => FIRST_SEED + i);
/** The seeds of a group share the processes and their faults. A seed that runs alone still gets its group's faults. */
const GROUP_SIZE = 10;
const MAX_FAULT_DELAY_MS = 1200;
const COMMAND = 'KTS_TEST_RUNS=1 npx vitest run test/e2e/conformance/connect-drill.test.ts';

class Group {
  /** The seeds that have not failed. */
  readonly operators = new Map<number, Operator>();
  readonly failures: string[] = [];
  readonly #deployment: Deployment;
  readonly #number: number;
  readonly #random: Seeded;

  constructor(number: number, seeds: readonly number[], deployment: Deployment) {
    this.#deployment = deployment;
    this.#number = number;
    this.#random = new Seeded(`group ${number}`);
    for (const seed of seeds) this.operators.set(seed, new Operator(new Application(seed, deployment), deployment));
  }

  async run(): Promise<void> {
    const [deployment, random] = [this.#deployment, this.#random];
    await this.#each(({ application }) => application.create());
    await this.#each((operator) => Promise.all([operator.start(), operator.application.write(20)]));
    await this.#each((operator) => operator.awaitSource());
    const killWorker = () => this.#during('runEvents', 'the worker is killed', () => this.#killWorker());
    const rounds = [
      ...(this.#number % 3 === 0 ? [killWorker] : []),
      () => this.#during('runEvents', 'the broker is killed', deployment.killBroker),
      // A migration cannot be repeated after a lost connection.
      () =>
        this.#during('write', 'PostgreSQL crashes', () =>
          Promise.all([deployment.primary.restart(), deployment.warehouse.restart()]),
        ),
      () => this.#failOver(),
    ];
    while (rounds.length > 0) await rounds.splice(random.int(rounds.length), 1)[0]?.();
    // The warnings of the earlier rounds must survive this kill.
    await killWorker();
    await this.#each((operator) => operator.repair());
  }

  async #killWorker(): Promise<void> {
    await this.#deployment.killWorker();
    if (this.#number % 4 !== 0) return;
    // A second kill hits the recovery from the first.
    await sleep(this.#random.int(4 * MAX_FAULT_DELAY_MS));
    await this.#deployment.killWorker();
  }

  async #during(load: 'runEvents' | 'write', name: string, fault: () => Promise<unknown>): Promise<void> {
    const loaded = this.#each(({ application }) =>
      load === 'write' ? application.write(20) : application.runEvents(),
    );
    await sleep(this.#random.int(MAX_FAULT_DELAY_MS));
    this.#log(name);
    await Promise.all([fault(), loaded]);
    await this.#each((operator) => operator.judge());
  }

  async #failOver(): Promise<void> {
    const deployment = this.#deployment;
    const { primary } = deployment;
    const applications = [...this.operators.values()].map(({ application }) => application);
    const slots = applications.filter(({ failover }) => failover !== 'without a slot').map(({ name }) => name);
    const standby = await startStandby(primary, slots);
    await this.#each((operator) => operator.awaitSource().then(() => operator.application.write(5)));
    await standby.catchUp(primary);
    await standby.promote();
    this.#log('the standby is promoted');
    await this.#each(async (operator) => {
      await operator.application.diverge();
      if (operator.application.failover === 'lagging') await operator.awaitSource();
    });
    const switchOver = async (): Promise<void> => {
      await primary.stop();
      deployment.primary = standby;
      await this.#each(({ application }) => application.write(15));
    };
    if (this.#number % 10 === 5) {
      this.#log('the worker is killed with the primary');
      for (const { injected } of applications) injected.push({ affects: '*', reports: gaps('failover') });
      await deployment.killWorker(switchOver);
    } else await switchOver();
    await this.#each((operator) => operator.judge());
  }

  #log(text: string): void {
    for (const { application } of this.operators.values()) application.log(text);
  }

  /** Runs a step for all seeds at once. A seed that fails prints its trace and leaves the group. */
  async #each(step: (operator: Operator) => Promise<unknown>): Promise<void> {
    const steps = [...this.operators].map(([seed, operator]) =>
      step(operator).catch((error: unknown) => {
        const { name, trace } = operator.application;
        const log = this.#deployment
          .workerLog()
          .split('\n')
          .filter((line) => line.includes(`${name}-`) && !/probe|assigned/.test(line));
        const failure = `seed ${seed}: ${error}\nRepeat it with: KTS_TEST_SEED=${seed} ${COMMAND}`;
        process.stdout.write([failure, ...trace, "The worker's log:", ...log.slice(-15), '\n'].join('\n'));
        this.failures.push(failure);
        this.operators.delete(seed);
      }),
    );
    await Promise.all(steps);
  }
}

describe.skipIf(!HAS_POSTGRES)('a copy of PostgreSQL tables', () => {
  const outcomes = new Map<number, string>();

  afterAll(() => {
    const groups = Map.groupBy(SEEDS, (seed) => outcomes.get(seed) ?? 'failed');
    for (const [outcome, { length }] of groups)
      process.stdout.write(`${length} of ${SEEDS.length} seeds: ${outcome}\n`);
  });

  for (const [number, seeds] of Map.groupBy(SEEDS, (seed) => Math.ceil(seed / GROUP_SIZE))) {
    it(`is exact, or a status says why not (seeds ${seeds[0]} to ${seeds.at(-1)})`, { timeout: 900_000 }, async () => {
      const group = new Group(number, seeds, await deploy());
      await group.run();
      for (const [seed, { outcome }] of group.operators) outcomes.set(seed, outcome);
      expect(group.failures).toEqual([]);
    });
  }
});

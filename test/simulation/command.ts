/** The command line of the simulation: runs seeds of some or all scenarios, and prints how to repeat each failure. */
import { randomInt } from 'node:crypto';
import { parseArgs } from 'node:util';
import { commandOf, type Run, SCENARIO_NAMES, SCENARIOS, type ScenarioName } from './scenarios.ts';
import type { SeedRunner } from './seed-runner.ts';

const USAGE = `usage: npm run simulate -- [SCENARIO...] [--minutes N] [--runs N] [--seed FIRST] [--options JSON] [--trace]
scenarios: ${SCENARIO_NAMES.join(', ')}`;

interface Tally {
  readonly scenario: ScenarioName;
  seeds: number;
  failures: number;
  elapsedMs: number;
}

function parseNumber(option: string, text: string | undefined, format = /^\d+$/): number | undefined {
  if (text !== undefined && !format.test(text)) throw new Error(`invalid number '${text}' for --${option}`);
  return text === undefined ? undefined : Number(text);
}

function parseScenario(word: string, options: object = {}): ScenarioName {
  const scenario = SCENARIO_NAMES.find((name) => name === word);
  if (scenario === undefined) throw new Error(`unknown scenario '${word}'`);
  const known: readonly string[] = SCENARIOS[scenario].optionNames;
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new Error(`the scenario ${scenario} has no option '${unknown}'; it has ${known.join(', ') || 'none'}`);
  return scenario;
}

function parse(args: readonly string[]) {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      minutes: { type: 'string' },
      runs: { type: 'string' },
      seed: { type: 'string' },
      options: { type: 'string' },
      trace: { type: 'boolean', default: false },
    },
  });
  const options = values.options === undefined ? undefined : (JSON.parse(values.options) as object);
  const minutes = parseNumber('minutes', values.minutes, /^\d+(\.\d+)?$/);
  return {
    scenarios: [...new Set(positionals.length > 0 ? positionals : SCENARIO_NAMES)].map((word) =>
      parseScenario(word, options),
    ),
    options,
    firstSeed: parseNumber('seed', values.seed) ?? randomInt(1_000_000_000),
    runs: parseNumber('runs', values.runs) ?? (minutes === undefined ? 1 : Number.POSITIVE_INFINITY),
    durationMs: (minutes ?? Number.POSITIVE_INFINITY) * 60_000,
    trace: values.trace ? (line: string) => console.log(line) : undefined,
  };
}

function printSummary(tallies: readonly Tally[], failed: readonly Run[]): void {
  const printRow = (name: string, ...cells: (string | number)[]) =>
    console.log(name.padEnd(10) + cells.map((cell) => String(cell).padStart(10)).join(''));
  if (failed.length > 0) {
    console.log('\nRepeat each failure, fix its cause, and add its seed to test/simulation/failed-seeds.ts:');
    for (const run of failed) console.log(`  ${commandOf(run)}`);
  }
  printRow('\nscenario  ', 'seeds', 'failures', 'seconds');
  for (const { scenario, seeds, failures, elapsedMs } of tallies)
    printRow(scenario, seeds, failures, Math.round(elapsedMs / 1_000));
}

/** Returns the exit code. */
export async function main(args: readonly string[], runner: Pick<SeedRunner, 'run'>): Promise<number> {
  let plan: ReturnType<typeof parse>;
  try {
    plan = parse(args);
  } catch (error) {
    console.error(`${(error as Error).message}\n${USAGE}`);
    return 2;
  }
  const { scenarios, options, firstSeed, runs, durationMs, trace } = plan;
  const tallies = scenarios.map((scenario): Tally => ({ scenario, seeds: 0, failures: 0, elapsedMs: 0 }));
  const failed: Run[] = [];
  const untilMs = performance.now() + durationMs;
  while (performance.now() < untilMs) {
    // The scenario that has had the least time is next, so that slow seeds do not take the time of fast ones.
    const [tally] = tallies.filter(({ seeds }) => seeds < runs).sort((a, b) => a.elapsedMs - b.elapsedMs);
    if (tally === undefined) break;
    const run = { scenario: tally.scenario, seed: firstSeed + tally.seeds++, options };
    const startedMs = performance.now();
    const { failure, ...details } = await runner.run(run, trace);
    tally.elapsedMs += performance.now() - startedMs;
    const title = `${run.scenario} seed ${run.seed}`;
    if (failure !== null) {
      tally.failures++;
      failed.push(run);
      console.log(`${title} FAILED: ${failure}\n  ${commandOf(run)}`);
    } else if (runs !== Number.POSITIVE_INFINITY) console.log(`${title} passed: ${JSON.stringify(details)}`);
  }
  printSummary(tallies, failed);
  return failed.length === 0 ? 0 : 1;
}

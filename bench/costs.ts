/** Counts the work of requests and starts without a clock, and compares it with costs.json. Run: npm run costs */
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { type Costs, compareCosts, comparisonLine, isFailure, mergeCosts, TOLERANCE_PERCENT } from './costs/compare.ts';
import { measureCosts, obstacleToCounting } from './costs/scenarios.ts';

const ROOT = path.resolve(import.meta.dirname, '..');
const FILE = 'bench/costs.json';
const UPDATE = 'npm run costs -- --update';
const ATTEMPTS = 3;

const print = (line: string): void => void process.stdout.write(`${line}\n`);

/** A disturbance adds work or ends a run, so a count has risen only if it is too high in every attempt. */
async function measureLowest(root: string, recorded: Costs): Promise<Costs> {
  let lowest: Costs | undefined;
  for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
    try {
      lowest = mergeCosts(lowest ?? {}, await measureCosts(root), Math.min);
      const failures = compareCosts(recorded, lowest).filter(isFailure);
      if (failures.length === 0) break;
      print(`attempt ${attempt} of ${ATTEMPTS}: ${failures.map(({ title }) => title).join('; ')}`);
    } catch (error) {
      print(`attempt ${attempt} of ${ATTEMPTS}: ${(error as Error).message}`);
    }
  }
  if (lowest === undefined) throw new Error('the costs could not be counted');
  return lowest;
}

function printTable(recorded: Costs, measured: Costs): void {
  print(`${'recorded'.padStart(52)}${'measured'.padStart(12)}`);
  for (const comparison of compareCosts(recorded, measured)) print(comparisonLine(comparison));
  for (const scenario of Object.keys(recorded)) {
    if (!(scenario in measured)) print(`left out: the costs of '${scenario}', because the node did not take that path`);
  }
}

async function check(root: string, recorded: Costs): Promise<void> {
  const measured = await measureLowest(root, recorded);
  printTable(recorded, measured);
  const comparisons = compareCosts(recorded, measured);
  const failures = comparisons.filter(isFailure);
  if (failures.length > 0) {
    print(`\nMore than ${TOLERANCE_PERCENT}% above ${FILE}: ${failures.map(({ title }) => title).join('; ')}.`);
    print(`Remove the added work. If it is needed, run '${UPDATE}' and give the reason in the commit.`);
    process.exitCode = 1;
  } else if (comparisons.some(({ verdict }) => verdict === 'fallen')) {
    print(`\n${FILE} is stale: a count has fallen by more than ${TOLERANCE_PERCENT}%. Keep the gain with '${UPDATE}'.`);
  }
  print(`${comparisons.length - failures.length} passed, ${failures.length} failed`);
}

/** Records the higher counts of two runs, because one that is too low would fail every later check. */
async function update(root: string, recorded: Costs): Promise<void> {
  const measured = mergeCosts(await measureCosts(root), await measureCosts(root), Math.max);
  printTable(recorded, measured);
  fs.writeFileSync(path.join(ROOT, FILE), `${JSON.stringify({ ...recorded, ...measured }, null, 2)}\n`);
  print(`\nUpdated ${FILE}.`);
}

const { values } = parseArgs({ options: { update: { type: 'boolean' }, kts: { type: 'string', default: ROOT } } });
const obstacle = obstacleToCounting();
if (obstacle === null) {
  const recorded = JSON.parse(fs.readFileSync(path.join(ROOT, FILE), 'utf8')) as Costs;
  await (values.update ? update : check)(values.kts, recorded);
} else {
  print(`left out: the costs of requests and starts, because ${obstacle}`);
  if (values.update) process.exitCode = 1;
}

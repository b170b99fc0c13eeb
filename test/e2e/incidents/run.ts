/** Measures what `kts cluster doctor` says about each case of the catalogue. README.md lists the options. */
import path from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { incidentsOf } from '../../../src/addons/diagnosis/incidents.ts';
import type { Finding } from '../../../src/entry/client.ts';
import { KTS_SOURCE } from '../../support/kts-source.ts';
import { KTS_BIN } from '../cluster/support/nodes.ts';
import { CATALOGUE } from './catalogue/all.ts';
import { Scene, startCluster } from './scene.ts';
import { about, type Case, diagnose, doctor, judge, stage } from './trial.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    only: { type: 'string' },
    parallel: { type: 'string', default: '1' },
    bin: { type: 'string' },
    'bootstrap-server': { type: 'string' },
    verbose: { type: 'boolean', default: false },
  },
});
const shared = values['bootstrap-server'];
const bin = path.resolve(values.bin ?? KTS_BIN);

function fail(message: string): never {
  console.error(message);
  process.exit(2);
}

function select(): Case[] {
  const available = CATALOGUE.filter(({ brokers }) => shared === undefined || brokers === undefined);
  const find = (name: string) =>
    available.find((one) => one.name === name) ??
    fail(`cannot stage '${name}'; choose from ${available.map((one) => one.name).join(', ')}`);
  return values.only?.split(',').map(find) ?? available;
}

const nameOf = ({ cause, severity }: Finding) => (severity === 'notice' ? `(${cause})` : cause);

async function runTrial(one: Case): Promise<readonly [verdict: string, details: string]> {
  await using scene = new Scene(one.name, shared ?? (await startCluster(one.brokers ?? [{}], bin)), bin);
  const verify = await stage(one, scene);
  const [all, text] = await Promise.all([diagnose(scene, positionals), values.verbose && doctor(scene, positionals)]);
  await verify();
  const findings = shared === undefined ? all : about(one, all);
  const causes = incidentsOf(findings)
    .map(({ lead, related }) => [lead, ...related].map(nameOf).join(' + '))
    .join(', ');
  return [judge(one, findings), text ? `${causes}\n${JSON.stringify(findings)}\n${text}` : causes];
}

if (!/^[1-9]\d*$/.test(values.parallel)) fail(`--parallel must be a positive integer, not '${values.parallel}'`);
if (values.bin === undefined) process.env['KTS_SOURCE'] = KTS_SOURCE;
// Each cluster adds an exit listener.
process.setMaxListeners(0);
const queue = select().values();
const counts: Record<string, number> = {};
await Promise.all(
  Array.from({ length: Number(values.parallel) }, async () => {
    for (const one of queue) {
      const [verdict, details] = await runTrial(one).catch((error) => ['not staged', String(error)] as const);
      counts[verdict] = (counts[verdict] ?? 0) + 1;
      console.log(`${verdict.padEnd(14)}  ${one.name.padEnd(23)}  ${details}`);
    }
  }),
);
console.table(counts);
const PASSING = ['cause named', 'noticed', 'symptom only', 'no alarm'];
// A KafkaJS consumer that has crashed may still be waiting to restart.
process.exit(Object.keys(counts).every((verdict) => PASSING.includes(verdict)) ? 0 : 1);

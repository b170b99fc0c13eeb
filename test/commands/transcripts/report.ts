/**
 * `npm run transcripts`: replays all recorded runs of Kafka's tools in both modes. It reports how many match in strict
 * mode, each difference with its reason, and what default mode prints for the runs that fail.
 */
import type { StopReason } from '../../../src/cli/command.ts';
import type { ToolRun } from '../../support/run-tool.ts';
import type { TranscriptCase } from '../../support/transcripts.ts';
import { DIFFERENT, DIFFERENT_BY_BROKER, ELSEWHERE, TIMING_DEPENDENT } from './known-differences.ts';
import { difference, play } from './replay.ts';
import { isPlayed, reasonIn, recordedIn, SCENARIOS, type Scenario } from './scenarios.ts';
import { embeddedWorld, type World } from './world.ts';

/** A command that runs longer than this in default mode is assumed to run until it is stopped. */
const DEFAULT_MODE_LIMIT_MS = 3_000;
const TERMINAL = 'in a terminal: test/e2e/conformance/terminal.test.ts';
const NEEDS: Readonly<Record<string, string>> = {
  configs: 'quotas and credentials',
  acls: 'an authorizer',
  'consumer-groups': 'a group of the consumer protocol',
  transactions: 'transactions',
  'share-groups': 'share groups',
  'streams-groups': 'groups of Kafka Streams',
};
const ELSEWHERE_PLAYED = 'against Apache Kafka, test/e2e/conformance/transcripts.test.ts';

const INTENTIONAL = { ...DIFFERENT, ...DIFFERENT_BY_BROKER, ...TIMING_DEPENDENT };

interface Row {
  readonly file: string;
  readonly test: TranscriptCase;
  strict: 'same' | 'different' | 'unexpected';
  defaultRun?: ToolRun | 'runs on';
}

type Play = (scenario: Scenario, test: TranscriptCase, world: World) => Promise<void>;

async function playAll(what: Play): Promise<void> {
  await using world = await embeddedWorld();
  for (const scenario of SCENARIOS) {
    await scenario.prepare?.(world);
    const one = async (test: TranscriptCase) => {
      if (!isPlayed(test, world)) return;
      await scenario.before?.(world, test);
      await what(scenario, (await scenario.adapt?.(test, world)) ?? test, world);
    };
    if (scenario.isConcurrent) await Promise.all(scenario.cases.map(one));
    else for (const test of scenario.cases) await one(test);
    await scenario.after?.();
  }
}

const rows = new Map<string, Row>();
const keyOf = (scenario: Scenario, { id }: TranscriptCase) => `${scenario.file} ${id}`;

await playAll(async (scenario, test, world) => {
  const found = difference(test, await play(test, world.values), world.values);
  const isIntentional = reasonIn(INTENTIONAL, scenario.file, test.id) !== undefined;
  const strict = found === undefined ? 'same' : isIntentional ? 'different' : 'unexpected';
  rows.set(keyOf(scenario, test), { file: scenario.file, test, strict });
});

await playAll(async (scenario, test, world) => {
  const row = rows.get(keyOf(scenario, test));
  // Without a file, default mode would start a trial broker.
  if (row === undefined || (scenario.file === 'server-start' && test.argv.length === 1)) return;
  let stop: (why: StopReason) => void = () => undefined;
  const timer = setTimeout(() => {
    row.defaultRun = 'runs on';
    stop('SIGTERM');
  }, DEFAULT_MODE_LIMIT_MS);
  const run = await play({ ...test, end: undefined }, world.values, {
    mode: 'default',
    env: { KTS_BOOTSTRAP_SERVER: 'localhost:1' },
    onStart: (given) => {
      stop = given;
    },
  });
  clearTimeout(timer);
  row.defaultRun ??= run;
});

const print = (line = '') => process.stdout.write(`${line}\n`);
const cut = (text: string) => text.replaceAll('|', '\\|').trim().slice(0, 150);
const named = (file: string, id: string) => `${file} ${id}`;

function firstError(test: TranscriptCase): string {
  const lines = [...test.stderr, ...test.stdout, ...test.log].map((line) => line.trim());
  return lines.find((line) => line !== '' && !line.startsWith('<') && !line.startsWith('WARN')) ?? '';
}

function defaultRunText(defaultRun: Row['defaultRun']): string {
  if (defaultRun === undefined) return '| starts a trial broker |';
  if (defaultRun === 'runs on') return '| works, until it is stopped |';
  const says =
    defaultRun.stderr.trim() === '' ? (defaultRun.exitCode === 0 ? '(works)' : '') : defaultRun.stderr.trim();
  return `${defaultRun.exitCode} | ${cut(says.replace(/\s*\n\s*/g, ' / '))} |`;
}

const left: string[] = [];
let same = 0;
print('| file | recorded | same | intentionally different | different | elsewhere |');
print('|---|---|---|---|---|---|');
for (const file of new Set(SCENARIOS.map((scenario) => scenario.file))) {
  const recorded = recordedIn(file);
  const played = recorded.flatMap(({ id }) =>
    [...rows.values()].filter((row) => row.file === file && row.test.id === id),
  );
  const count = (kind: Row['strict']) => played.filter((row) => row.strict === kind).length;
  const moved = recorded.length - played.length;
  same += count('same');
  print(
    `| ${file} | ${recorded.length} | ${count('same')} | ${count('different')} | ${count('unexpected')} | ${moved} |`,
  );
  for (const test of recorded) {
    if (rows.has(named(file, test.id))) continue;
    const reason =
      reasonIn(ELSEWHERE, file, test.id) ??
      (test.isTerminal ? TERMINAL : `needs ${NEEDS[test.argv[0] as string]}: ${ELSEWHERE_PLAYED}`);
    left.push(`- ${named(file, test.id)}: ${reason}`);
  }
}
const unexpected = [...rows.values()].filter((row) => row.strict === 'unexpected');
print(
  `\n${same} the same, ${rows.size - same - unexpected.length} different on purpose, ${unexpected.length} different`,
);

print('\n## Different on purpose\n');
for (const { file, test, strict } of rows.values()) {
  if (strict === 'different') print(`- ${named(file, test.id)}: ${reasonIn(INTENTIONAL, file, test.id)}`);
}
for (const { file, test } of unexpected) print(`- UNEXPECTED: ${named(file, test.id)}`);
print('\n## Played elsewhere\n');
for (const line of left) print(line);

print('\n## Failures in strict mode and in default mode\n');
print('| run | Kafka and strict: code | its first line | default mode: code | its message |');
print('|---|---|---|---|---|');
for (const { file, test, defaultRun } of rows.values()) {
  const fails = test.exitCode !== 0 || test.stdout.some((line) => /^(?:Error|\* Group)/.test(line));
  if (!fails || test.end !== undefined) continue;
  print(`| ${named(file, test.id)} | ${test.exitCode} | ${cut(firstError(test))} | ${defaultRunText(defaultRun)}`);
}
process.exitCode = unexpected.length === 0 ? 0 : 1;

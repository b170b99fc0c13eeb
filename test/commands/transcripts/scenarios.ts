/**
 * Groups the recorded runs of Kafka's tools into scenarios. A scenario is a sequence of runs that share broker state,
 * together with its setup. Scenarios are replayed in strict mode against kts (npm test) and against Apache Kafka
 * (conformance tests).
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '../../../src/entry/client.ts';
import { runTool } from '../../support/run-tool.ts';
import { readTranscript, substitute, type TranscriptCase } from '../../support/transcripts.ts';
import { adminScenarios } from './admin-scenarios.ts';
import { clusterScenarios } from './cluster-scenarios.ts';
import { dumpLogScenario } from './file-scenarios.ts';
import { ELSEWHERE } from './known-differences.ts';
import { PERF_TOOLS, perfScenarios } from './perf-scenarios.ts';
import { SHORT_TIMEOUT_MS } from './replay.ts';
import { shellScenarios } from './shell-scenarios.ts';
import { SMALL_TOOLS, toolScenarios } from './tool-scenarios.ts';
import { deleteTopics, runKts, type World } from './world.ts';

export interface Scenario {
  readonly title: string;
  /** The name of the file of recorded runs. */
  readonly file: string;
  readonly cases: readonly TranscriptCase[];
  /** The scenario needs no broker, so replaying it against Apache Kafka would add nothing. */
  readonly isLocal?: boolean;
  /** The runs are slow and independent, so they run concurrently. */
  readonly isConcurrent?: boolean;
  readonly prepare?: (world: World) => Promise<void>;
  /** Runs immediately before each recorded run. */
  readonly before?: (world: World, test: TranscriptCase) => Promise<void>;
  readonly after?: () => Promise<void>;
  /** Adapts a recorded run to this world. */
  readonly adapt?: (test: TranscriptCase, world: World) => Promise<TranscriptCase> | TranscriptCase;
}

const TOOLS = new Set([
  ...['topics', 'console-producer', 'console-consumer', 'consumer-groups', 'storage', 'server-start'],
  ...['configs', 'acls'],
  ...['leader-election', 'reassign-partitions'],
  ...['get-offsets', 'broker-api-versions', 'metadata-quorum', 'features', 'dump-log', 'metadata-shell'],
  ...SMALL_TOOLS,
  ...PERF_TOOLS,
]);

/** Returns the runs of a file that are replayed in scenarios. */
function casesOf(file: string): TranscriptCase[] {
  return recordedIn(file).filter(({ id, isTerminal }) => !isTerminal && reasonIn(ELSEWHERE, file, id) === undefined);
}

/** Returns all runs in a file whose tools kts implements. */
export function recordedIn(file: string): TranscriptCase[] {
  return readTranscript(file).filter(({ argv }) => TOOLS.has(argv[0] as string));
}

/** Looks up a run in a table whose keys are `RUN` or `FILE RUN`. */
export function reasonIn(table: Readonly<Record<string, string>>, file: string, id: string): string | undefined {
  return table[`${file} ${id}`] ?? table[id];
}

/** Returns whether the run can be replayed against this kind of broker. */
export function isPlayed({ argv }: TranscriptCase, { isKafka }: Pick<World, 'isKafka'>): boolean {
  // The Kafka world has only one broker, which has an authorizer.
  return !isKafka || !argv.includes('<NO_AUTHORIZER>');
}

/** Substitutes the actual topic id, which the recordings do not contain. */
async function withTopicId(test: TranscriptCase, world: World): Promise<TranscriptCase> {
  if (!test.id.endsWith('topic-id') || !test.argv.includes('<TOPIC_ID>')) return test;
  const list = JSON.parse(await runKts(world.bootstrap, ['topics', '--list', '--output', 'json']));
  const { topicId } = list.find(({ topic }: { topic: string }) => topic === 'payments');
  return { ...test, argv: test.argv.map((word) => (word === '<TOPIC_ID>' ? topicId : word)) };
}

/** The run that waits a minute in Kafka and ten seconds in kts. */
const SLOW = 'bootstrap-url';

const topics: Scenario = {
  title: 'topics',
  file: 'topics',
  cases: casesOf('topics').filter(({ id }) => id !== SLOW),
  adapt: withTopicId,
};

/** Redirects a run that Kafka rejects but kts accepts to a topic that no other run checks. */
function withoutSideEffects(test: TranscriptCase): TranscriptCase {
  if (test.id !== 'legacy-broker-list') return withShortTimeouts(test);
  return { ...test, argv: test.argv.map((word) => (word === 'p-plain' ? 'p-other' : word)) };
}

const producer: Scenario = {
  title: 'console-producer',
  file: 'console-producer',
  cases: casesOf('console-producer'),
  adapt: withoutSideEffects,
  prepare: async (world) => {
    await deleteTopics(world);
    for (const topic of ['p-plain', 'p-kv', 'p-hdr']) await runKts(world.bootstrap, ['topics', '--create', topic]);
    await runKts(world.bootstrap, ['topics', '--create', 'empty', '--config', 'max.message.bytes=100']);
  },
};

// ---- consumer-groups ----

/** The function that stops each running consumer, by client id. */
const readers = new Map<string, () => Promise<void>>();

async function startReader(
  world: World,
  group: string,
  clientId: string,
  topic: string,
  groupProtocol: 'classic' | 'consumer' = 'classic',
): Promise<void> {
  const client = connect({ bootstrapServers: world.bootstrap, clientId });
  const consumer = client.consumer({
    groupId: group,
    offsetReset: 'earliest',
    autoCommit: group !== 'nocommit',
    groupProtocol,
    ...(groupProtocol === 'classic' ? { assignors: ['range'], heartbeatIntervalMs: 50 } : {}),
  });
  consumer.subscribe([topic]);
  let stopped = false;
  const reading = (async () => {
    while (!stopped) await consumer.poll(20);
    await consumer.close();
    await client.close();
  })();
  readers.set(clientId, async () => {
    stopped = true;
    await reading;
  });
}

async function stopReaders(...clientIds: readonly string[]): Promise<void> {
  for (const clientId of clientIds) {
    await readers.get(clientId)?.();
    readers.delete(clientId);
  }
}

async function untilDescribed(world: World, group: string, isReady: (text: string) => boolean): Promise<void> {
  for (;;) {
    const { stdout } = await runTool(
      ['consumer-groups', '--describe', '--group', group, '--bootstrap-server', world.bootstrap],
      { mode: 'strict' },
    );
    if (isReady(stdout)) return;
  }
}

/** Creates g1 with ten records and g2 with six and four, and starts two members of `act` and one of `act-new`. */
async function startGroups(world: World): Promise<void> {
  await runKts(world.bootstrap, ['topics', '--create', 'g1']);
  await runKts(world.bootstrap, ['topics', '--create', 'g2', '--partitions', '2']);
  await using client = connect({ bootstrapServers: world.bootstrap });
  const shares: readonly (readonly [string, number, number])[] = [
    ['g1', 0, 10],
    ['g2', 0, 6],
    ['g2', 1, 4],
  ];
  for (const [topic, partition, count] of shares) {
    const values = Array.from({ length: count }, (_, i) => ({ topic, partition, value: `v${i}` }));
    await Promise.all(values.map((record) => client.producer().send(record)));
  }
  await startReader(world, 'act', 'cl1', 'g2');
  await startReader(world, 'act', 'cl2', 'g2');
  if (world.newGroupMember === undefined) await startReader(world, 'act-new', 'new1', 'g1', 'consumer');
  else readers.set('new1', await world.newGroupMember('act-new', 'g1', 'new1'));
  // Members are listed in the order of their random ids.
  const inAnyOrder = [/^act +g2 +0 +6 +6 +0 +cl/m, /^act +g2 +1 +4 +4 +0 +cl/m, / cl1-/, / cl2-/];
  await untilDescribed(world, 'act', (text) => inAnyOrder.every((part) => part.test(text)));
  await untilDescribed(world, 'act-new', (text) => / 10 +10 +0 .*new1/.test(text));
}

async function stageGroups(world: World, test: TranscriptCase): Promise<void> {
  const { bootstrap } = world;
  if (test.id === 'list') await startGroups(world);
  else if (test.id === 'describe-after-one-left') {
    await stopReaders('cl2');
    await untilDescribed(world, 'act', (text) => text.match(/ cl1$/gm)?.length === 2);
  } else if (test.id === 'describe-empty') {
    await stopReaders('cl1', 'new1');
  } else if (test.id === 'describe-active-without-offsets') {
    await startReader(world, 'nocommit', 'console-consumer', 'g1');
    await untilDescribed(world, 'nocommit', (text) => text.includes('console-consumer'));
  } else if (test.id === 'describe-empty-without-offsets') await stopReaders('console-consumer');
  else if (test.id === 'describe-before-reset') {
    await runKts(bootstrap, [
      ...['console-consumer', '--include', 'g[12]', '--from-beginning', '--group', 'rg', '--max-messages', '20'],
    ]);
  }
}

const groups: Scenario = {
  title: 'consumer-groups',
  file: 'consumer-groups',
  cases: casesOf('consumer-groups'),
  prepare: async (world) => {
    await deleteTopics(world);
    await runKts(world.bootstrap, ['consumer-groups', '--delete', '--all-groups', '--force']);
  },
  before: stageGroups,
  after: () => stopReaders(...readers.keys()),
};

// ---- tools that work on files ----

async function prepareStorage({ scratch, values }: World): Promise<void> {
  // Recreate the state of the recorded runs: a file in place of a directory, and a directory of another cluster.
  const directory = join(scratch, 'st');
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, 'afile'), '');
  const recorded = readTranscript('storage');
  const plain = recorded.find(({ id }) => id === 'info-not-formatted')?.files as Map<string, string>;
  const config = substitute([...plain.values()][0] as string, values).replace('st/plain', 'st/mixed');
  writeFileSync(join(directory, 'other.properties'), config);
  const words = ['format', '-t', values['CLUSTER_ID3'] as string, '-c', join(directory, 'other.properties')];
  const run = await runTool(['storage', ...words], { mode: 'strict' });
  if (run.exitCode !== 0) throw new Error(run.stderr);
}

/** Ignores the SCRAM salt, which is random. */
function withAnySalt(test: TranscriptCase): TranscriptCase {
  return { ...test, stdout: test.stdout.map((line) => line.replace(/=\[(?:-?\d+, )+-?\d+\]/g, '=<BYTES>')) };
}

const storage: Scenario = {
  title: 'storage',
  file: 'storage',
  isLocal: true,
  cases: casesOf('storage'),
  prepare: prepareStorage,
  adapt: withAnySalt,
};

/** Expects Kafka's final logged error and its exception on stdout, without the causes. */
function withLogOnStdout(test: TranscriptCase): TranscriptCase {
  const last = test.log.findLastIndex((line) => line.startsWith('ERROR Exiting'));
  const logged = last < 0 ? [] : test.log.slice(last, last + 2);
  return { ...test, stdout: [...test.stdout, ...logged].map((line) => line.trim()) };
}

const serverStart: Scenario = {
  title: 'server-start',
  file: 'server-start',
  isLocal: true,
  cases: casesOf('server-start'),
  adapt: withLogOnStdout,
};

// ---- console-consumer ----

async function prepareConsumer(world: World): Promise<void> {
  const { bootstrap } = world;
  await deleteTopics(world);
  for (const topic of ['c1', 'empty']) await runKts(bootstrap, ['topics', '--create', topic]);
  await runKts(bootstrap, ['topics', '--create', 'c3', '--partitions', '3']);
  const produce = (topic: string, properties: string, stdin: string) => {
    const reader = properties.split(' ').flatMap((name) => ['--reader-property', name]);
    return runKts(bootstrap, ['console-producer', topic, ...reader], stdin);
  };
  const marked = 'parse.key=true parse.headers=true null.marker=NIL';
  await produce('c1', marked, 'h:1\tk1\tv1\nh:2,g:x\tk2\tv2\n');
  await produce('c1', 'parse.key=true', 'k3\tv3\n');
  await produce('c1', marked, 'h:NIL\tNIL\tno key\n');
  await produce('c1', 'parse.key=true null.marker=NIL', 'k5\tNIL\nk6\tv6\n');
  const keyed = Array.from({ length: 9 }, (_, i) => `k${i}\tv${i}\n`).join('');
  await produce('c3', 'parse.key=true', keyed);
}

/** Shortens long consumer timeouts, and adds one to a run that Kafka rejects but kts would run forever. */
function withShortTimeouts(test: TranscriptCase): TranscriptCase {
  if (test.id === 'legacy-new-consumer') return { ...test, argv: [...test.argv, '--timeout-ms', '100'] };
  const isLong = (i: number) => test.argv[i - 1] === '--timeout-ms' && Number(test.argv[i]) >= 2000;
  return { ...test, argv: test.argv.map((word, i) => (isLong(i) ? String(SHORT_TIMEOUT_MS) : word)) };
}

const consumer: Scenario = {
  title: 'console-consumer',
  file: 'console-consumer',
  cases: casesOf('console-consumer'),
  prepare: prepareConsumer,
  adapt: withShortTimeouts,
};

// ---- other scenarios ----

/** The last run lists a consumer's generated group, which a consumer with a short timeout may not have joined yet. */
async function untilGroupIsMade({ values }: World, { id }: TranscriptCase): Promise<void> {
  const server = ['--bootstrap-server', values['NO_AUTO'] ?? ''];
  const words = ['console-consumer', '--topic', 'nowhere', '--from-beginning', '--timeout-ms', '5000'];
  const list = () => runTool(['consumer-groups', '--list', ...server], { mode: 'strict' });
  while (id === 'group-list-after' && !(await list()).stdout.includes('console-consumer-')) {
    await runTool([...words, ...server], { mode: 'strict' });
  }
}

const extra: Scenario = {
  title: 'internal topics, a strict broker',
  file: 'extra',
  cases: casesOf('extra'),
  prepare: async (world) => {
    await deleteTopics(world);
    await runKts(world.bootstrap, ['topics', '--create', 'd1']);
    const noAuto = world.values['NO_AUTO'];
    if (noAuto !== undefined) await runKts(noAuto, ['topics', '--create', 'keep']);
  },
  before: untilGroupIsMade,
  adapt: withShortTimeouts,
};

const unreachable: Scenario = {
  title: 'unreachable brokers',
  file: 'unreachable',
  isLocal: true,
  isConcurrent: true,
  cases: casesOf('unreachable'),
};

const slow: Scenario = {
  title: 'a long timeout',
  file: 'topics',
  isLocal: true,
  cases: casesOf('topics').filter(({ id }) => id === SLOW),
  // A real broker may be listening on the address that was unreachable in the recorded run.
  adapt: (test) => ({ ...test, argv: test.argv.map((word) => word.replace('localhost:9092', '<UNREACHABLE>')) }),
};

export const SCENARIOS: readonly Scenario[] = [
  topics,
  producer,
  groups,
  storage,
  serverStart,
  dumpLogScenario(casesOf('dump-log')),
  ...shellScenarios(casesOf),
  consumer,
  extra,
  ...adminScenarios(casesOf),
  ...toolScenarios(casesOf),
  ...perfScenarios(casesOf),
  ...clusterScenarios(casesOf),
  unreachable,
  slow,
];

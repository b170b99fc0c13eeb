/**
 * Scenarios for the smaller admin tools: records, log directories, groups of every type, transactions, client metrics and
 * tokens.
 */
import type { TranscriptCase } from '../../support/transcripts.ts';
import { prepareOffsets } from './cluster-scenarios.ts';
import type { Scenario } from './scenarios.ts';
import { deleteTopics, runKts, type World } from './world.ts';

/** The tools by their script names. */
export const SMALL_TOOLS = [
  'delete-records',
  'log-dirs',
  'groups',
  'transactions',
  'client-metrics',
  'delegation-tokens',
  'share-groups',
  'streams-groups',
  'streams-application-reset',
  'replica-verification',
] as const;

/** Ignores the directory path and the log sizes, which depend on batching. */
function withAnyDirectory(test: TranscriptCase): TranscriptCase {
  const stdout = test.stdout.map((line) => line.replace('<DATA>/a1', '<LOG_DIR>').replace(/"size":\d+/g, '"size":<N>'));
  return { ...test, stdout };
}

/** Creates one consumer group that has read d1 and has no members left. */
async function prepareGroup(world: World): Promise<void> {
  await prepareOffsets(world);
  await runKts(world.bootstrap, ['consumer-groups', '--delete', '--all-groups', '--force']);
  await runKts(world.bootstrap, ['console-consumer', 'd1', '--from-beginning', '--max-messages', '1', '--group', 'dg']);
}

// ---- transactions ----

async function prepareProducer(world: World): Promise<void> {
  const { bootstrap } = world;
  await deleteTopics(world, 'd1');
  await runKts(bootstrap, ['topics', '--create', 'd1']);
  await runKts(bootstrap, ['console-producer', 'd1'], 'value\n'.repeat(10));
}

let stopProducer: (() => Promise<void>) | undefined;

async function stageTransaction(world: World, { id }: TranscriptCase): Promise<void> {
  if (id !== 'list') return;
  stopProducer = await world.openTransaction('tx1', 'd1');
  for (;;) if ((await runKts(world.bootstrap, ['transactions', 'list'])).includes('Ongoing')) return;
}

/** The recorded transaction had already been aborted once, and the number of records sent so far depends on timing. */
function withAnyProducer(test: TranscriptCase): TranscriptCase {
  const stdout = test.stdout.map((line) =>
    line
      .replace('CompleteAbort', 'Ongoing')
      .replace(/(-1\s+)\d+( *\t<TS>\t10)/, '$1<N>$2')
      .replace(/^(nope .*\t)3( )/, '$1<PID>$2'),
  );
  return { ...test, stdout };
}

// ---- client metrics subscriptions ----

async function prepareSubscription({ bootstrap }: World): Promise<void> {
  const words = ['client-metrics', '--list', '--output', 'json'];
  const there: readonly { readonly name: string }[] = JSON.parse(await runKts(bootstrap, words));
  for (const { name } of there) await runKts(bootstrap, ['client-metrics', '--delete', name]);
  await runKts(bootstrap, ['client-metrics', '--alter', 'cm', '--interval', '1000']);
}

// ---- share groups ----

/** Leaves d1 starting at offset 5, with one consumer group and no share group. */
export async function prepareShareGroups(world: World): Promise<void> {
  await prepareGroup(world);
  await runKts(world.bootstrap, ['delete-records', 'd1:0:5']);
  await runKts(world.bootstrap, ['share-groups', '--delete', '--all-groups', '--force']);
}

/** Creates the share group by resetting its offsets, which needs no member. */
export async function beginAt({ bootstrap }: World, offset: number): Promise<void> {
  const to = ['--topic', 'd1', '--to-offset', String(offset), '--execute'];
  await runKts(bootstrap, ['share-groups', '--reset-offsets', 'sg1', ...to]);
}

/** The recorded group had no offsets yet. */
function withOffsets(test: TranscriptCase): TranscriptCase {
  return { ...test, stdout: test.stdout.map((line) => line.replace(/^(sg1 +d1 +0 +)- +-$/, '$15 5')) };
}

async function prepareTwenty(world: World): Promise<void> {
  await prepareGroup(world);
  await runKts(world.bootstrap, ['console-producer', 'd1'], 'value\n'.repeat(10));
  await runKts(world.bootstrap, ['share-groups', '--delete', '--all-groups', '--force']);
  await beginAt(world, 4);
}

export function toolScenarios(casesOf: (file: string) => readonly TranscriptCase[]): readonly Scenario[] {
  return [
    {
      title: 'log-dirs',
      file: 'log-dirs',
      cases: casesOf('log-dirs'),
      prepare: prepareOffsets,
      adapt: withAnyDirectory,
    },
    { title: 'delete-records', file: 'delete-records', cases: casesOf('delete-records'), prepare: prepareOffsets },
    { title: 'groups of every kind', file: 'groups', cases: casesOf('groups'), prepare: prepareGroup },
    {
      title: 'transactions',
      file: 'transactions',
      cases: casesOf('transactions').filter(({ argv }) => argv[0] === 'transactions'),
      prepare: prepareProducer,
      before: stageTransaction,
      after: async () => stopProducer?.(),
      adapt: withAnyProducer,
    },
    {
      title: 'client-metrics',
      file: 'other-tools',
      cases: casesOf('other-tools').filter(({ argv }) => argv[0] === 'client-metrics'),
      prepare: prepareSubscription,
    },
    {
      title: 'delegation-tokens',
      file: 'other-tools',
      cases: casesOf('other-tools').filter(({ argv }) => argv[0] === 'delegation-tokens'),
    },
    {
      title: 'share-groups',
      file: 'other-tools',
      cases: casesOf('other-tools').filter(({ argv }) => argv[0] === 'share-groups'),
      prepare: prepareShareGroups,
      before: async (world, { id }) => {
        if (id === 'share-groups-list-after') await beginAt(world, 5);
      },
      adapt: withOffsets,
    },
    {
      title: 'share-groups, what 4.4 added',
      file: 'new-in-4.4',
      cases: casesOf('new-in-4.4').filter(({ argv }) => argv[0] === 'share-groups'),
      prepare: prepareTwenty,
    },
    {
      title: 'streams-groups',
      file: 'other-tools',
      cases: casesOf('other-tools').filter(({ argv }) => argv[0] === 'streams-groups'),
    },
    {
      title: 'streams-groups, what 4.4 added',
      file: 'new-in-4.4',
      cases: casesOf('new-in-4.4').filter(({ argv }) => argv[0] === 'streams-groups'),
    },
    {
      title: 'streams-application-reset',
      file: 'other-tools',
      cases: casesOf('other-tools').filter(({ argv }) => argv[0] === 'streams-application-reset'),
    },
    {
      title: 'replica-verification',
      file: 'other-tools',
      cases: casesOf('other-tools').filter(({ argv }) => argv[0] === 'replica-verification'),
      prepare: prepareOffsets,
    },
  ];
}

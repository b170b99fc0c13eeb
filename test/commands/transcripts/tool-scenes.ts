/** The scenes of Kafka's shorter tools: records, directories, groups of every kind, transactions, subscriptions, tokens. */
import type { TranscriptCase } from '../../support/transcripts.ts';
import { prepareOffsets } from './cluster-scenes.ts';
import type { Scene } from './scenes.ts';
import { own, type World } from './world.ts';

/** By the names of their scripts. */
export const SHORT_TOOLS = [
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

/** How large a log is depends on its batches. */
function withAnyDirectory(test: TranscriptCase): TranscriptCase {
  const stdout = test.stdout.map((line) => line.replace('<DATA>/a1', '<LOG_DIR>').replace(/"size":\d+/g, '"size":<N>'));
  return { ...test, stdout };
}

/** One group of consumers, which has read d1 and is gone. */
async function prepareGroup(world: World): Promise<void> {
  await prepareOffsets(world);
  await own(world.bootstrap, ['consumer-groups', '--delete', '--all-groups']);
  await own(world.bootstrap, ['console-consumer', 'd1', '--from-beginning', '--max-messages', '1', '--group', 'dg']);
}

// ---- transactions ----

async function prepareProducer({ bootstrap }: World): Promise<void> {
  await own(bootstrap, ['topics', '--delete', '--if-exists', '--topic', 'd1']);
  await own(bootstrap, ['topics', '--create', 'd1']);
  await own(bootstrap, ['console-producer', 'd1'], 'value\n'.repeat(10));
}

let stopProducer: (() => Promise<void>) | undefined;

async function stageTransaction(world: World, { id }: TranscriptCase): Promise<void> {
  if (id !== 'list') return;
  stopProducer = await world.openTransaction('tx1', 'd1');
  for (;;) if ((await own(world.bootstrap, ['transactions', 'list'])).includes('Ongoing')) return;
}

/** The recorded transaction had ended once; how many records a producer has sent by now is a matter of time. */
function withAnyProducer(test: TranscriptCase): TranscriptCase {
  const stdout = test.stdout.map((line) =>
    line
      .replace('CompleteAbort', 'Ongoing')
      .replace(/(-1\s+)\d+( *\t<TS>\t10)/, '$1<N>$2')
      .replace(/^(nope .*\t)3( )/, '$1<PID>$2'),
  );
  return { ...test, stdout };
}

// ---- subscriptions to the metrics of clients ----

async function prepareSubscription({ bootstrap }: World): Promise<void> {
  const words = ['client-metrics', '--list', '--output', 'json'];
  const there: readonly { readonly name: string }[] = JSON.parse(await own(bootstrap, words));
  for (const { name } of there) await own(bootstrap, ['client-metrics', '--delete', name]);
  await own(bootstrap, ['client-metrics', '--alter', 'cm', '--interval', '1000']);
}

// ---- share groups ----

/** d1 begins at offset 5; a group of consumers is there, and no share group. */
export async function prepareShareGroups(world: World): Promise<void> {
  await prepareGroup(world);
  await own(world.bootstrap, ['delete-records', 'd1:0:5']);
  await own(world.bootstrap, ['share-groups', '--delete', '--all-groups']);
}

/** A reset makes a group as well as a first member does. */
export async function beginAt({ bootstrap }: World, offset: number): Promise<void> {
  const to = ['--topic', 'd1', '--to-offset', String(offset), '--execute'];
  await own(bootstrap, ['share-groups', '--reset-offsets', 'sg1', ...to]);
}

/** The recorded group had read nothing. */
function withOffsets(test: TranscriptCase): TranscriptCase {
  return { ...test, stdout: test.stdout.map((line) => line.replace(/^(sg1 +d1 +0 +)- +-$/, '$15 5')) };
}

async function prepareTwenty(world: World): Promise<void> {
  await prepareGroup(world);
  await own(world.bootstrap, ['console-producer', 'd1'], 'value\n'.repeat(10));
  await own(world.bootstrap, ['share-groups', '--delete', '--all-groups']);
  await beginAt(world, 4);
}

export function toolScenes(casesOf: (file: string) => readonly TranscriptCase[]): readonly Scene[] {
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

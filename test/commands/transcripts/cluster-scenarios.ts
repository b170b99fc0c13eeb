/** Scenarios for the tools that inspect brokers and partitions. */
import { connect } from '../../../src/entry/client.ts';
import type { TranscriptCase } from '../../support/transcripts.ts';
import type { Scenario } from './scenarios.ts';
import { deleteTopics, runKts, type World } from './world.ts';

const NEWEST = 2;
/** The `cluster` runs are replayed in cluster-tool.test.ts. */
const NEW_IN = new Set(['features', 'storage', 'configs', 'metadata-quorum']);

/** Creates d1 with ten records, of which the third has the latest timestamp, and d2 with six and four records. */
export async function prepareOffsets(world: World): Promise<void> {
  const { bootstrap } = world;
  await deleteTopics(world);
  await runKts(bootstrap, ['topics', '--create', 'd1']);
  await runKts(bootstrap, ['topics', '--create', 'd2', '--partitions', '2']);
  await using client = connect({ bootstrapServers: bootstrap });
  const timestamp = Date.now();
  for (const [topic, partition, count] of [
    ['d1', 0, 10],
    ['d2', 0, 6],
    ['d2', 1, 4],
  ] as const) {
    for (let i = 0; i < count; i++) {
      await client.producer().send({ topic, partition, value: `v${i}`, timestamp: timestamp + (i === NEWEST ? 1 : 0) });
    }
  }
  // Using a group creates __consumer_offsets.
  await runKts(bootstrap, ['console-consumer', 'd1', '--from-beginning', '--max-messages', '1', '--group', 'g']);
}

/** Ignores the end offsets of __consumer_offsets, which depend on earlier runs. */
function withAnyGroups(test: TranscriptCase): TranscriptCase {
  return { ...test, stdout: test.stdout.map((line) => line.replace(/^(__consumer_offsets:\d+):\d+$/, '$1:<N>')) };
}

/** Ignores the cluster id and the length of the metadata log. */
function withAnyCluster(test: TranscriptCase): TranscriptCase {
  const stdout = test.stdout.map((line) => line.replace('<CLUSTER_ID>', '<UUID>').replace(/\t1592 /, '\t<N> '));
  return { ...test, stdout };
}

export function clusterScenarios(casesOf: (file: string) => readonly TranscriptCase[]): readonly Scenario[] {
  return [
    {
      title: 'get-offsets',
      file: 'get-offsets',
      cases: casesOf('get-offsets'),
      prepare: prepareOffsets,
      adapt: withAnyGroups,
    },
    { title: 'broker-api-versions', file: 'broker-api-versions', cases: casesOf('broker-api-versions') },
    { title: 'metadata-quorum', file: 'metadata-quorum', cases: casesOf('metadata-quorum'), adapt: withAnyCluster },
    // Must follow the other quorum scenarios, because it makes the quorum dynamic.
    { title: 'features', file: 'features', cases: casesOf('features') },
    // Must be last, because it raises kraft.version permanently.
    {
      title: 'what 4.4 added',
      file: 'new-in-4.4',
      cases: casesOf('new-in-4.4').filter(({ argv }) => NEW_IN.has(argv[0] as string)),
      prepare: async ({ bootstrap }) => {
        await runKts(bootstrap, ['topics', '--create', '--if-not-exists', 'd1']);
        const reset = ['--add-config', 'share.auto.offset.reset=earliest'];
        await runKts(bootstrap, ['configs', '--alter', '--entity-type', 'groups', '--entity-name', 'sg1', ...reset]);
      },
    },
  ];
}

/** The scenes of the tools that look at brokers and partitions without changing them. */
import { connect } from '../../../src/entry/client.ts';
import type { TranscriptCase } from '../../support/transcripts.ts';
import type { Scene } from './scenes.ts';
import { own, type World } from './world.ts';

const NEWEST = 2;
/** `cluster` is played in cluster-transcripts.test.ts. */
const NEW_IN = new Set(['features', 'storage', 'configs', 'metadata-quorum']);

/** d1 with ten records, of which the third is the youngest; d2 with six and four. */
export async function prepareOffsets({ bootstrap }: World): Promise<void> {
  await own(bootstrap, ['topics', '--delete', '--if-exists', '--topic', '(?!__consumer_offsets$).*']);
  await own(bootstrap, ['topics', '--create', 'd1']);
  await own(bootstrap, ['topics', '--create', 'd2', '--partitions', '2']);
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
  // The topic of the groups is there as soon as one is asked for.
  await own(bootstrap, ['console-consumer', 'd1', '--from-beginning', '--max-messages', '1', '--group', 'g']);
}

/** What groups have written is a matter of the runs before. */
function withAnyGroups(test: TranscriptCase): TranscriptCase {
  return { ...test, stdout: test.stdout.map((line) => line.replace(/^(__consumer_offsets:\d+):\d+$/, '$1:<N>')) };
}

/** The id and the length of the log are those of a new cluster. */
function withAnyCluster(test: TranscriptCase): TranscriptCase {
  const stdout = test.stdout.map((line) => line.replace('<CLUSTER_ID>', '<UUID>').replace(/\t1592 /, '\t<N> '));
  return { ...test, stdout };
}

export function clusterScenes(casesOf: (file: string) => readonly TranscriptCase[]): readonly Scene[] {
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
    // The last one: it makes the quorum a dynamic one.
    { title: 'features', file: 'features', cases: casesOf('features') },
    // Last, since it raises kraft.version for good.
    {
      title: 'what 4.4 added',
      file: 'new-in-4.4',
      cases: casesOf('new-in-4.4').filter(({ argv }) => NEW_IN.has(argv[0] as string)),
      prepare: async ({ bootstrap }) => {
        await own(bootstrap, ['topics', '--create', '--if-not-exists', 'd1']);
        const reset = ['--add-config', 'share.auto.offset.reset=earliest'];
        await own(bootstrap, ['configs', '--alter', '--entity-type', 'groups', '--entity-name', 'sg1', ...reset]);
      },
    },
  ];
}

/** The scenes of the tools that change a cluster's settings: configs and ACLs. */
import { setTimeout as sleep } from 'node:timers/promises';
import { runTool } from '../../support/run-tool.ts';
import type { TranscriptCase } from '../../support/transcripts.ts';
import type { Scene } from './scenes.ts';
import { own, type World } from './world.ts';

const MOST_TRIES = 100;
const BETWEEN_TRIES_MS = 500;

/** What they find: a broker with these topics, the internal one of the groups, and no group. */
async function stage(world: World, topics: readonly string[]): Promise<void> {
  const { bootstrap } = world;
  await own(bootstrap, ['topics', '--delete', '--if-exists', '--topic', '(?!__consumer_offsets$).*']);
  for (const topic of topics) await own(bootstrap, ['topics', '--create', topic]);
  await runTool(['consumer-groups', '--describe', '--group', 'nobody', '--bootstrap-server', bootstrap]);
  // A member that has just left may still count, and its group cannot be deleted then.
  for (let tries = 0; tries < MOST_TRIES; tries++) {
    await runTool(['consumer-groups', '--delete', '--all-groups', '--bootstrap-server', bootstrap]);
    const { stdout } = await runTool(['consumer-groups', '--list', '--bootstrap-server', bootstrap], {
      mode: 'strict',
    });
    if (stdout.trim() === '') return;
    await sleep(BETWEEN_TRIES_MS);
  }
}

/** Where nobody keeps rules: an address of its own in the recorded runs. */
function withNobody(test: TranscriptCase, world: World): TranscriptCase {
  if (world.values['NO_AUTHORIZER'] !== undefined) return test;
  return { ...test, argv: test.argv.map((word) => (word === '<NO_AUTHORIZER>' ? world.bootstrap : word)) };
}

export function adminScenes(casesOf: (file: string) => readonly TranscriptCase[]): readonly Scene[] {
  return [
    {
      title: 'configs',
      file: 'configs',
      cases: casesOf('configs'),
      prepare: (world) => stage(world, ['d1', 'd2']),
    },
    {
      title: 'replicas in sync, by configs',
      file: 'extra-2',
      cases: casesOf('extra-2').filter(({ argv }) => argv[0] !== 'metadata-shell'),
      prepare: (world) => stage(world, ['mi', '__mine']),
    },
    {
      title: 'acls',
      file: 'acls',
      cases: casesOf('acls'),
      adapt: withNobody,
    },
  ];
}

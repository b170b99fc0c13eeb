/** Scenarios for the tools that change cluster settings: configs and ACLs. */
import { setTimeout as sleep } from 'node:timers/promises';
import { runTool } from '../../support/run-tool.ts';
import type { TranscriptCase } from '../../support/transcripts.ts';
import type { Scenario } from './scenarios.ts';
import { deleteTopics, runKts, type World } from './world.ts';

const MAX_ATTEMPTS = 100;
const RETRY_DELAY_MS = 500;

/** Leaves the broker with only these topics and __consumer_offsets, and with no groups. */
async function setUp(world: World, topics: readonly string[]): Promise<void> {
  const { bootstrap } = world;
  await deleteTopics(world);
  for (const topic of topics) await runKts(bootstrap, ['topics', '--create', topic]);
  const consumerGroups = (...words: string[]) =>
    runTool(['consumer-groups', ...words, '--bootstrap-server', bootstrap], { mode: 'strict' });
  await consumerGroups('--describe', '--group', 'nobody');
  // A member that has just left may still be counted, and until then its group cannot be deleted.
  for (let tries = 0; tries < MAX_ATTEMPTS; tries++) {
    await consumerGroups('--delete', '--all-groups');
    if ((await consumerGroups('--list')).stdout.trim() === '') return;
    await sleep(RETRY_DELAY_MS);
  }
  throw new Error('the groups of earlier scenarios could not be deleted');
}

/** Substitutes an address for the broker without an authorizer, if this world has no such broker. */
function withoutAuthorizer(test: TranscriptCase, world: World): TranscriptCase {
  if (world.values['NO_AUTHORIZER'] !== undefined) return test;
  return { ...test, argv: test.argv.map((word) => (word === '<NO_AUTHORIZER>' ? world.bootstrap : word)) };
}

export function adminScenarios(casesOf: (file: string) => readonly TranscriptCase[]): readonly Scenario[] {
  return [
    {
      title: 'configs',
      file: 'configs',
      cases: casesOf('configs'),
      prepare: (world) => setUp(world, ['d1', 'd2']),
    },
    {
      title: 'min.insync.replicas',
      file: 'extra-2',
      cases: casesOf('extra-2').filter(({ argv }) => argv[0] !== 'metadata-shell'),
      prepare: (world) => setUp(world, ['mi', '__mine']),
    },
    {
      title: 'acls',
      file: 'acls',
      cases: casesOf('acls'),
      adapt: withoutAuthorizer,
    },
  ];
}

/** Scenarios for the performance and verification tools. */
import type { TranscriptCase } from '../../support/transcripts.ts';
import type { Scenario } from './scenarios.ts';
import { beginAt, prepareShareGroups } from './tool-scenarios.ts';
import { deleteTopics, runKts, type World } from './world.ts';

/** The tools by their script names. */
export const PERF_TOOLS = [
  'producer-perf-test',
  'consumer-perf-test',
  'e2e-latency',
  'verifiable-producer',
  'verifiable-consumer',
  'verifiable-share-consumer',
  'console-share-consumer',
  'share-consumer-perf-test',
] as const;

async function preparePerf({ bootstrap }: World): Promise<void> {
  await runKts(bootstrap, ['topics', '--create', 'perf1', '--if-not-exists']);
}

async function prepareRecords(world: World): Promise<void> {
  await preparePerf(world);
  await runKts(world.bootstrap, ['producer-perf-test', 'perf1', '--num-records', '300']);
}

/** Shortens a three-second wait for records, which does not affect the result. */
function withShortWait(test: TranscriptCase): TranscriptCase {
  const shorter = (text: string) => text.replace(/\b3000\b/, '300');
  return { ...test, argv: test.argv.map(shorter), stdout: test.stdout.map(shorter) };
}

/** Unwraps an argparse4j error, which is wrapped at 75 columns (also after hyphens) and justified with spaces. */
function onOneLine(test: TranscriptCase): TranscriptCase {
  const at = test.stderr.findIndex((line) => /^[\w-]+: +error:/.test(line));
  if (at < 0) return test;
  const text = test.stderr.slice(at).reduce((all, line) => (all.endsWith('-') ? all + line : `${all} ${line}`));
  return { ...test, stderr: [...test.stderr.slice(0, at), text.replace(/ +/g, ' ')] };
}

/** The recorded run created the topic itself. */
async function prepareNumbers(world: World): Promise<void> {
  await deleteTopics(world, 'vp');
}

/** Removes argparse4j's suggestion for an unknown option. kts makes suggestions only in default mode. */
function withAnyGuess(test: TranscriptCase): TranscriptCase {
  const guess = test.stderr.indexOf('Did you mean:');
  return guess < 0 ? test : { ...test, stderr: test.stderr.slice(0, guess - 1) };
}

export function perfScenarios(casesOf: (file: string) => readonly TranscriptCase[]): readonly Scenario[] {
  return [
    {
      title: 'producer-perf-test',
      file: 'producer-perf-test',
      cases: casesOf('producer-perf-test'),
      prepare: preparePerf,
      adapt: onOneLine,
    },
    {
      title: 'consumer-perf-test',
      file: 'consumer-perf-test',
      cases: casesOf('consumer-perf-test'),
      prepare: prepareRecords,
      adapt: withShortWait,
    },
    {
      title: 'verifiable clients and e2e-latency',
      file: 'other-tools',
      cases: casesOf('other-tools').filter(({ argv }) => /^(?:verifiable-|e2e)/.test(argv[0] as string)),
      prepare: prepareNumbers,
      adapt: withAnyGuess,
    },
    {
      title: 'share consumers',
      file: 'other-tools',
      cases: casesOf('other-tools').filter(({ argv }) => /^(?:console-)?share-consumer/.test(argv[0] as string)),
      prepare: prepareShareGroups,
      before: async (world, { id }) => {
        if (id === 'console-share-consumer-read') await beginAt(world, 5);
      },
      // The records of the recorded run had longer values.
      adapt: (test) => ({ ...test, stdout: test.stdout.map((line) => line.replace(/^value-/, 'v')) }),
    },
  ];
}

/** The scenes of the tools that measure brokers, and of those that verify them. */
import type { TranscriptCase } from '../../support/transcripts.ts';
import type { Scene } from './scenes.ts';
import { beginAt, prepareShareGroups } from './tool-scenes.ts';
import { own, type World } from './world.ts';

/** By the names of their scripts. */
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
  await own(bootstrap, ['topics', '--create', 'perf1', '--if-not-exists']);
}

async function prepareRecords(world: World): Promise<void> {
  await preparePerf(world);
  await own(world.bootstrap, ['producer-perf-test', 'perf1', '--num-records', '300']);
}

/** Three seconds without a record tell no more than a moment. */
function withShortWait(test: TranscriptCase): TranscriptCase {
  const shorter = (text: string) => text.replace(/\b3000\b/, '300');
  return { ...test, argv: test.argv.map(shorter), stdout: test.stdout.map(shorter) };
}

/** argparse4j breaks an error into lines of 75 columns, also behind a hyphen, and stretches them with blanks. */
function onOneLine(test: TranscriptCase): TranscriptCase {
  const at = test.stderr.findIndex((line) => /^[\w-]+: +error:/.test(line));
  if (at < 0) return test;
  const text = test.stderr.slice(at).reduce((all, line) => (all.endsWith('-') ? all + line : `${all} ${line}`));
  return { ...test, stderr: [...test.stderr.slice(0, at), text.replace(/ +/g, ' ')] };
}

/** The recorded run made the topic. */
async function prepareNumbers({ bootstrap }: World): Promise<void> {
  await own(bootstrap, ['topics', '--delete', '--if-exists', '--topic', 'vp']);
}

/** argparse4j guesses what was meant by an unknown option; kts does so in default mode. */
function withAnyGuess(test: TranscriptCase): TranscriptCase {
  const guess = test.stderr.indexOf('Did you mean:');
  return guess < 0 ? test : { ...test, stderr: test.stderr.slice(0, guess - 1) };
}

export function perfScenes(casesOf: (file: string) => readonly TranscriptCase[]): readonly Scene[] {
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
      title: 'the tools that verify, and e2e-latency',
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

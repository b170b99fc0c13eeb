/** The scenario for dump-log. Its input files are rebuilt from the output of the recorded runs. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { substitute, type TranscriptCase } from '../../support/transcripts.ts';
import { rebuildLog } from './rebuild-log.ts';
import type { Scenario } from './scenarios.ts';
import type { World } from './world.ts';

/** Placeholder values with the same lengths as the recorded values. */
const RECORDED = {
  TS: '1700000000000',
  PID: '7',
  N: '12345',
  UUID36: '00000000-0000-4000-8000-000000000000',
  UUID: 'AAAAAAAAAAEAAAAAAAAAAg',
  CONTROLLER_PORT: '9093',
};
/** The runs that print a complete log. */
const WHOLE = ['print-data-log', 'offsets-decoder', 'metadata-decoder', 'bootstrap-checkpoint'];
/** The index sizes. A running broker's indexes contain only zeros until they get their first entry. */
const INDEXES = { index: 80, timeindex: 120 };

function inThisWorld(test: TranscriptCase, { scratch }: World): TranscriptCase {
  const values = { ...RECORDED, DATA: join(scratch, 'data'), CONF: scratch };
  const here = (lines: readonly string[]) => lines.map((line) => substitute(line, values).replace('<CRC>', '<N>'));
  return { ...test, argv: here(test.argv), stdout: here(test.stdout), stderr: here(test.stderr) };
}

export function dumpLogScenario(cases: readonly TranscriptCase[]): Scenario {
  return {
    title: 'dump-log',
    file: 'dump-log',
    isLocal: true,
    cases,
    adapt: inThisWorld,
    prepare: async (world) => {
      for (const id of WHOLE) {
        const { argv, stdout } = inThisWorld(cases.find((test) => test.id === id) as TranscriptCase, world);
        const path = argv[2] as string;
        mkdirSync(dirname(path), { recursive: true });
        writeFileSync(path, rebuildLog(stdout));
        if (id !== 'print-data-log') continue;
        for (const [suffix, size] of Object.entries(INDEXES)) {
          writeFileSync(path.replace(/log$/, suffix), Buffer.alloc(size));
        }
      }
    },
  };
}

/** Scenarios for the metadata shell, with a log that contains what the recorded runs show. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { METADATA_VERSIONS } from '../../../src/metadata/features.ts';
import { encodeRecord, type MetadataRecord, metadataRecord } from '../../../src/metadata/records.ts';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { substitute, type TranscriptCase } from '../../support/transcripts.ts';
import type { Scenario } from './scenarios.ts';
import type { World } from './world.ts';

const ID = 'AAAAAAAAAAEAAAAAAAAAAg';
const PORT = 9092;
const RANGES = {
  'eligible.leader.replicas.version': [0, 1],
  'group.version': [0, 1],
  'kraft.version': [0, 1],
  'metadata.version': [7, 30],
  'share.version': [0, 1],
  'streams.version': [0, 1],
  'transaction.version': [0, 2],
} as const;
const LEVELS = {
  'eligible.leader.replicas.version': 1,
  'group.version': 1,
  'share.version': 2,
  'streams.version': 1,
  'transaction.version': 2,
} as const;

function records(): MetadataRecord[] {
  const metadataVersion = METADATA_VERSIONS.find(({ name }) => name === '4.4-IV2')?.level as number;
  const levels = Object.entries({ 'metadata.version': metadataVersion, ...LEVELS });
  const features = Object.entries(RANGES).map(([name, [minSupportedVersion, maxSupportedVersion]]) => {
    return { name, minSupportedVersion, maxSupportedVersion };
  });
  return [
    ...levels.map(([name, featureLevel]) => metadataRecord('featureLevel', 0, { name, featureLevel })),
    metadataRecord('registerBroker', 4, {
      brokerId: 1,
      incarnationId: ID,
      brokerEpoch: 24,
      endPoints: [{ name: 'PLAINTEXT', host: 'localhost', port: PORT, securityProtocol: 0 }],
      features,
      rack: null,
      fenced: true,
      inControlledShutdown: true,
      logDirs: [ID],
      cordonedLogDirs: [],
    }),
    metadataRecord('topic', 0, { name: 'd1', topicId: ID }),
    metadataRecord('topic', 0, { name: '__consumer_offsets', topicId: 'AAAAAAAAAAEAAAAAAAAAAw' }),
  ];
}

function inThisWorld(test: TranscriptCase, { scratch }: World): TranscriptCase {
  const values = { DATA: join(scratch, 'shell'), UUID: ID, ACL_BOOTSTRAP_PORT: String(PORT) };
  const here = (lines: readonly string[]) => lines.map((line) => substitute(line, values));
  return { ...test, argv: here(test.argv), stdout: here(test.stdout) };
}

export function shellScenarios(casesOf: (file: string) => readonly TranscriptCase[]): readonly Scenario[] {
  return ['extra-2', 'other-tools'].map((file) => {
    const cases = casesOf(file).filter(({ argv }) => argv[0] === 'metadata-shell');
    return {
      title: `metadata-shell, ${file}`,
      file,
      isLocal: true,
      cases,
      adapt: inThisWorld,
      prepare: async (world) => {
        const path = join(world.scratch, 'shell/a1/__cluster_metadata-0/00000000000000000000.log');
        mkdirSync(dirname(path), { recursive: true });
        writeFileSync(path, buildBatch(records().map((record) => ({ value: encodeRecord(record), timestamp: 1 }))));
      },
    } satisfies Scenario;
  });
}

/**
 * Each engine opens directories that another has formatted, and reports the expected features. 4.4.0 stores them in the
 * first metadata snapshot, which 4.3.1 does not read. KTS_TEST_FORMER names an older `kts.js` to include.
 */
import process from 'node:process';
import { describe, expect, it } from 'vitest';
import { fetchKafka, KAFKA_VERSION } from '../../../scripts/foreign-programs.ts';
import { apiVersionsRequest, apiVersionsResponse } from '../../../src/protocol/messages/api-versions.ts';
import { type Engine, TestCluster } from '../cluster/support/nodes.ts';

const API_VERSIONS = { request: apiVersionsRequest, response: apiVersionsResponse, version: 3 } as const;
const FORMER = process.env['KTS_TEST_FORMER'];

interface Program {
  readonly engine: Engine;
  /** The Apache Kafka version. */
  readonly kafkaVersion?: string;
  /** Another kts build to use. */
  readonly ktsBin?: string;
}

const PROGRAMS: Readonly<Record<string, Program>> = {
  'Kafka 4.4': { engine: 'kafka', kafkaVersion: KAFKA_VERSION },
  'Kafka 4.3': { engine: 'kafka', kafkaVersion: '4.3.1' },
  kts: { engine: 'kts' },
  ...(FORMER === undefined ? {} : { 'former kts': { engine: 'kts', ktsBin: FORMER } }),
};

const COMMON = { 'eligible.leader.replicas.version': 1, 'group.version': 1, 'streams.version': 1 };
const OF_4_4 = { ...COMMON, 'metadata.version': 33, 'share.version': 2, 'transaction.version': 2 };
const OF_4_3 = { ...COMMON, 'metadata.version': 30, 'share.version': 1, 'transaction.version': 2 };

/** Returns the expected features for a formatting and an opening engine. */
function expected(writer: string, opener: string): Readonly<Record<string, number>> {
  const isOld = (name: string) => name === 'Kafka 4.3' || name === 'former kts';
  if (isOld(writer)) return OF_4_3;
  if (opener === 'Kafka 4.3') return { 'metadata.version': 30 };
  return isOld(opener) ? OF_4_3 : OF_4_4;
}

async function featuresOf(writer: Program, opener: Program): Promise<Record<string, number>> {
  const cluster = await TestCluster.make({ quorum: 'static', nodes: [{ id: 1, ...writer }] });
  try {
    const node = cluster.node(1);
    node.engine = opener.engine;
    node.kafkaVersion = opener.kafkaVersion;
    node.ktsBin = opener.ktsBin;
    node.start();
    await node.untilReady();
    const answer = await cluster.probe.ask(node.brokerAddress, API_VERSIONS, {
      clientSoftwareName: 'formatted',
      clientSoftwareVersion: '1',
    });
    return Object.fromEntries(answer.finalizedFeatures.map(({ name, maxVersionLevel }) => [name, maxVersionLevel]));
  } finally {
    await cluster.close();
  }
}

const hasJars = [KAFKA_VERSION, '4.3.1'].every((version) => fetchKafka(version) !== null);
const pairs = Object.keys(PROGRAMS).flatMap((writer) =>
  Object.keys(PROGRAMS)
    .filter((opener) => opener !== writer)
    .map((opener) => [writer, opener] as const),
);

describe.skipIf(!hasJars)('a new directory', () => {
  it.each(pairs)('of %s serves under %s with the features that it can read there', async (writer, opener) => {
    const found = await featuresOf(PROGRAMS[writer] as Program, PROGRAMS[opener] as Program);
    expect(found).toEqual(expected(writer, opener));
  });
});

/**
 * Compares responses and records for members of both protocols and an administrator with Kafka's, recorded by
 * parity/record.ts.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../src/base/logger.ts';
import { groupHandlers } from '../../../src/broker/handlers/group/group-handlers.ts';
import { MetadataDelta } from '../../../src/metadata/delta.ts';
import { EMPTY_IMAGE, type MetadataImage, TopicsImage } from '../../../src/metadata/image.ts';
import { type ApiRow, handlerTable, type RequestContext } from '../../../src/network/server/handler.ts';
import { decodeMessage, encodeMessage } from '../../../src/protocol/codec.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import { ALLOW_ALL } from '../../../src/security/authorizer/authorization.ts';
import { DEFAULT_CONSUMER_GROUP_CONFIG } from './default-configs.ts';
import { type Harness, startCoordinator } from './harness.ts';
import { type AnyResponse, MemberScenario, SCENARIO_COUNT, type Target } from './parity/member-scenario.ts';
import { recordLines } from './parity/record-lines.ts';

const PARTITION = {
  ...{ replicas: [1], directories: [], isr: [1], elr: [], lastKnownElr: [], adding: [], removing: [] },
  ...{ leader: 1, leaderRecoveryState: 0, leaderEpoch: 0, partitionEpoch: 0, isrExpansionEpoch: 0 },
};
const TOPIC = {
  name: 't',
  id: '70GhYGlKSs-8W0IMJkO5EQ',
  partitions: [0, 1, 2, 3].map((partitionId) => ({ ...PARTITION, partitionId })),
};
const IMAGE: MetadataImage = {
  ...EMPTY_IMAGE,
  features: new Map([['group.version', 1]]),
  topics: TopicsImage.EMPTY.with([], [TOPIC]),
};

function targetOf({ coordinator, time }: Harness): Target {
  const rows = handlerTable(
    groupHandlers({
      coordinator,
      image: () => IMAGE,
      nodeId: 1,
      createInternalTopic: async () => {},
      createStreamsTopics: () => new Map(),
      rebalanceProtocols: () => ['classic', 'consumer', 'streams'],
      authorization: ALLOW_ALL,
      joinTransaction: async () => null,
      logger: SILENT_LOGGER,
    }),
  );
  const send = async (_client: number, apiKey: number, apiVersion: number, body: object): Promise<AnyResponse> => {
    const row = rows.get(apiKey) as ApiRow;
    const request = decodeMessage(row.request, apiVersion, encodeMessage(row.request, apiVersion, body as never));
    const context = {
      apiKey,
      apiVersion,
      clientId: 'raw',
      clientAddress: '127.0.0.1',
      onConnectionClosed: () => () => {},
    };
    let reply: unknown;
    try {
      reply = await row.handle(request, context as unknown as RequestContext);
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      reply = row.errorResponse(request, error.code, error.message, context as unknown as RequestContext);
    }
    await time.advance(1);
    return decodeMessage(row.response, apiVersion, encodeMessage(row.response, apiVersion, reply as never));
  };
  const isAvailable = async (reply: Promise<AnyResponse>): Promise<boolean> => {
    let isThere = false;
    void reply.then(() => {
      isThere = true;
    });
    for (let turn = 0; turn < 5 && !isThere; turn++) await time.advance(1);
    return isThere;
  };
  return { topicId: TOPIC.id, send, isAvailable };
}

/**
 * Scenarios that end differently in kts. See src/coordinator/group/README.md.
 */
const DIFFERENT = [
  // Kafka rejects the final commits of a member that is unaware of the downgrade.
  11,
  // Kafka deletes an empty consumer group when a classic member joins with an unknown id, which resets its epochs.
  29,
];

it('responds to members and administrators like Kafka and writes the same records', async () => {
  const recorded = readFileSync(path.join(import.meta.dirname, 'parity', 'members.txt'), 'utf8');
  const scenarios = recorded.split(/^== \d+\n/m).slice(1);
  expect(scenarios).toHaveLength(SCENARIO_COUNT);
  const consumer = { ...DEFAULT_CONSUMER_GROUP_CONFIG, assignmentIntervalMs: 0 };
  const harness = await startCoordinator({ consumer, initialRebalanceDelayMs: 0, gatheringMs: 0 });
  harness.coordinator.onMetadataUpdate(new MetadataDelta(IMAGE), IMAGE);
  for (const [i, expected] of scenarios.entries()) {
    if (DIFFERENT.includes(i)) continue;
    const scenario = new MemberScenario(targetOf(harness), i, `scenario ${i}`);
    await scenario.run();
    const [responses = '', records = ''] = expected.split('records\n');
    expect([`scenario ${i}`, ...scenario.lines]).toEqual([`scenario ${i}`, ...responses.trimEnd().split('\n')]);
    const kept = recordLines(harness.logs.records(scenario.groupId), scenario);
    const wanted = records.trimEnd().split('\n');
    // Kafka writes the members of mixed groups in hash table order.
    if (scenario.isMixed) expect(kept.sort()).toEqual(wanted.sort());
    else expect(kept).toEqual(wanted);
  }
});

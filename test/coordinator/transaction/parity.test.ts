/** Compares responses to current and stale producers with those recorded from Kafka, at two feature levels. */

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { transactionHandlers } from '../../../src/broker/handlers/transaction/transaction-handlers.ts';
import { EMPTY_IMAGE, TopicsImage } from '../../../src/metadata/image.ts';
import { handlerTable, type RequestContext } from '../../../src/network/server/handler.ts';
import { decodeMessage, encodeMessage } from '../../../src/protocol/codec.ts';
import { ALLOW_ALL } from '../../../src/security/authorizer/authorization.ts';
import { type Harness, logsWith, startCoordinator } from './harness.ts';
import { runScenario, type Target } from './parity/scenario.ts';
import { NEARLY_EXHAUSTED, scenariosOf } from './parity/scenarios.ts';

const PARTITION = {
  ...{ replicas: [1], directories: [], isr: [1], elr: [], lastKnownElr: [], adding: [], removing: [] },
  ...{ partitionId: 0, leader: 1, leaderRecoveryState: 0, leaderEpoch: 0, partitionEpoch: 0, isrExpansionEpoch: 0 },
};
const TOPIC = { name: 't', id: '70GhYGlKSs-8W0IMJkO5EQ', partitions: [PARTITION, PARTITION, PARTITION] };
const IMAGE = { ...EMPTY_IMAGE, topics: TopicsImage.EMPTY.with([], [TOPIC]) };

function targetOf(harness: Harness): Target {
  const rows = handlerTable(
    transactionHandlers({
      coordinator: harness.coordinator,
      producerIds: { next: async () => harness.nextProducerId++ },
      image: () => IMAGE,
      authorization: ALLOW_ALL,
      groupPartitionOf: () => 0,
    }),
  );
  return {
    send: async (apiKey, apiVersion, body) => {
      const row = rows.get(apiKey);
      if (row === undefined) throw new Error(`no handler for API ${apiKey}`);
      const request = decodeMessage(row.request, apiVersion, encodeMessage(row.request, apiVersion, body as never));
      const reply = await row.handle(request, { apiKey, apiVersion } as RequestContext);
      return decodeMessage(row.response, apiVersion, encodeMessage(row.response, apiVersion, reply as never));
    },
    pause: () => harness.time.advance(20),
  };
}

function recorded(level: number): Map<string, string[]> {
  const text = readFileSync(path.join(import.meta.dirname, 'parity', `expected-${level}.txt`), 'utf8');
  // Kafka fails on a producer that continues from an old epoch after its epochs are exhausted. kts fences it.
  const scenarios = text
    .replaceAll(/^(init .*): -1$/gm, '$1: 90')
    .split(/^== /m)
    .slice(1);
  return new Map(
    scenarios.map((scenario) => scenario.trimEnd().split('\n')).map(([name, ...lines]) => [name as string, lines]),
  );
}

describe.each([0, 2])('at transaction.version %i', (level) => {
  const expected = recorded(level);

  it.each(scenariosOf(level))("$name matches Kafka's responses", async (scenario) => {
    const logs = scenario.isNearlyExhausted ? logsWith({ producerEpoch: NEARLY_EXHAUSTED }, 'tx') : undefined;
    const harness = await startCoordinator({ level, nextProducerId: 2000, ...(logs && { logs }) });
    expect(await runScenario(targetOf(harness), { ...scenario, transactionalId: 'tx' })).toEqual(
      expected.get(scenario.name),
    );
  });
});

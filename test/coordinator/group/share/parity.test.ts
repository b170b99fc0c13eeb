/** Compares heartbeat responses and records with Kafka's, recorded by parity/record-scenario.ts. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { KafkaError } from '../../../../src/protocol/kafka-error.ts';
import { Topics } from '../consumer/consumers.ts';
import { DEFAULT_SHARE_GROUP_CONFIG } from '../default-configs.ts';
import { startCoordinator } from '../harness.ts';
import {
  runShareScenario,
  SCENARIO_COUNT,
  type Target,
  textOfRecord,
  withoutRepeats,
} from './parity/share-scenario.ts';
import { send } from './shares.ts';

it('responds to heartbeats and writes records like Kafka', async () => {
  const recorded = readFileSync(path.join(import.meta.dirname, 'parity', 'scenarios.txt'), 'utf8');
  const [head = '', ...scenarios] = recorded.trimEnd().split(/\n== \d+\n/);
  const ids = new Map(head.split('\n').map((line) => line.split(' ') as [string, string]));
  const harness = await startCoordinator({ share: { ...DEFAULT_SHARE_GROUP_CONFIG, assignmentIntervalMs: 0 } });
  const topics = new Topics(harness);
  for (const [id, name] of ids) topics.grow(name, id, 0, name === 't' ? 4 : 3);
  const rejected = (error: unknown) => {
    if (!(error instanceof KafkaError)) throw error;
    return { errorCode: error.code, memberEpoch: 0, assignment: null };
  };
  const target: Target = {
    topics: ids,
    heartbeat: async (request) => {
      const response = await send(harness, request).then((response) => ({ errorCode: 0, ...response }), rejected);
      await harness.time.advance(1);
      return response;
    },
  };
  expect(scenarios).toHaveLength(SCENARIO_COUNT);
  for (const [scenario, expected] of scenarios.entries()) {
    const groupId = `scenario ${scenario}`;
    const responses = await runShareScenario(target, scenario, groupId);
    const records = harness.logs.records(groupId).filter((record) => 'groupId' in record && record.groupId === groupId);
    const lines = [...responses, ...records.map((record) => textOfRecord(record, ids))];
    expect(withoutRepeats(lines)).toEqual(withoutRepeats(expected.split('\n')));
  }
});

/** Compares heartbeat responses with Kafka's, recorded by parity/record-heartbeats.ts. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { KafkaError } from '../../../../src/protocol/kafka-error.ts';
import { DEFAULT_CONSUMER_GROUP_CONFIG } from '../default-configs.ts';
import { startCoordinator } from '../harness.ts';
import { send, Topics } from './consumers.ts';
import { runHeartbeats, SCENARIO_COUNT, type Target } from './parity/heartbeat-scenario.ts';

it('responds to heartbeats like Kafka', async () => {
  const recorded = readFileSync(path.join(import.meta.dirname, 'parity', 'heartbeats.txt'), 'utf8');
  const [head = '', ...scenarios] = recorded.trimEnd().split(/\n== \d+\n/);
  const ids = head.split('\n').map((line) => line.split(' ') as [string, string]);
  const harness = await startCoordinator({ consumer: { ...DEFAULT_CONSUMER_GROUP_CONFIG, assignmentIntervalMs: 0 } });
  const topics = new Topics(harness);
  for (const [id, name] of ids) topics.grow(name, id, 0, name === 't' ? 4 : 3);
  const rejected = (error: unknown) => {
    if (!(error instanceof KafkaError)) throw error;
    return { errorCode: error.code, memberEpoch: 0, assignment: null };
  };
  const target: Target = {
    topics: new Map(ids),
    heartbeat: (request) => send(harness, request).then((response) => ({ errorCode: 0, ...response }), rejected),
  };
  expect(scenarios).toHaveLength(SCENARIO_COUNT);
  for (const [scenario, expected] of scenarios.entries())
    expect(await runHeartbeats(target, scenario, `scenario ${scenario}`)).toEqual(expected.split('\n'));
});

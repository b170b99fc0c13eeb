/**
 * Compares with Kafka's coordinator: the task assignor on 1,000 random groups (parity/record-assignor.ts), and
 * heartbeat responses and records (parity/record-heartbeats.ts).
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { KafkaError } from '../../../../src/protocol/kafka-error.ts';
import { Topics } from '../consumer/consumers.ts';
import { digest } from '../consumer/parity/random-groups.ts';
import { DEFAULT_STREAMS_GROUP_CONFIG } from '../default-configs.ts';
import { startCoordinator } from '../harness.ts';
import { runHeartbeats, SCENARIO_COUNT, type ScenarioTarget, TOPICS } from './parity/heartbeat-scenario.ts';
import { drawTasks, GROUP_COUNT, responseOf, textOf } from './parity/random-tasks.ts';
import { send } from './streams-members.ts';

const recorded = (name: string) => readFileSync(path.join(import.meta.dirname, 'parity', name), 'utf8').trimEnd();

it("matches Kafka's task assignments in a thousand groups", () => {
  const responses = recorded('assignor.txt').replaceAll('\n', '');
  expect(responses).toHaveLength(8 * GROUP_COUNT);
  for (let index = 0; index < GROUP_COUNT; index++) {
    const group = drawTasks(index);
    if (digest(responseOf(group)) !== responses.slice(8 * index, 8 * index + 8))
      expect.fail(`Kafka assigns group ${index} in another way: ${textOf(group)}`);
  }
});

it('responds to heartbeats and writes records like Kafka', async () => {
  const [head = '', ...scenarios] = recorded('heartbeats.txt').split(/\n== \d+\n/);
  const streams = { ...DEFAULT_STREAMS_GROUP_CONFIG, initialRebalanceDelayMs: 0, assignmentIntervalMs: 0 };
  const harness = await startCoordinator({ streams });
  const topics = new Topics(harness);
  for (const line of head.split('\n')) {
    const [id, name] = line.split(' ') as [string, keyof typeof TOPICS];
    topics.grow(name, id, 0, TOPICS[name]);
  }
  const rejected = (error: unknown) => {
    if (!(error instanceof KafkaError)) throw error;
    return {
      ...{ errorCode: error.code, memberEpoch: 0, status: null, endpointInformationEpoch: 0 },
      ...{ activeTasks: null, standbyTasks: null, warmupTasks: null, partitionsByUserEndpoint: null },
    };
  };
  expect(scenarios).toHaveLength(SCENARIO_COUNT);
  for (const [scenario, expected] of scenarios.entries()) {
    const groupId = `scenario ${scenario}`;
    topics.configure(groupId, 'streams.num.standby.replicas', String(scenario % 3));
    let seen = harness.logs.records(groupId).length;
    const target: ScenarioTarget = {
      heartbeat: (request) => send(harness, request).then(({ response }) => ({ errorCode: 0, ...response }), rejected),
      records: async () => {
        const records = harness.logs.records(groupId).slice(seen);
        seen += records.length;
        return records;
      },
    };
    expect(await runHeartbeats(target, scenario, groupId), groupId).toEqual(expected.split('\n'));
  }
});

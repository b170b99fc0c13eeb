/**
 * Records Apache Kafka's responses to the scenarios of heartbeat-scenario.ts in heartbeats.txt. Needs a broker with the topics
 * `t` (four partitions) and `u` (three):
 *
 * node test/coordinator/group/consumer/parity/record-heartbeats.ts HOST:PORT
 */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  consumerGroupHeartbeatRequest,
  consumerGroupHeartbeatResponse,
} from '../../../../../src/protocol/messages/consumer-group-heartbeat.ts';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../../../../src/protocol/messages/incremental-alter-configs.ts';
import { metadataRequest, metadataResponse } from '../../../../../src/protocol/messages/metadata.ts';
import { RawConnection } from '../../../../support/raw-connection.ts';
import { runHeartbeats, SCENARIO_COUNT, type Target } from './heartbeat-scenario.ts';

const GROUP = 32;
const connection = await RawConnection.open(process.argv[2] as string);
const known = await connection.send(metadataRequest, metadataResponse, 12, { topics: null });
const ids = known.topics.filter(({ name }) => name === 't' || name === 'u').map(({ topicId, name }) => [topicId, name]);
const target: Target = {
  topics: new Map(ids as [string, string][]),
  heartbeat: (request) =>
    connection.send(consumerGroupHeartbeatRequest, consumerGroupHeartbeatResponse, 1, request as never),
};
const lines = ids.map((id) => id.join(' '));
for (let scenario = 0; scenario < SCENARIO_COUNT; scenario++) {
  const resourceName = `scenario ${scenario} ${process.pid}`;
  // With no minimum interval between assignments, no response depends on timing.
  const configs = [{ name: 'consumer.assignment.interval.ms', configOperation: 0, value: '0' }];
  const request = { resources: [{ resourceType: GROUP, resourceName, configs }], validateOnly: false };
  await connection.send(incrementalAlterConfigsRequest, incrementalAlterConfigsResponse, 1, request);
  await sleep(300);
  lines.push(`== ${scenario}`, ...(await runHeartbeats(target, scenario, resourceName)));
}
connection.close();
writeFileSync(path.join(import.meta.dirname, 'heartbeats.txt'), `${lines.join('\n')}\n`);

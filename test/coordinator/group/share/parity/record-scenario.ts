/**
 * Records Apache Kafka's responses and records for the scenarios of share-scenario.ts in scenarios.txt. Needs a broker with
 * `group.share.assignment.interval.ms=0`, `offsets.topic.num.partitions=1` and the topics `t` (four partitions) and `u`
 * (three), plus the log file of `__consumer_offsets`:
 *
 * node test/coordinator/group/share/parity/record-scenario.ts HOST:PORT FILE
 */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { decodeRecord } from '../../../../../src/coordinator/group/group-records.ts';
import { forEachBatch } from '../../../../../src/protocol/batch/batch.ts';
import { forEachRecord } from '../../../../../src/protocol/batch/record.ts';
import {
  findCoordinatorRequest,
  findCoordinatorResponse,
} from '../../../../../src/protocol/messages/find-coordinator.ts';
import { metadataRequest, metadataResponse } from '../../../../../src/protocol/messages/metadata.ts';
import {
  shareGroupHeartbeatRequest,
  shareGroupHeartbeatResponse,
} from '../../../../../src/protocol/messages/share-group-heartbeat.ts';
import { RawConnection } from '../../../../support/raw-connection.ts';
import { runShareScenario, SCENARIO_COUNT, type Target, textOfRecord } from './share-scenario.ts';

const [address, file] = process.argv.slice(2) as [string, string];
const connection = await RawConnection.open(address);
const known = await connection.send(metadataRequest, metadataResponse, 12, { topics: null });
const ids = known.topics.filter(({ name }) => name === 't' || name === 'u').map(({ topicId, name }) => [topicId, name]);
const topics = new Map(ids as [string, string][]);
// The first coordinator lookup creates `__consumer_offsets`.
const request = { keyType: 0, coordinatorKeys: ['scenario'] };
for (let code = -1; code !== 0; await sleep(500)) {
  const { coordinators } = await connection.send(findCoordinatorRequest, findCoordinatorResponse, 4, request);
  code = coordinators[0]?.errorCode ?? -1;
}

function recordsOf(groupId: string): string[] {
  const records: string[] = [];
  forEachBatch(readFileSync(file), (bytes, at) => {
    forEachRecord(bytes, at, ({ keyStart, keyLength, valueStart, valueLength }) => {
      const value = valueLength < 0 ? null : bytes.subarray(valueStart, valueStart + valueLength);
      const record = decodeRecord(bytes.subarray(keyStart, keyStart + keyLength), value);
      if (record !== null && 'groupId' in record && record.groupId === groupId)
        records.push(textOfRecord(record, topics));
    });
  });
  return records;
}

const target: Target = {
  topics,
  heartbeat: async (request) => {
    const response = await connection.send(
      shareGroupHeartbeatRequest,
      shareGroupHeartbeatResponse,
      1,
      request as never,
    );
    // New partitions are initialized after the response.
    await sleep(150);
    return response;
  },
};
// The first share group creates `__share_group_state`, which takes longer.
await runShareScenario(target, 0, `first ${process.pid}`);
const lines = ids.map((id) => id.join(' '));
for (let scenario = 0; scenario < SCENARIO_COUNT; scenario++) {
  const groupId = `scenario ${scenario} ${process.pid}`;
  const responses = await runShareScenario(target, scenario, groupId);
  const records = recordsOf(groupId).map((record) => record.replaceAll(groupId, `scenario ${scenario}`));
  lines.push(`== ${scenario}`, ...responses, ...records);
}
connection.close();
writeFileSync(path.join(import.meta.dirname, 'scenarios.txt'), `${lines.join('\n')}\n`);

/**
 * Records Apache Kafka's responses and records for the scenarios of heartbeat-scenario.ts in heartbeats.txt. Needs a broker
 * with the topics of heartbeat-scenario.ts, and with group.streams.initial.rebalance.delay.ms=0 and
 * group.streams.assignment.interval.ms=0 so that no response depends on timing:
 *
 * node test/coordinator/group/streams/parity/record-heartbeats.ts HOST:PORT
 */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { partitionFor } from '../../../../../src/base/java/partition-for.ts';
import { decodeRecord, type GroupRecord } from '../../../../../src/coordinator/group/group-records.ts';
import { forEachBatch, nextOffsetAt } from '../../../../../src/protocol/batch/batch.ts';
import { forEachRecord } from '../../../../../src/protocol/batch/record.ts';
import { fetchRequest, fetchResponse } from '../../../../../src/protocol/messages/fetch.ts';
import {
  findCoordinatorRequest,
  findCoordinatorResponse,
} from '../../../../../src/protocol/messages/find-coordinator.ts';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../../../../src/protocol/messages/incremental-alter-configs.ts';
import { metadataRequest, metadataResponse } from '../../../../../src/protocol/messages/metadata.ts';
import {
  streamsGroupHeartbeatRequest,
  streamsGroupHeartbeatResponse,
} from '../../../../../src/protocol/messages/streams-group-heartbeat.ts';
import { RawConnection } from '../../../../support/raw-connection.ts';
import { runHeartbeats, SCENARIO_COUNT, type ScenarioTarget, TOPICS } from './heartbeat-scenario.ts';

const GROUP = 32;
const OFFSETS = '__consumer_offsets';
const connection = await RawConnection.open(process.argv[2] as string);

/** Reads the records appended to a `__consumer_offsets` partition since the last call. */
class NewRecords {
  readonly #partition: number;
  readonly #topicId: string;
  #offset = 0;

  constructor(partition: number, topicId: string) {
    this.#partition = partition;
    this.#topicId = topicId;
  }

  async read(): Promise<GroupRecord[]> {
    const found: GroupRecord[] = [];
    for (;;) {
      const partition = { partition: this.#partition, fetchOffset: this.#offset, partitionMaxBytes: 2 ** 24 };
      const response = await connection.send(fetchRequest, fetchResponse, 13, {
        ...{ maxWaitMs: 0, minBytes: 0, isolationLevel: 0, sessionId: 0, sessionEpoch: -1 },
        topics: [{ topicId: this.#topicId, partitions: [partition] }],
        forgottenTopicsData: [],
      } as never);
      const records = Buffer.from((response.responses[0]?.partitions[0]?.records as Uint8Array | null) ?? []);
      if (records.length === 0) return found;
      forEachBatch(records, (bytes, at) => {
        this.#offset = nextOffsetAt(bytes, at);
        forEachRecord(bytes, at, ({ keyStart, keyLength, valueStart, valueLength }) => {
          const value = valueLength < 0 ? null : bytes.subarray(valueStart, valueStart + valueLength);
          const record = decodeRecord(bytes.subarray(keyStart, keyStart + keyLength), value);
          if (record !== null) found.push(record);
        });
      });
    }
  }
}

await connection.send(findCoordinatorRequest, findCoordinatorResponse, 4, {
  keyType: 0,
  coordinatorKeys: ['scenario'],
});
await sleep(3_000);
const known = await connection.send(metadataRequest, metadataResponse, 12, { topics: null });
const topicOf = (name: string) => known.topics.find((topic) => topic.name === name);
const lines = Object.keys(TOPICS).map((name) => `${topicOf(name)?.topicId} ${name}`);
for (let scenario = 0; scenario < SCENARIO_COUNT; scenario++) {
  const resourceName = `scenario ${scenario} ${process.pid}`;
  const configs = [{ name: 'streams.num.standby.replicas', configOperation: 0, value: String(scenario % 3) }];
  const request = { resources: [{ resourceType: GROUP, resourceName, configs }], validateOnly: false };
  await connection.send(incrementalAlterConfigsRequest, incrementalAlterConfigsResponse, 1, request);
  await sleep(300);
  const offsets = topicOf(OFFSETS);
  const appended = new NewRecords(partitionFor(resourceName, offsets?.partitions.length ?? 0), offsets?.topicId ?? '');
  await appended.read();
  const target: ScenarioTarget = {
    heartbeat: (beat) => connection.send(streamsGroupHeartbeatRequest, streamsGroupHeartbeatResponse, 1, beat as never),
    records: () => appended.read(),
  };
  lines.push(`== ${scenario}`, ...(await runHeartbeats(target, scenario, resourceName)));
}
connection.close();
writeFileSync(path.join(import.meta.dirname, 'heartbeats.txt'), `${lines.join('\n')}\n`);

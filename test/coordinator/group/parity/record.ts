/**
 * Records Apache Kafka's responses and records for the scenarios of member-scenario.ts in members.txt. Needs a broker with a
 * topic `t` of four partitions and these properties:
 *
 * offsets.topic.num.partitions=1 group.initial.rebalance.delay.ms=0 group.consumer.assignment.interval.ms=0
 *
 * Run: node test/coordinator/group/parity/record.ts HOST:PORT [FILE]
 */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { decodeRecord, type GroupRecord } from '../../../../src/coordinator/group/group-records.ts';
import { batchSizeAt } from '../../../../src/protocol/batch/batch.ts';
import { forEachRecord } from '../../../../src/protocol/batch/record.ts';
import {
  consumerGroupHeartbeatRequest,
  consumerGroupHeartbeatResponse,
} from '../../../../src/protocol/messages/consumer-group-heartbeat.ts';
import { deleteGroupsRequest, deleteGroupsResponse } from '../../../../src/protocol/messages/delete-groups.ts';
import { describeGroupsRequest, describeGroupsResponse } from '../../../../src/protocol/messages/describe-groups.ts';
import { fetchRequest, fetchResponse } from '../../../../src/protocol/messages/fetch.ts';
import { findCoordinatorRequest, findCoordinatorResponse } from '../../../../src/protocol/messages/find-coordinator.ts';
import { heartbeatRequest, heartbeatResponse } from '../../../../src/protocol/messages/heartbeat.ts';
import { joinGroupRequest, joinGroupResponse } from '../../../../src/protocol/messages/join-group.ts';
import { leaveGroupRequest, leaveGroupResponse } from '../../../../src/protocol/messages/leave-group.ts';
import { metadataRequest, metadataResponse } from '../../../../src/protocol/messages/metadata.ts';
import { offsetCommitRequest, offsetCommitResponse } from '../../../../src/protocol/messages/offset-commit.ts';
import { offsetDeleteRequest, offsetDeleteResponse } from '../../../../src/protocol/messages/offset-delete.ts';
import { offsetFetchRequest, offsetFetchResponse } from '../../../../src/protocol/messages/offset-fetch.ts';
import { syncGroupRequest, syncGroupResponse } from '../../../../src/protocol/messages/sync-group.ts';
import type { Message } from '../../../../src/protocol/schema.ts';
import { RawConnection } from '../../../support/raw-connection.ts';
import { type AnyResponse, API, MemberScenario, SCENARIO_COUNT, type Target } from './member-scenario.ts';
import { recordLines } from './record-lines.ts';

const MESSAGES = new Map<number, readonly [Message, Message]>([
  [API.offsetCommit, [offsetCommitRequest, offsetCommitResponse]],
  [API.offsetFetch, [offsetFetchRequest, offsetFetchResponse]],
  [API.joinGroup, [joinGroupRequest, joinGroupResponse]],
  [API.heartbeat, [heartbeatRequest, heartbeatResponse]],
  [API.leaveGroup, [leaveGroupRequest, leaveGroupResponse]],
  [API.syncGroup, [syncGroupRequest, syncGroupResponse]],
  [API.describeGroups, [describeGroupsRequest, describeGroupsResponse]],
  [API.deleteGroups, [deleteGroupsRequest, deleteGroupsResponse]],
  [API.offsetDelete, [offsetDeleteRequest, offsetDeleteResponse]],
  [API.consumerHeartbeat, [consumerGroupHeartbeatRequest, consumerGroupHeartbeatResponse]],
] as const as never);
/** A response that takes longer than this is waiting for another event. */
const PATIENCE_MS = 250;
const SETTLED_MS = 10;

const [address, file = path.join(import.meta.dirname, 'members.txt')] = process.argv.slice(2) as [string, string?];

/** The offset at which the next scenario's records start. */
let nextOffset = 0;

/** The `__consumer_offsets` records since the last call. Sessions of silent members expire later. */
async function newRecords(connection: RawConnection): Promise<GroupRecord[]> {
  const found: GroupRecord[] = [];
  for (;;) {
    const partitions = [{ partition: 0, fetchOffset: nextOffset, partitionMaxBytes: 50_000_000 }];
    const request = { maxWaitMs: 0, minBytes: 0, topics: [{ topic: '__consumer_offsets', partitions }] };
    const { responses } = await connection.send(fetchRequest, fetchResponse, 11, request as never);
    const batches = responses[0]?.partitions[0]?.records as Buffer | null;
    if (batches === null || batches.length === 0) return found;
    for (let at = 0; at < batches.length; at += batchSizeAt(batches, at)) {
      forEachRecord(batches, at, ({ bytes, keyStart, keyLength, valueStart, valueLength, offset }) => {
        const value = valueLength < 0 ? null : bytes.subarray(valueStart, valueStart + valueLength);
        const record = decodeRecord(bytes.subarray(keyStart, keyStart + keyLength), value);
        if (record !== null) found.push(record);
        nextOffset = offset + 1;
      });
    }
  }
}

const admin = await RawConnection.open(address);
/** GROUP_ID_NOT_FOUND shows that the coordinator is ready. */
const READY = 69;
for (const keys = { keyType: 0, coordinatorKeys: ['g'] }; ; await sleep(100)) {
  await admin.send(findCoordinatorRequest, findCoordinatorResponse, 4, keys);
  const { results } = await admin.send(deleteGroupsRequest, deleteGroupsResponse, 2, { groupsNames: ['g'] });
  if (results[0]?.errorCode === READY) break;
}
const known = await admin.send(metadataRequest, metadataResponse, 12, { topics: [{ name: 't' }] });
const lines: string[] = [];
for (let i = 0; i < SCENARIO_COUNT; i++) {
  const clients = await Promise.all([0, 1].map(() => RawConnection.open(address)));
  const target: Target = {
    topicId: known.topics[0]?.topicId as string,
    send: async (client, apiKey, version, body): Promise<AnyResponse> => {
      const [request, response] = MESSAGES.get(apiKey) as readonly [Message, Message];
      const reply = await (clients[client] ?? admin).send(request, response, version, body as never);
      // Wait for the request's effects to become visible.
      await sleep(SETTLED_MS);
      return reply;
    },
    isAvailable: (reply) => Promise.race([reply.then(() => true), sleep(PATIENCE_MS, false)]),
  };
  const scenario = new MemberScenario(target, i, `scenario ${i} ${process.pid}`);
  await scenario.run();
  lines.push(`== ${i}`, ...scenario.lines, 'records', ...recordLines(await newRecords(admin), scenario));
  for (const client of clients) client.close();
}
admin.close();
writeFileSync(file, `${lines.join('\n')}\n`);

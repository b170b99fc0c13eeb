/** Measures the longest wait of a quiet client while another client sends one request for 2,000 topics. */

import fs from 'node:fs';
import { randomUuid } from '../../src/base/uuid.ts';
import { ConfigResourceType } from '../../src/metadata/image.ts';
import { errorName, isCoordinatorGone } from '../../src/protocol/error-codes.ts';
import { createTopicsRequest, createTopicsResponse } from '../../src/protocol/messages/create-topics.ts';
import { deleteTopicsRequest, deleteTopicsResponse } from '../../src/protocol/messages/delete-topics.ts';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../src/protocol/messages/incremental-alter-configs.ts';
import { offsetCommitRequest, offsetCommitResponse } from '../../src/protocol/messages/offset-commit.ts';
import { nodeRandom } from '../../src/runtime/node/node-time.ts';
import { beside } from '../harness/beside.ts';
import type { Broker } from '../harness/broker.ts';
import { CONSUMER_BEAT, FIND } from '../harness/group-apis.ts';
import { listOffsets, range } from '../harness/offsets.ts';
import { sleep } from '../harness/programs.ts';
import { COST, type Row } from '../harness/rows.ts';
import type { Readings, SharedLoad } from '../harness/session.ts';
import { WireConnection } from '../harness/wire.ts';

const TOPICS = 2000;
const TIMEOUT_MS = 60_000;
const RETRY_MS = 20;
const CREATE = { request: createTopicsRequest, response: createTopicsResponse, version: 7 };
const ALTER = { request: incrementalAlterConfigsRequest, response: incrementalAlterConfigsResponse, version: 1 };
const COMMIT = { request: offsetCommitRequest, response: offsetCommitResponse, version: 8 };
const DELETE = { request: deleteTopicsRequest, response: deleteTopicsResponse, version: 5 };

interface Target {
  readonly broker: Broker;
  readonly connection: WireConnection;
  /** Also the prefix of the topics. */
  readonly groupId: string;
  readonly names: string[];
}

function check(results: readonly { readonly errorCode: number }[]): void {
  const failed = results.find(({ errorCode }) => errorCode !== 0);
  if (failed !== undefined) throw new Error(`a wide request failed with ${errorName(failed.errorCode)}`);
}

async function create({ broker, connection, names }: Target): Promise<void> {
  const topics = names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }));
  check((await connection.call(CREATE, { topics, timeoutMs: TIMEOUT_MS })).topics);
  // Kafka responds before it has created the logs.
  await listOffsets(
    broker.port,
    names.map((topic) => ({ topic, partitions: [0] })),
  );
}

async function alter({ connection, names }: Target): Promise<void> {
  const configs = [{ name: 'retention.ms', configOperation: 0, value: '86400000' }];
  const resources = names.map((resourceName) => ({ resourceType: ConfigResourceType.TOPIC, resourceName, configs }));
  check((await connection.call(ALTER, { resources, validateOnly: false })).responses);
}

async function commit({ connection, groupId, names }: Target): Promise<void> {
  const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: '' }];
  const request = { groupId, memberId: '', topics: names.map((name) => ({ name, partitions })) };
  // Only the first warm-up run waits for the coordinator.
  for (; ; await sleep(RETRY_MS)) {
    await connection.call(FIND, { coordinatorKeys: [groupId] });
    const results = (await connection.call(COMMIT, request)).topics.flatMap((topic) => topic.partitions);
    if (!results.some(({ errorCode }) => isCoordinatorGone(errorCode))) return check(results);
  }
}

async function join({ connection, groupId, names }: Target): Promise<void> {
  const member = { groupId, memberId: randomUuid(nodeRandom.bytes) };
  const subscription = { rebalanceTimeoutMs: TIMEOUT_MS, subscribedTopicNames: names, topicPartitions: [] };
  let response = await connection.call(CONSUMER_BEAT, { ...member, ...subscription, memberEpoch: 0 });
  while (response.assignment?.topicPartitions.length !== names.length) {
    check([response]);
    await sleep(RETRY_MS);
    response = await connection.call(CONSUMER_BEAT, { ...member, memberEpoch: response.memberEpoch });
  }
  check([await connection.call(CONSUMER_BEAT, { ...member, memberEpoch: -1 })]);
}

async function remove({ broker, connection, groupId, names }: Target): Promise<void> {
  check((await connection.call(DELETE, { topicNames: names, timeoutMs: TIMEOUT_MS })).responses);
  while (fs.readdirSync(broker.data).some((entry) => entry.startsWith(`${groupId}-`))) await sleep(100);
}

const REQUESTS = [
  { key: 'beside-admin-create', title: 'creating 2,000 topics', send: create },
  { key: 'beside-admin-alter', title: 'changing their configs', send: alter },
  { key: 'beside-admin-commit', title: 'committing their offsets', send: commit },
  { key: 'beside-admin-join', title: 'assigning them', send: join },
  { key: 'beside-admin-delete', title: 'deleting them', send: remove },
];

export const adminNeighbour: SharedLoad = {
  rows: REQUESTS.flatMap(({ key, title }): Row[] => [
    { key: `${key}-max`, title: `longest wait beside ${title}, ms`, better: 'less', ratio: 'share', digits: 1 },
    { ...COST, key: `${key}-time`, title: '  time until done, s', digits: 3 },
  ]),
  run: async (broker, session) => {
    const groupId = session.topicName();
    const names = range(session.count(TOPICS)).map((index) => `${groupId}-${index}`);
    const connection = await WireConnection.connect(broker.port);
    try {
      let readings: Readings = {};
      for (const { key, send } of REQUESTS) {
        const neighbour = () => send({ broker, connection, groupId, names });
        readings = { ...readings, ...(await beside(broker, session, { key, windowMs: 1000 }, neighbour)) };
      }
      return readings;
    } finally {
      connection.close();
    }
  },
};

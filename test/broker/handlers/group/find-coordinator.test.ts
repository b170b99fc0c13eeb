import { expect, it } from 'vitest';
import { findCoordinatorRow } from '../../../../src/broker/handlers/group/find-coordinator.ts';
import type { GroupHandlerDeps } from '../../../../src/broker/handlers/group/group-handler-deps.ts';
import {
  type BrokerRegistration,
  EMPTY_IMAGE,
  type MetadataImage,
  type PartitionImage,
  TopicsImage,
} from '../../../../src/metadata/image.ts';
import type { RequestContext } from '../../../../src/network/server/handler.ts';
import { ALLOW_ALL } from '../../../../src/security/authorizer/authorization.ts';

const ID = 'AAAAAAAAAAAAAAAAAAAAAQ';
const LEADER = { host: 'host1', port: 9092 };

/** The parts of the metadata image that the handler reads, once the topic exists. */
function imageWith(name: string): MetadataImage {
  const endpoints = [{ ...LEADER, name: 'PLAINTEXT', securityProtocol: 0 }];
  const broker: Partial<BrokerRegistration> = { id: 1, endpoints, fenced: false, logDirs: [] };
  const partition: Partial<PartitionImage> = { partitionId: 0, leader: 1, replicas: [1], directories: [], isr: [1] };
  const topic = { name, id: ID, partitions: [partition as PartitionImage] };
  const brokers = new Map([[1, broker as BrokerRegistration]]);
  return { ...EMPTY_IMAGE, brokers, topics: TopicsImage.EMPTY.with([], [topic]) };
}

it.each([
  [0, '__consumer_offsets'],
  [1, '__transaction_state'],
])('for keys of type %i, waits for %s to be created, once for all keys', async (keyType, topic) => {
  const created: string[] = [];
  let image: MetadataImage = EMPTY_IMAGE;
  const deps: Partial<GroupHandlerDeps> = {
    authorization: ALLOW_ALL,
    image: () => image,
    createInternalTopic: async (name) => {
      created.push(name);
      image = imageWith(name);
    },
  };
  const request = { key: '', keyType, coordinatorKeys: ['a', 'b'] };
  const context: Partial<RequestContext> = { apiVersion: 6, listenerName: 'PLAINTEXT' };
  const response = await findCoordinatorRow(deps as GroupHandlerDeps).handle(
    request as never,
    context as RequestContext,
  );
  const found = { errorCode: 0, nodeId: 1, ...LEADER };
  expect([created, response]).toMatchObject([
    [topic],
    {
      coordinators: [
        { key: 'a', ...found },
        { key: 'b', ...found },
      ],
    },
  ]);
});

/** End offsets of local and remote partitions. */
import { expect, it } from 'vitest';
import { EndOffsets } from '../../src/broker/end-offsets.ts';
import { MetadataDelta } from '../../src/metadata/delta.ts';
import { EMPTY_IMAGE } from '../../src/metadata/image.ts';
import { metadataRecord } from '../../src/metadata/records.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import type { ListOffsetsRequest } from '../../src/protocol/messages/list-offsets.ts';

const T = '70GhYGlKSs-8W0IMJkO5EQ';
const PARTITION = {
  ...{ topicId: T, replicas: [1], isr: [1], removingReplicas: [], addingReplicas: [], leaderRecoveryState: 0 },
  ...{ leaderEpoch: 0, partitionEpoch: 0, directories: [] },
};

/** Partition 0 is led locally, 1 to 3 by broker 2, and 4 has no leader. */
function image() {
  const delta = new MetadataDelta(EMPTY_IMAGE);
  delta.replay(metadataRecord('topic', 0, { name: 't', topicId: T }), 0);
  for (const [partitionId, leader] of [1, 2, 2, 2, -1].entries())
    delta.replay(metadataRecord('partition', 1, { ...PARTITION, partitionId, leader } as never), 0);
  return delta.apply({ offset: 1, epoch: 1, timestampMs: 1 });
}

it('returns all end offsets, with one request per remote broker per turn', async () => {
  const requests: ListOffsetsRequest[] = [];
  const known = image();
  const here = { checkLeader: () => ErrorCode.NONE, epochStartOffset: 5, log: { highWatermark: 7 } };
  const responseOf = ({ topics }: ListOffsetsRequest) => ({
    throttleTimeMs: 0,
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => {
        const errorCode = partitionIndex === 3 ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE;
        return { partitionIndex, errorCode, timestamp: -1, offset: 100 + partitionIndex, leaderEpoch: 0 };
      }),
    })),
  });
  const { endOffsetOf } = new EndOffsets({
    nodeId: 1,
    image: () => known,
    replicas: { get: (_topic: string, partition: number) => (partition === 0 ? here : undefined) } as never,
    requests: {
      send: async (brokerId: number, _api: unknown, request: ListOffsetsRequest) => {
        expect(brokerId).toBe(2);
        requests.push(request);
        return responseOf(request);
      },
    } as never,
  });
  const ends = await Promise.allSettled([0, 1, 2, 3, 4, 5].map((partition) => endOffsetOf(T, partition)));
  expect(ends.map((end) => (end.status === 'fulfilled' ? end.value : end.reason.code))).toEqual([
    ...[7, 101, 102],
    ...[ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.LEADER_NOT_AVAILABLE, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
  ]);
  expect(requests).toHaveLength(1);
  // Two share groups read the partition, and brokers reject duplicate partitions in a request.
  expect(await Promise.all([endOffsetOf(T, 1), endOffsetOf(T, 1)])).toEqual([101, 101]);
  expect(requests[1]?.topics[0]?.partitions.map(({ partitionIndex }) => partitionIndex)).toEqual([1]);
  // A new leader does not know the high watermark yet.
  here.epochStartOffset = 8;
  await expect(endOffsetOf(T, 0)).rejects.toMatchObject({ code: ErrorCode.OFFSET_NOT_AVAILABLE });
});

it('reads each result of a response once', async () => {
  let reads = 0;
  const partitions = [1, 2, 3].map((id) => ({
    errorCode: ErrorCode.NONE,
    offset: 100 + id,
    get partitionIndex() {
      reads++;
      return id;
    },
  }));
  const requests = { send: async () => ({ topics: [{ name: 't', partitions }] }) as never };
  const { endOffsetOf } = new EndOffsets({ nodeId: 1, image, replicas: { get: () => undefined }, requests });
  expect(await Promise.all([3, 2, 1].map((id) => endOffsetOf(T, id)))).toEqual([103, 102, 101]);
  expect(reads).toBe(3);
});

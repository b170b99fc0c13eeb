/** Asks a partition's leader for offsets, as one of its replicas would. Errors are thrown as ClusterErrors. */
import { api } from '../../network/api.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { listOffsetsRequest, listOffsetsResponse } from '../../protocol/messages/list-offsets.ts';
import {
  offsetForLeaderEpochRequest,
  offsetForLeaderEpochResponse,
} from '../../protocol/messages/offset-for-leader-epoch.ts';
import type { EpochEndOffset } from '../../storage/log/leader-epoch-cache.ts';
import type { Partition } from '../partition/partition.ts';
import type { TieredContext } from './context.ts';
import { ClusterError, throwAsClusterError } from './problems.ts';

export const LATEST = -1n;
export const EARLIEST = -2n;
export const EARLIEST_LOCAL = -4n;
export const LATEST_TIERED = -5n;

const CONSUMER = -1;

const LIST_OFFSETS = api(listOffsetsRequest, listOffsetsResponse);
const END_OF_EPOCH = { api: api(offsetForLeaderEpochRequest, offsetForLeaderEpochResponse), oldestVersion: 3 };

type Sender = Pick<TieredContext, 'services' | 'requests'>;
export type LedPartition = Pick<Partition, 'topic' | 'id' | 'leader' | 'leaderEpoch'>;

/** LATEST asks for the high watermark, and fails while that of a new leader is stale. */
export async function listLeaderOffset(sender: Sender, partition: LedPartition, timestamp: bigint): Promise<number> {
  const { topic, id, leader, leaderEpoch } = partition;
  const topics = [{ name: topic, partitions: [{ partitionIndex: id, currentLeaderEpoch: leaderEpoch, timestamp }] }];
  const request = { replicaId: timestamp === LATEST ? CONSUMER : sender.services.nodeId, isolationLevel: 0, topics };
  const version = { api: LIST_OFFSETS, oldestVersion: timestamp === LATEST_TIERED ? 9 : 8 };
  const sent = sender.requests.send(leader, version, request).then(({ topics }) => topics[0]?.partitions[0]);
  return (await resultOf(leader, sent)).offset;
}

export function leaderEndOfEpoch(sender: Sender, partition: LedPartition, epoch: number): Promise<EpochEndOffset> {
  const { topic, id, leader, leaderEpoch } = partition;
  const topics = [{ topic, partitions: [{ partition: id, currentLeaderEpoch: leaderEpoch, leaderEpoch: epoch }] }];
  const request = { replicaId: sender.services.nodeId, topics };
  const sent = sender.requests.send(leader, END_OF_EPOCH, request).then(({ topics }) => topics[0]?.partitions[0]);
  return resultOf(leader, sent);
}

async function resultOf<T extends { readonly errorCode: number }>(
  leader: number,
  sent: Promise<T | undefined>,
): Promise<T> {
  const result = await sent.catch(throwAsClusterError);
  const errorCode = result?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
  if (result !== undefined && errorCode === ErrorCode.NONE) return result;
  throw new ClusterError(errorCode, `broker ${leader} returned ${errorName(errorCode)}`);
}

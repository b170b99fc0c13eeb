/** A partition's replicas side by side: the controller's metadata, and each broker's own log. */
import { isUtf8 } from 'node:buffer';
import { excerpt } from '../../../base/excerpt.ts';
import { getOrCreate } from '../../../base/maps.ts';
import { printable } from '../../../base/printable.ts';
import type { Partition } from '../../../broker/partition/partition.ts';
import type { PartitionImage } from '../../../metadata/image.ts';
import { addSequence } from '../../../protocol/batch/batch.ts';
import type { UnifiedLog } from '../../../storage/log/unified-log.ts';
import type { TestNode } from '../nodes/test-node.ts';
import type { TestNodes } from '../nodes/test-nodes.ts';
import { type LogReader, orNull, readLog } from './log-reader.ts';
import { clamp, PAGE_SIZE } from './page.ts';
import type {
  BatchView,
  PartitionName,
  PartitionState,
  RecordView,
  ReplicasQuery,
  ReplicasView,
  ReplicaView,
} from './view-types.ts';

const DEFAULT_WINDOW = 12;
const MAX_WINDOW = 200;
const MAX_TEXT_LENGTH = 80;
/** By the type in a control record's key. */
const MARKERS = ['abort', 'commit'] as const;

export interface HostedReplica {
  readonly node: TestNode;
  readonly replica: Partition;
}

/** Whether the node's parts belong to a process that exists. */
export function isAlive({ state }: TestNode): boolean {
  return state !== 'stopped' && state !== 'starting';
}

/** Omits a replica of an earlier topic with the same name, which a stopped broker may still have. */
export function replicasOf({ brokers, image }: TestNodes, { topic, partition }: PartitionName): HostedReplica[] {
  const topicId = image.topics.byName(topic)?.id;
  return brokers.flatMap((node) => {
    const replica = node.broker.services.replicas.hosted(topic, partition);
    return replica !== undefined && replica.log.topicId === topicId ? [{ node, replica }] : [];
  });
}

export function partitionState(nodes: TestNodes, topic: string, image: PartitionImage): PartitionState {
  const { partitionId: partition, leader, leaderEpoch, isr, elr } = image;
  const log = replicasOf(nodes, { topic, partition }).find(({ node }) => node.id === leader)?.replica.log;
  const { logStartOffset = null, logEndOffset = null, highWatermark = null, lastStableOffset = null } = log ?? {};
  const offsets = { logStartOffset, logEndOffset, highWatermark, lastStableOffset };
  return { topic, partition, leader: orNull(leader), leaderEpoch, isr, elr, ...offsets };
}

export function viewReplicas(nodes: TestNodes, query: ReplicasQuery): Omit<ReplicasView, 'commits'> | null {
  const image = nodes.image.topics.partition(query.topic, query.partition);
  const hosted = replicasOf(nodes, query);
  const [freshest] = hosted.toSorted(
    (a, b) => b.node.broker.services.image().offset - a.node.broker.services.image().offset,
  );
  if (image === undefined || freshest === undefined) return null;
  const count = clamp(query.count ?? DEFAULT_WINDOW, 1, MAX_WINDOW);
  const start = Math.min(...hosted.map(({ replica }) => replica.log.logStartOffset));
  const end = Math.max(...hosted.map(({ replica }) => replica.log.logEndOffset));
  const fromOffset = clamp(query.fromOffset ?? end - count, start, end);
  const toOffset = Math.min(fromOffset + count, end);
  const replicas = hosted.map(
    ({ node, replica: { log, isLeader } }): ReplicaView => ({
      broker: node.id,
      state: node.state,
      isLeader: node.id === image.leader,
      actsAsLeader: isLeader && isAlive(node),
      isInSync: image.isr.includes(node.id),
      logStartOffset: log.logStartOffset,
      logEndOffset: log.logEndOffset,
      highWatermark: log.highWatermark,
      lastStableOffset: log.lastStableOffset,
      epochs: log.leaderEpochCache.entries.slice(-PAGE_SIZE),
      records: viewRecords(nodes, log, fromOffset, toOffset),
    }),
  );
  const { minInsyncReplicas } = freshest.replica.settings();
  return { ...partitionState(nodes, query.topic, image), minInsyncReplicas, fromOffset, toOffset, replicas };
}

export function viewRecords({ runtime }: TestNodes, log: UnifiedLog, from: number, to: number): RecordView[] {
  const outcomes = new Map<BatchView, RecordView['transaction']>();
  return readLog(runtime.files, log, (reader) =>
    Array.from(reader.records(Math.max(from, log.logStartOffset), to), ({ batch, offset, record }) => {
      const { leaderEpoch, producerId, baseOffset, baseSequence, isControl } = batch;
      const kind = (record && (isControl ? MARKERS[record.key?.readInt16BE(2) ?? -1] : 'data')) ?? 'unread';
      const data = isControl ? null : record;
      return {
        offset,
        leaderEpoch,
        timestamp: record?.timestamp ?? batch.maxTimestamp,
        kind,
        key: textOf(data?.key ?? null),
        value: textOf(data?.value ?? null),
        batchOffset: baseOffset,
        producerId,
        sequence: baseSequence === null ? null : addSequence(baseSequence, offset - baseOffset),
        transaction: getOrCreate(outcomes, batch, () => transactionOf(reader, batch)),
      };
    }),
  );
}

function transactionOf(reader: LogReader, batch: BatchView): RecordView['transaction'] {
  if (!batch.isTransactional || batch.isControl || batch.producerId === null) return null;
  const openFrom = reader.log.producers.get(batch.producerId)?.currentTxnFirstOffset ?? -1;
  if (openFrom >= 0 && openFrom <= batch.baseOffset) return 'open';
  return reader.isAborted(batch) ? 'aborted' : 'committed';
}

function textOf(bytes: Buffer | null): string | null {
  if (bytes === null) return null;
  const start = bytes.subarray(0, 4 * MAX_TEXT_LENGTH);
  const isText = !start.includes(0) && isUtf8(bytes);
  return excerpt(isText ? printable(start.toString()) : `0x${start.toString('hex')}`, MAX_TEXT_LENGTH);
}

/** The start of a node with many remote segments. They have one record each, and are generated with their metadata. */
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { randomUuid } from '../../src/base/uuid.ts';
import { patchBaseOffset, patchPartitionLeaderEpoch } from '../../src/protocol/batch/batch.ts';
import { buildBatch } from '../../src/protocol/batch/batch-builder.ts';
import {
  encodeRemoteLogEvent,
  metadataPartitionOf,
  REMOTE_LOG_METADATA_TOPIC,
  type RemoteLogEvent,
  SegmentState,
} from '../../src/protocol/records/remote-log-events.ts';
import { offsetName } from '../../src/storage/file-names.ts';
import type { RemoteSegment, TopicIdPartition } from '../../src/storage/remote/remote-segments.ts';
import {
  encodeManifest,
  INDEXES_OBJECT,
  LOG_OBJECT,
  MANIFEST_OBJECT,
  objectKey,
  partitionPrefix,
} from '../../src/storage/remote/segment-objects.ts';
import { range } from '../harness/offsets.ts';
import { batchesFrame, produceFirst, produceInTurn } from '../harness/producing.ts';
import { peakMegabytes, settleDisk } from '../harness/programs.ts';
import type { Figures } from '../harness/results.ts';
import { median } from '../harness/rows.ts';
import { WireConnection } from '../harness/wire.ts';
import { millisecondsOf, TieredBroker } from './tiered-broker.ts';

const TOPIC = 'load';
const METADATA_PARTITIONS = 50;
const STARTS = 3;
const EMPTY = Buffer.alloc(0);
const INDEXES = { offset: EMPTY, timestamp: EMPTY, producerSnapshot: EMPTY, leaderEpoch: EMPTY, transaction: EMPTY };

/** Writes the objects of the segment with this offset, and returns its events. */
function writeSegment(root: string, owner: TopicIdPartition, offset: number): RemoteLogEvent[] {
  const nowMs = Date.now();
  const batch = buildBatch([{ value: Buffer.from('tea'), timestamp: nowMs }]);
  patchBaseOffset(batch, 0, offset);
  patchPartitionLeaderEpoch(batch, 0, 0);
  const id = randomUuid(randomBytes);
  const shared = { startOffset: offset, endOffset: offset, maxTimestampMs: nowMs, customMetadata: null };
  const segment: RemoteSegment = {
    ...{ ...shared, owner, id, sizeInBytes: batch.length, epochs: [{ epoch: 0, startOffset: offset }] },
    ...{ hasNoAborts: true, state: SegmentState.COPY_FINISHED, isBroken: false },
  };
  const manifest = encodeManifest({ segment, indexes: INDEXES, chunkBytes: batch.length, brokerId: 1, nowMs });
  const objects = { [LOG_OBJECT]: batch, [INDEXES_OBJECT]: EMPTY, [MANIFEST_OBJECT]: manifest };
  for (const [suffix, bytes] of Object.entries(objects))
    fs.writeFileSync(path.join(root, objectKey(segment, suffix)), bytes);
  const value = {
    ...{ ...shared, brokerId: 1, eventTimestampMs: nowMs, segmentSizeInBytes: batch.length, txnIndexEmpty: true },
    remoteLogSegmentId: { id, topicIdPartition: { name: owner.topic, id: owner.topicId, partition: 0 } },
    segmentLeaderEpochs: [{ leaderEpoch: 0, offset }],
  };
  return [
    { type: 'segment', value: { ...value, remoteLogSegmentState: SegmentState.COPY_STARTED } },
    { type: 'update', value: { ...value, remoteLogSegmentState: SegmentState.COPY_FINISHED } },
  ];
}

/** Each event gets a batch of its own, as it does when a broker writes it. */
async function recordSegments({ cluster, root, port }: TieredBroker, count: number): Promise<void> {
  const topicId = (await cluster.probe.metadata([TOPIC])).topics[0]?.topicId as string;
  const owner = { topic: TOPIC, topicId, partition: 0 };
  const index = metadataPartitionOf(topicId, 0, METADATA_PARTITIONS);
  fs.mkdirSync(path.join(root, partitionPrefix(owner)), { recursive: true });
  const frameOf = (event: RemoteLogEvent) => {
    const records = buildBatch([{ value: encodeRemoteLogEvent(event), timestamp: Date.now() }]);
    return batchesFrame(REMOTE_LOG_METADATA_TOPIC, [{ index, records }]);
  };
  const [first, ...frames] = range(count).flatMap((offset) => writeSegment(root, owner, offset).map(frameOf));
  const connection = await WireConnection.connect(port);
  await produceFirst(connection, first as Buffer);
  await produceInTurn(connection, frames, { count: frames.length, inFlight: 100 });
  connection.close();
}

/** Makes the stopped node's empty log continue after the remote segments. */
function moveLocalStart({ node }: TieredBroker, offset: number): void {
  const directory = path.join(node.data, `${TOPIC}-0`);
  for (const file of fs.globSync(path.join(directory, `${offsetName(0)}.*`))) {
    fs.renameSync(file, path.join(directory, offsetName(offset) + path.extname(file)));
  }
  fs.writeFileSync(path.join(directory, 'leader-epoch-checkpoint'), '0\n1\n0 0\n');
}

export async function measureManySegments(count: number): Promise<Figures> {
  await using broker = await TieredBroker.start('kts');
  const { node, cluster } = broker;
  const { probe } = cluster;
  await probe.createTopics([
    { name: REMOTE_LOG_METADATA_TOPIC, partitions: METADATA_PARTITIONS },
    { name: TOPIC, configs: { 'remote.storage.enable': 'true' } },
  ]);
  await probe.untilHealthy(1);
  await recordSegments(broker, count);
  await node.stop();
  moveLocalStart(broker, count);
  settleDisk();
  const runs: { start: number; first: number; memory: number }[] = [];
  for (const _ of range(STARTS)) {
    const start = await millisecondsOf(() => {
      node.start();
      return node.untilReady();
    });
    const offset = Math.floor(count / 2);
    const read = await millisecondsOf(() => broker.read(TOPIC, offset, offset + 1));
    runs.push({ start, first: start + read, memory: peakMegabytes(node.pid) });
    await node.stop();
  }
  const medianOf = (key: keyof (typeof runs)[number]) => median(runs.map((run) => run[key]));
  return { 'tiered-segments': { start: medianOf('start'), first: medianOf('first'), memory: medianOf('memory') } };
}

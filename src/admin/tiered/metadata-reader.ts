/**
 * Follows the partitions of `__remote_log_metadata` that hold the events of some user partitions. Each read continues
 * where the previous one ended. A partition that was not read to its high watermark yields a reason, never its segments.
 */
import { getOrCreate } from '../../base/maps.ts';
import { serially } from '../../base/serially.ts';
import { fetchReplicas } from '../../client/admin/replica-fetch.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { ChunkReader, endOf } from '../../client/consumer/fetch/fetched-partition.ts';
import { OffsetSpec, partitionKey } from '../../client/offsets.ts';
import { ErrorCode, errorRow } from '../../protocol/error-codes.ts';
import { KafkaError, ProtocolError } from '../../protocol/kafka-error.ts';
import { decodeRemoteLogEvent, metadataPartitionOf } from '../../protocol/records/remote-log-events.ts';
import type { Deadline } from '../../runtime/scheduling/deadline.ts';
import { causeOfCode, causeOfError, type Gap } from '../completeness/gap.ts';
import { BRIEF_WAITS, lookUpOffsets } from '../completeness/offset-lookup.ts';
import { REMOTE_METADATA_TOPIC as TOPIC } from '../topics/internal-topic.ts';
import { RemoteSegments } from './remote-segments.ts';

const FETCH_BYTES = 1 << 20;
/** Enough to find a leader that has just moved. */
const MAX_RETRIES = 2;

type Cause = Pick<Gap, 'reason' | 'errorName'>;

export interface TopicIdPartition {
  readonly topicId: string;
  readonly partition: number;
}

/** The state of one partition of the metadata topic. */
interface Shard {
  readonly partition: number;
  offset: number;
  /** By topic id and partition. */
  readonly logs: Map<string, RemoteSegments>;
  /** Why the latest read did not reach the high watermark. */
  cause: Cause | undefined;
}

export class MetadataReader {
  readonly #cluster: ClusterClient;
  #topicId: string | undefined;
  #shards: readonly Shard[] = [];
  readonly #inTurn = serially();

  constructor(cluster: ClusterClient) {
    this.#cluster = cluster;
  }

  /** The results are in the order of `wanted`. No further fetch is sent after `waitMs`. */
  read(wanted: readonly TopicIdPartition[], waitMs: number): Promise<(RemoteSegments | Cause)[]> {
    // Overlapping reads would apply the same events twice.
    return this.#inTurn(() => this.#read(wanted, this.#cluster.deadline(waitMs)));
  }

  async #read(wanted: readonly TopicIdPartition[], deadline: Deadline): Promise<(RemoteSegments | Cause)[]> {
    const cause = await this.#findTopic().catch(causeOfError);
    if (cause !== undefined) return wanted.map(() => cause);
    const all = this.#shards;
    const shards = wanted.map(
      ({ topicId, partition }) => all[metadataPartitionOf(topicId, partition, all.length)] as Shard,
    );
    let open = [...new Set(shards)];
    for (let attempt = 0; ; attempt++) {
      const leaderOf = ({ partition }: Shard) => this.#cluster.metadata.partition(TOPIC, partition)?.leader ?? -1;
      const failed = Map.groupBy(open, leaderOf)
        .entries()
        .map(([node, led]) => this.#catchUp(node, led, deadline));
      open = (await Promise.all(failed)).flat();
      if (open.length === 0 || attempt === MAX_RETRIES || deadline.passed) break;
      await this.#cluster.pause(attempt, deadline);
      await this.#cluster.refresh([TOPIC]).catch(causeOfError);
    }
    return wanted.map(({ topicId, partition }, at) => {
      const { cause, logs } = shards[at] as Shard;
      return cause ?? logs.get(partitionKey(topicId, partition)) ?? new RemoteSegments();
    });
  }

  async #findTopic(): Promise<Cause | undefined> {
    const [topic] = (await this.#cluster.refresh([TOPIC])).topics;
    if (topic === undefined || topic.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      return { reason: 'no-remote-metadata' };
    }
    if (topic.errorCode !== 0) return causeOfCode(topic.errorCode);
    if (topic.topicId !== this.#topicId || topic.partitions.length !== this.#shards.length) {
      this.#topicId = topic.topicId;
      this.#shards = topic.partitions.map((_, partition) => ({
        partition,
        offset: 0,
        logs: new Map(),
        cause: undefined,
      }));
    }
    return undefined;
  }

  /** Returns the shards that failed with an error which a retry may resolve. */
  async #catchUp(node: number, shards: readonly Shard[], deadline: Deadline): Promise<Shard[]> {
    for (const shard of shards) shard.cause = { reason: node < 0 ? 'no-leader' : 'pending' };
    if (node < 0) return [];
    const failed: Shard[] = [];
    let open = shards;
    try {
      do open = await this.#fetch(node, open, failed);
      while (open.length > 0 && !deadline.passed);
    } catch (error) {
      for (const shard of open) shard.cause = causeOfError(error);
    }
    return failed;
  }

  /** Returns the shards that have more records. */
  async #fetch(node: number, shards: readonly Shard[], failed: Shard[]): Promise<Shard[]> {
    const errors = new Map<string, number>();
    const wanted = shards.map(({ partition, offset }) => ({ topic: TOPIC, partition, offset }));
    const options = { node, maxBytes: FETCH_BYTES, maxWaitMs: 0, asConsumer: true, errors };
    const responses = await fetchReplicas(this.#cluster, wanted, options);
    const behind: Shard[] = [];
    for (const shard of shards) {
      const key = partitionKey(TOPIC, shard.partition);
      const response = responses.get(key);
      const code = errors.get(key) ?? ErrorCode.UNKNOWN_SERVER_ERROR;
      if (response !== undefined) {
        if (!replay(shard, response.records)) shard.cause = causeOfCode(ErrorCode.CORRUPT_MESSAGE);
        else if (shard.offset < response.highWatermark) behind.push(shard);
        else shard.cause = undefined;
      } else if (code === ErrorCode.OFFSET_OUT_OF_RANGE) {
        if (await this.#restart(shard)) behind.push(shard);
      } else {
        shard.cause = causeOfCode(code);
        if (errorRow(code).retriable) failed.push(shard);
      }
    }
    return behind;
  }

  /** Starts again at the log start offset, after retention or truncation. Returns false if that offset is unknown. */
  async #restart(shard: Shard): Promise<boolean> {
    const place = [{ topic: TOPIC, partition: shard.partition }];
    const options = { what: 'remote-size', waits: BRIEF_WAITS } as const;
    const [start] = (await lookUpOffsets(this.#cluster, place, OffsetSpec.earliest, options)).values();
    if (typeof start !== 'number') return false;
    shard.offset = start;
    shard.logs.clear();
    return true;
  }
}

/** Returns false at a record that cannot be decoded. The shard stays at that record. */
function replay(shard: Shard, bytes: Uint8Array): boolean {
  const records = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const { partition, offset, logs } = shard;
  const { offset: nextOffset, leaderEpoch } = endOf(records, offset);
  const chunk = { topic: TOPIC, partition, offset, nextOffset, highWatermark: -1, records, leaderEpoch, aborted: [] };
  const reader = new ChunkReader(chunk, true);
  try {
    for (let record = reader.next(); record !== undefined; record = reader.next()) {
      const event = record.value === null ? undefined : decodeRemoteLogEvent(record.value);
      if (event !== undefined && event.type !== 'partitionDelete') {
        const { id, partition } = event.value.remoteLogSegmentId.topicIdPartition;
        const key = partitionKey(id, partition);
        const log = getOrCreate(logs, key, () => new RemoteSegments());
        log.apply(event);
      }
      shard.offset = record.offset + 1;
    }
  } catch (error) {
    if (error instanceof ProtocolError || error instanceof KafkaError || error instanceof RangeError) return false;
    throw error;
  }
  shard.offset = nextOffset;
  return true;
}

/** An in-memory cluster with the tiered topic `t`, whose metadata events and failures a test chooses. */
import { REMOTE_METADATA_TOPIC } from '../../../src/admin/topics/internal-topic.ts';
import { uuidFromBytes } from '../../../src/base/uuid.ts';
import { OffsetSpec } from '../../../src/client/offsets.ts';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import {
  encodeRemoteLogEvent,
  metadataPartitionOf,
  type RemoteLogEvent,
  SegmentState,
} from '../../../src/protocol/records/remote-log-events.ts';
import type { FakePartition, FakeRequest } from '../../client/support/fake-cluster.ts';
import { answerOf } from '../../client/support/fake-handlers.ts';
import { AdminCluster } from '../support/admin-cluster.ts';

// Loaded here, because the manual clock would run on while the code under test imports them.
await Promise.all([
  import('../../../src/admin/tiered/tiered-storage.ts'),
  import('../../../src/addons/diagnosis/observe.ts'),
]);

const METADATA_PARTITIONS = 5;
const SEGMENT_BYTES = 1_000;
export const LOCAL_BYTES = 500;

// biome-ignore lint/suspicious/noExplicitAny: responses of every kind
type Patch = (response: any, request: FakeRequest) => void;

export class TieredCluster extends AdminCluster {
  readonly topicConfigs: Record<string, string> = {
    'remote.storage.enable': 'true',
    'cleanup.policy': 'delete',
    'retention.bytes': '-1',
  };
  localStart = 0;
  /** The error of a fetch or a search by time below `localStart`. */
  storeError = 0;
  /** The number of remote fetches that still return no records. */
  loadingFetches = 0;
  metadataError = 0;
  #nextId = 1;

  constructor() {
    super({ brokers: 1, settings: { apiTimeoutMs: 4_000 } });
    this.place('t', [{ replicas: [1] }]);
    for (let batch = 0; batch < 10; batch++) this.log.log.write(Array.from({ length: 10 }, () => 'v'));
    this.topic(REMOTE_METADATA_TOPIC, METADATA_PARTITIONS);
    const size = { partitionIndex: 0, partitionSize: LOCAL_BYTES, offsetLag: 0, isFutureKey: false };
    const directory = { errorCode: 0, logDir: '/data', topics: [{ name: 't', partitions: [size] }] };
    this.answers.set('DescribeLogDirs', () => ({ results: [directory] }));
    this.answers.set('ListGroups', () => ({ errorCode: 0, groups: [] }));
    this.answers.set('DescribeQuorum', () => ({
      errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
      topics: [],
      nodes: [],
    }));
    this.answers.set('DescribeConfigs', ({ body }) => ({
      results: body.resources.map(({ resourceType, resourceName }: { resourceType: number; resourceName: string }) => {
        const own = Object.entries(resourceName === 't' ? this.topicConfigs : {});
        const configs = own.map(([name, value]) => ({
          name,
          value,
          readOnly: false,
          configSource: 1,
          isSensitive: false,
          synonyms: [],
        }));
        return { errorCode: 0, errorMessage: null, resourceType, resourceName, configs };
      }),
    }));
    this.patch('ListOffsets', ({ topics }, { body }) => {
      const at = body.topics.findIndex(({ name }: { name: string }) => name === 't');
      const timestamp = Number(body.topics[at]?.partitions[0].timestamp);
      const result = topics[at]?.partitions[0];
      if (timestamp === OffsetSpec.earliestLocal) result.offset = this.localStart;
      if (timestamp === OffsetSpec.latestTiered) result.offset = this.localStart - 1;
      if (timestamp >= 0) result.errorCode = this.storeError;
    });
    this.hasSessions = false;
    this.patch('Fetch', ({ responses }) => {
      for (const {
        topicId,
        partitions: [result],
      } of responses) {
        const isRemote = result.records?.length > 0 && Number(result.records.readBigInt64BE(0)) < this.localStart;
        const errorCode = topicId !== this.topicId ? this.metadataError : isRemote ? this.storeError : 0;
        if (errorCode !== 0) Object.assign(result, { errorCode, records: null });
        else if (topicId === this.topicId && isRemote && this.loadingFetches-- > 0) result.records = Buffer.alloc(0);
      }
    });
  }

  /** Changes the responses of a built-in handler. */
  patch(name: string, change: Patch): void {
    const handle = (request: FakeRequest) => {
      this.answers.delete(name);
      const response = answerOf(this, request, 0, true);
      this.answers.set(name, handle);
      change(response, request);
      return response;
    };
    this.answers.set(name, handle);
  }

  get topicId(): string {
    return this.topics.get('t')?.id as string;
  }

  get log(): FakePartition {
    return this.topics.get('t')?.partitions[0] as FakePartition;
  }

  /** The partition of the metadata topic that holds the events of `t`. */
  get events(): FakePartition {
    const partition = metadataPartitionOf(this.topicId, 0, METADATA_PARTITIONS);
    return this.topics.get(REMOTE_METADATA_TOPIC)?.partitions[partition] as FakePartition;
  }

  /** Starts an upload, and then moves the segment through `states`. */
  segment(
    startOffset: number,
    endOffset: number,
    states: readonly number[] = [SegmentState.COPY_FINISHED],
    ageMs = 0,
  ): void {
    const bytes = Buffer.alloc(16);
    bytes.writeInt32BE(this.#nextId++);
    const remoteLogSegmentId = {
      topicIdPartition: { name: 't', id: this.topicId, partition: 0 },
      id: uuidFromBytes(bytes),
    };
    const timestamp = this.time.nowMs() - ageMs;
    const common = { remoteLogSegmentId, brokerId: 1, eventTimestampMs: timestamp, customMetadata: null };
    const segment = {
      startOffset,
      endOffset,
      maxTimestampMs: timestamp,
      segmentSizeInBytes: SEGMENT_BYTES,
      segmentLeaderEpochs: [],
      txnIndexEmpty: true,
    };
    const events: RemoteLogEvent[] = [
      { type: 'segment', value: { ...common, ...segment, remoteLogSegmentState: SegmentState.COPY_STARTED } },
      ...states.map(
        (remoteLogSegmentState) => ({ type: 'update', value: { ...common, remoteLogSegmentState } }) as const,
      ),
    ];
    const records = events.map((event) => ({
      timestamp: 0,
      key: null,
      value: encodeRemoteLogEvent(event),
      headers: [],
    }));
    this.events.log.append(buildBatch(records), 0);
  }
}

/** Offsets 0 to 59 are uploaded in three segments, and offsets from 40 are local. */
export function offloaded(): TieredCluster {
  const fake = new TieredCluster();
  for (const start of [0, 20, 40]) fake.segment(start, start + 19);
  fake.localStart = 40;
  return fake;
}

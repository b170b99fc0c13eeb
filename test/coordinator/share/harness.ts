/** A share coordinator that leads all partitions of in-memory logs, with the topics `t` (three partitions) and `u`. */
import { partitionFor } from '../../../src/base/java/partition-for.ts';
import {
  type SharePartitionKey,
  type ShareStateChange,
  sharePartitionName,
} from '../../../src/coordinator/share/persister.ts';
import { ShareCoordinator } from '../../../src/coordinator/share/share-coordinator.ts';
import type { ShareCoordinatorConfig } from '../../../src/coordinator/share/share-coordinator-config.ts';
import { decodeRecord, type ShareRecord } from '../../../src/coordinator/share/share-records.ts';
import { MetadataDelta } from '../../../src/metadata/delta.ts';
import { EMPTY_IMAGE, type MetadataImage } from '../../../src/metadata/image.ts';
import { metadataRecord } from '../../../src/metadata/records.ts';
import { MemoryLogs, SimulatedTime, seededRandom, settled, warningLogger } from '../group/harness.ts';

export const T = 'AAAAAAAAAAAAAAAAAAAAdA';
export const U = 'AAAAAAAAAAAAAAAAAAAAdQ';

export const KEY: SharePartitionKey = { groupId: 'g', topicId: T, partition: 0 };

export const DEFAULT_CONFIG: ShareCoordinatorConfig = {
  updatesPerSnapshot: 3,
  writeTimeoutMs: 5000,
  compressionCodec: 0,
  pruneIntervalMs: 300_000,
  coldSnapshotIntervalMs: 300_000,
};

export interface Harness {
  readonly time: SimulatedTime;
  readonly logs: MemoryLogs;
  readonly coordinator: ShareCoordinator;
  /** The partition count of the coordinator's topic. */
  readonly partitions: number;
  image: MetadataImage;
}

export async function startCoordinator(
  options: Partial<Pick<Harness, 'time' | 'logs' | 'partitions'>> & {
    readonly warnings?: string[];
    readonly config?: Partial<ShareCoordinatorConfig>;
  } = {},
): Promise<Harness> {
  const { time = new SimulatedTime(), logs = new MemoryLogs(), partitions = 3 } = options;
  const config = { ...DEFAULT_CONFIG, ...options.config };
  const coordinator = new ShareCoordinator({
    nodeId: 1,
    clock: time,
    timers: time,
    random: seededRandom(1),
    logger: warningLogger(options.warnings ?? []),
    config: () => config,
    writer: logs,
    partitionOf: (name) => partitionFor(name, partitions),
    onBug: (failure) => {
      throw failure;
    },
  });
  const harness: Harness = { time, logs, coordinator, partitions, image: EMPTY_IMAGE };
  changeTopics(harness, (delta) => {
    for (const [name, topicId, count] of [
      ['t', T, 3],
      ['u', U, 1],
    ] as const) {
      delta.replay(metadataRecord('topic', 0, { name, topicId }), 0);
      for (let partitionId = 0; partitionId < count; partitionId++) {
        delta.replay(
          metadataRecord('partition', 0, {
            partitionId,
            topicId,
            replicas: [1],
            isr: [1],
            removingReplicas: [],
            addingReplicas: [],
            leader: 1,
            leaderEpoch: 0,
            partitionEpoch: 0,
          }),
          0,
        );
      }
    }
  });
  for (let p = 0; p < partitions; p++) coordinator.onElected(p, 0, logs.loader(p));
  for (let turns = 0; turns < 20; turns++) await settled();
  return harness;
}

export function changeTopics(harness: Harness, replay: (delta: MetadataDelta) => void): void {
  const delta = new MetadataDelta(harness.image);
  replay(delta);
  harness.image = delta.apply({ offset: 0, epoch: 1, timestampMs: 1 });
  harness.coordinator.onMetadataUpdate(delta, harness.image);
}

/** Another broker takes over the logs. */
export function restart({ coordinator, time, logs }: Harness): Promise<Harness> {
  coordinator.shutdown();
  return startCoordinator({ time, logs });
}

export function change(overrides: Partial<ShareStateChange> = {}): ShareStateChange {
  return { stateEpoch: 0, leaderEpoch: 0, startOffset: 0, deliveryCompleteCount: 0, stateBatches: [], ...overrides };
}

/** A state batch with an offset range, a delivery count and a state. */
export function batch(firstOffset: number, lastOffset: number, deliveryCount = 1, deliveryState = 0) {
  return { firstOffset, lastOffset, deliveryCount, deliveryState };
}

/** The logged records of a share partition, oldest first. */
export function records(harness: Harness, key = KEY): ShareRecord[] {
  const name = sharePartitionName(key);
  const all = allRecords(harness, partitionFor(name, harness.partitions));
  return all.filter((record) => sharePartitionName(record.key) === name);
}

export function allRecords({ logs }: Harness, partition: number): ShareRecord[] {
  return logs.raw(partition).flatMap(({ key, value }) => decodeRecord(key, value) ?? []);
}

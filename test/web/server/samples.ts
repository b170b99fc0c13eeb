/** Snapshots with chosen figures, for the tests of the history and the alerts. */
import type {
  BrokerSnapshot,
  GroupSnapshot,
  PartitionSnapshot,
  Snapshot,
  TopicSnapshot,
} from '../../../src/web/server/snapshot.ts';

export function topic(
  name: string,
  figures: Partial<TopicSnapshot> = {},
  changes: Partial<PartitionSnapshot> = {},
): TopicSnapshot {
  const view = { partition: 0, leader: 1, leaderEpoch: 0, replicas: [1, 2], isr: [1, 2], offline: [], errorCode: 0 };
  const partitions = [{ ...view, startOffset: 0, highWatermark: 0, sizeBytes: 0, ...changes }];
  const zeros = { messages: 0, sizeBytes: 0, messagesPerSecond: 0, bytesPerSecond: 0 };
  return { name, id: name, isInternal: name.startsWith('__'), partitions, ...zeros, ...figures };
}

export function group(id: string, lag: number, isUncertain = false): GroupSnapshot {
  const delay = {
    group: id,
    state: 'Stable',
    lag,
    isUncertain,
    behindMs: lag * 1000 || undefined,
    growth: 0,
    partitions: [],
  };
  return { id, delay } as Partial<GroupSnapshot> as GroupSnapshot;
}

export function broker(id: number, isOnline: boolean, usableBytes = 50): BrokerSnapshot {
  const directory = {
    brokerId: id,
    path: '/data',
    errorCode: 0,
    totalBytes: 100,
    usableBytes,
    isCordoned: false,
    replicas: [],
  };
  return { id, address: null, rack: null, isOnline, directories: isOnline ? [directory] : [] };
}

export interface Contents extends Partial<Pick<Snapshot, 'brokers' | 'quorum'>> {
  readonly topics?: readonly TopicSnapshot[];
  readonly groups?: readonly GroupSnapshot[];
}

export function snapshot(atMs: number, { topics = [], groups = [], ...rest }: Contents): Snapshot {
  return {
    atMs,
    clusterId: 'id',
    quorum: { leaderId: 1, voterIds: [1] },
    brokers: [broker(1, true)],
    topics: new Map(topics.map((entry) => [entry.name, entry])),
    groups: new Map(groups.map((entry) => [entry.id, entry])),
    ...rest,
  };
}

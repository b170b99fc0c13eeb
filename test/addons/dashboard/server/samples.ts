/** Snapshots with chosen figures, for the tests of the history and the alerts. */

import type {
  BrokerSnapshot,
  PartitionSnapshot,
  Snapshot,
  TopicSnapshot,
} from '../../../../src/admin/cluster/snapshot.ts';
import type { Gap } from '../../../../src/admin/completeness/gap.ts';
import { exact, type Measured, sumOf, unknown } from '../../../../src/admin/completeness/measured.ts';
import type { GroupDelay } from '../../../../src/admin/groups/group-delays.ts';

export const OFFLINE: Gap = { what: 'lag', reason: 'no-leader', topic: 't', partition: 1 };

/** With `isUncertain`, the value is the part that is known beside an offline partition. */
export function quantity(value: number, isUncertain = false): Measured {
  return sumOf([exact(value), ...(isUncertain ? [unknown([OFFLINE])] : [])]);
}

export function topic(
  name: string,
  { messagesPerSecond = 0, sizeBytes = 0, isUncertain = false } = {},
  changes: Partial<PartitionSnapshot> = {},
): TopicSnapshot {
  const view = { partition: 0, leader: 1, leaderEpoch: 0, replicas: [1, 2], isr: [1, 2], offline: [], errorCode: 0 };
  return {
    name,
    id: name,
    isInternal: name.startsWith('__'),
    isHealthUnknown: isUncertain,
    partitions: [{ ...view, startOffset: 0, highWatermark: 0, sizeBytes: 0, ...changes }],
    messages: quantity(0, isUncertain),
    sizeBytes: quantity(sizeBytes, isUncertain),
    messagesPerSecond: quantity(messagesPerSecond, isUncertain),
    bytesPerSecond: quantity(0, isUncertain),
  };
}

/** The group is one second behind for each record. */
export function group(id: string, lag: number, isUncertain = false): GroupDelay {
  const delay = { lag: quantity(lag, isUncertain), behindMs: quantity(lag * 1000, isUncertain), growth: 0 };
  return { id, type: 'Classic', protocolType: 'consumer', state: 'Stable', ...delay, partitions: [], positionGaps: [] };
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
  const gaps: Gap[] = isOnline ? [] : [{ what: 'size', reason: 'offline', broker: id }];
  return { id, address: null, rack: null, isOnline, directories: isOnline ? [directory] : [], gaps };
}

export interface Contents extends Partial<Pick<Snapshot, 'brokers' | 'quorum' | 'groupGaps' | 'inaccessible'>> {
  readonly topics?: readonly TopicSnapshot[];
  readonly groups?: readonly GroupDelay[];
}

export function snapshot(atMs: number, { topics = [], groups = [], ...rest }: Contents): Snapshot {
  return {
    atMs,
    clusterId: 'id',
    quorum: { leaderId: 1, voterIds: [1] },
    brokers: [broker(1, true)],
    topics: new Map(topics.map((entry) => [entry.name, entry])),
    groups: new Map(groups.map((entry) => [entry.id, entry])),
    groupGaps: [],
    inaccessible: { topics: [], groups: [] },
    mayView: () => true,
    ...rest,
  };
}

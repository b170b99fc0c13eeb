/** The clusters that are simulated, and the properties of their nodes: short times and small files, so that much happens. */

import type { Seeded } from '../../src/base/seeded.ts';
import { randomUuid } from '../../src/base/uuid.ts';
import type { SimNetwork } from '../support/sim/sim-network.ts';
import { SimNode } from '../support/sim/sim-node.ts';

export type Shape = 'one' | 'combined' | 'oneController' | 'separate' | 'dynamic';

interface Member {
  readonly id: number;
  readonly roles: 'broker,controller' | 'broker' | 'controller';
  /** In a dynamic quorum: the node is not an initial voter. */
  readonly joins?: boolean;
}

const MEMBERS: Readonly<Record<Shape, readonly Member[]>> = {
  one: [{ id: 1, roles: 'broker,controller' }],
  combined: [1, 2, 3].map((id) => ({ id, roles: 'broker,controller' })),
  oneController: [{ id: 100, roles: 'controller' }, ...[1, 2, 3, 4].map((id) => ({ id, roles: 'broker' as const }))],
  separate: [
    ...[100, 101, 102].map((id) => ({ id, roles: 'controller' as const })),
    ...[1, 2, 3].map((id) => ({ id, roles: 'broker' as const })),
  ],
  dynamic: [
    ...[1, 2, 3].map((id) => ({ id, roles: 'broker,controller' as const })),
    { id: 104, roles: 'controller', joins: true },
  ],
};

export const SHAPES = Object.keys(MEMBERS) as readonly Shape[];

export interface Cluster {
  readonly shape: Shape;
  readonly nodes: readonly SimNode[];
  readonly brokers: readonly SimNode[];
  /** The log directories of each node. */
  readonly directories: readonly string[];
  readonly bootstrapServers: string;
  readonly replicationFactor: number;
  /** Controllers that can join and leave the quorum. Their listener is nID:9093. */
  readonly joining: readonly number[];
  /** Every record is synced before it is acknowledged, so any node may lose unsynced pages. */
  readonly syncsEach: boolean;
  /** Otherwise only this broker may lose pages, which is min.insync.replicas - 1 brokers. */
  readonly victim: SimNode | null;
  /** The transaction protocol that clients may use. In version 2, brokers add partitions themselves (KIP-890). */
  readonly transactionProtocol: 1 | 2;
}

/** A second cluster on the same network needs its own `hostPrefix` and `clusterId`. */
export function buildCluster(
  network: SimNetwork,
  shape: Shape,
  random: Seeded,
  overrides: Readonly<Record<string, string>> = {},
  format: { hostPrefix?: string; clusterId?: string; features?: readonly string[] } = {},
): Cluster {
  const hostOf = (id: number) => `${format.hostPrefix ?? 'n'}${id}`;
  const members = MEMBERS[shape];
  const flushEach = shape === 'one' ? random.chance(0.8) : random.chance(0.4);
  const common = commonProperties(random, shape);
  if (flushEach) common['log.flush.interval.messages'] = '1';
  // Short enough for hanging writes to make replicas withdraw.
  common['kts.log.dir.stall.timeout.ms'] = '1500';
  Object.assign(common, overrides);
  const controllers = members.filter(({ roles }) => roles !== 'broker');
  const voters = controllers.filter(({ joins }) => joins !== true);
  const addresses = controllers.map(({ id }) => `${hostOf(id)}:9093`).join(',');
  const first = voters
    .map(({ id }) => `${id}@${hostOf(id)}:9093:${randomUuid((size) => random.bytes(size))}`)
    .join(',');
  if (shape === 'dynamic') {
    common['controller.quorum.bootstrap.servers'] = addresses;
    common['controller.quorum.auto.join.enable'] = String(random.chance(0.5));
  } else common['controller.quorum.voters'] = voters.map(({ id }) => `${id}@${hostOf(id)}:9093`).join(',');
  const directories = random.chance(0.3) ? ['/data', '/more'] : ['/data'];
  const transactionVersion = random.pick([0, 1, 2, 2, 2]);
  const features = [`transaction.version=${transactionVersion}`, ...(format.features ?? [])];
  const nodes = members.map(({ id, roles, joins }) => {
    const quorum = shape !== 'dynamic' ? {} : joins ? { noInitialControllers: true } : { initialControllers: first };
    const properties = { ...common, ...ownProperties(id, hostOf(id), roles, directories) };
    return new SimNode(network.host(hostOf(id)), properties, {
      ...quorum,
      features,
      ...(format.clusterId !== undefined && { clusterId: format.clusterId }),
    });
  });
  const brokers = nodes.filter((_, i) => members[i]?.roles !== 'controller');
  return {
    shape,
    nodes,
    brokers,
    directories,
    bootstrapServers: brokers.map(({ name }) => `${name}:9092`).join(','),
    replicationFactor: shape === 'one' ? 1 : 3,
    joining: shape === 'dynamic' ? controllers.map(({ id }) => id) : [],
    syncsEach: flushEach,
    victim: shape === 'one' ? null : random.pick(brokers),
    transactionProtocol: transactionVersion === 2 ? 2 : 1,
  };
}

function ownProperties(
  id: number,
  host: string,
  roles: Member['roles'],
  directories: readonly string[],
): Record<string, string> {
  const listeners = [
    ...(roles === 'controller' ? [] : [`PLAINTEXT://${host}:9092`]),
    ...(roles === 'broker' ? [] : [`CONTROLLER://${host}:9093`]),
  ];
  return {
    'process.roles': roles,
    'node.id': String(id),
    listeners: listeners.join(','),
    // The first directory holds the metadata log.
    'log.dirs': directories.join(','),
  };
}

function commonProperties(random: Seeded, shape: Shape): Record<string, string> {
  const replicas = shape === 'one' ? '1' : '3';
  return {
    ...groupProperties(random.fork('groups'), replicas),
    ...fetchProperties(random.fork('fetches')),
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'controller.listener.names': 'CONTROLLER',
    'offsets.topic.num.partitions': '2',
    'offsets.topic.replication.factor': replicas,
    'transaction.state.log.num.partitions': '2',
    'transaction.state.log.replication.factor': replicas,
    'transaction.state.log.min.isr': shape === 'one' ? '1' : '2',
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
    'log.cleaner.backoff.ms': '500',
    'min.insync.replicas': shape === 'one' ? '1' : '2',
    'replica.lag.time.max.ms': String(random.pick([2_000, 10_000, 30_000])),
    'broker.session.timeout.ms': String(random.pick([3_000, 9_000])),
    'broker.heartbeat.interval.ms': String(random.pick([500, 2_000])),
    'group.initial.rebalance.delay.ms': '0',
    'group.consumer.min.session.timeout.ms': '6000',
    'group.consumer.session.timeout.ms': '6000',
    'group.consumer.min.heartbeat.interval.ms': '1000',
    'group.consumer.heartbeat.interval.ms': '1000',
    'log.initial.task.delay.ms': '1000',
    'log.flush.offset.checkpoint.interval.ms': String(random.pick([500, 5_000, 60_000])),
    'replica.high.watermark.checkpoint.interval.ms': String(random.pick([500, 5_000])),
    'metadata.log.max.snapshot.interval.ms': String(random.pick([2_000, 10_000, 3_600_000])),
    'metadata.log.max.record.bytes.between.snapshots': String(random.pick([500, 5_000, 20_971_520])),
    'internal.metadata.log.segment.bytes': String(random.pick([4_096, 1_048_576])),
    'auto.create.topics.enable': 'false',
    'metadata.max.retention.ms': String(random.pick([1_000, 604_800_000])),
    'metadata.max.retention.bytes': String(random.pick([2_000, 104_857_600])),
    'leader.imbalance.check.interval.seconds': String(random.pick([2, 300])),
  };
}

/** Allows few sessions and small responses, so that partitions have to take turns. */
function fetchProperties(random: Seeded): Record<string, string> {
  return {
    'max.incremental.fetch.session.cache.slots': String(random.pick([2, 1_000, 1_000])),
    'replica.fetch.max.bytes': String(random.pick([200, 1_048_576, 1_048_576])),
    'num.replica.fetchers': String(random.pick([1, 1, 3])),
  };
}

/** Returns the properties for share and streams groups. */
function groupProperties(random: Seeded, replicas: string): Record<string, string> {
  const times = ['share', 'streams'].flatMap((kind) => [
    [`group.${kind}.min.session.timeout.ms`, '6000'],
    [`group.${kind}.session.timeout.ms`, '6000'],
    [`group.${kind}.min.heartbeat.interval.ms`, '1000'],
    [`group.${kind}.heartbeat.interval.ms`, '1000'],
  ]);
  return {
    ...Object.fromEntries(times),
    'share.coordinator.state.topic.num.partitions': '2',
    'share.coordinator.state.topic.replication.factor': replicas,
    'share.coordinator.state.topic.min.isr': replicas === '1' ? '1' : '2',
    'share.coordinator.snapshot.update.records.per.snapshot': String(random.pick([3, 500])),
    'share.coordinator.state.topic.prune.interval.ms': String(random.pick([2_000, 300_000])),
    'share.coordinator.cold.partition.snapshot.interval.ms': String(random.pick([3_000, 300_000])),
    'group.share.initialize.retry.interval.ms': '2000',
    'group.share.min.record.lock.duration.ms': '1000',
    'group.share.record.lock.duration.ms': String(random.pick([1_000, 3_000])),
    'group.share.delivery.count.limit': String(random.pick([2, 5, 10])),
    'group.streams.initial.rebalance.delay.ms': String(random.pick([0, 1_000])),
    'group.streams.num.standby.replicas': String(random.pick([0, 1])),
  };
}

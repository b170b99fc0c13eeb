/** Reads a broker's status keys, and the configs that the checks need, in one request. */
import { ROLES_KEY } from '../../../admin/cluster/observers.ts';
import { FOLLOWER_RATE, LEADER_RATE } from '../../../admin/reassignment/throttles.ts';
import { brokerConfigValues } from '../../../client/admin/configs.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import {
  CERTIFICATES_KEY,
  CLIENT_LOAD_KEY,
  type ClientLoad,
  type ClientPressure,
  LOST_READS_KEY,
  OLD_CLIENTS_KEY,
  type OldClient,
  PRESSURE_KEY,
  parseStatus,
  REJECTIONS_KEY,
  type Rejection,
  SLOW_DISKS_KEY,
  STRAY_LOGS_KEY,
  type StrayStatus,
  TIME_KEY,
  type Validity,
} from '../../../config/status-keys.ts';
import type { RemoteProbe } from '../record-lookups.ts';

/** The config that sets the replication factor of each coordinator's topic. */
export const FACTOR_KEYS = {
  __consumer_offsets: 'offsets.topic.replication.factor',
  __transaction_state: 'transaction.state.log.replication.factor',
  __share_group_state: 'share.coordinator.state.topic.replication.factor',
} as const;

/** If brokers disagree on one of these, a change of leader changes what is kept, accepted or allowed. */
export const UNIFORM_KEYS: readonly string[] = [
  ...['log.retention.ms', 'log.retention.bytes', 'log.cleanup.policy', 'log.message.timestamp.type'],
  ...['message.max.bytes', 'min.insync.replicas', 'unclean.leader.election.enable', 'authorizer.class.name'],
  ...['auto.create.topics.enable', 'transaction.max.timeout.ms', 'offsets.retention.minutes'],
];

const AUTO_ELECTION_KEY = 'auto.leader.rebalance.enable';
const KEYS = [
  ...[SLOW_DISKS_KEY, LOST_READS_KEY, REJECTIONS_KEY, CERTIFICATES_KEY, TIME_KEY, CLIENT_LOAD_KEY, AUTO_ELECTION_KEY],
  ...[LEADER_RATE, FOLLOWER_RATE, 'advertised.listeners', 'log.retention.minutes', 'log.retention.hours', ROLES_KEY],
  ...[OLD_CLIENTS_KEY, PRESSURE_KEY, STRAY_LOGS_KEY],
  ...Object.values(FACTOR_KEYS),
  ...UNIFORM_KEYS,
];

/** Apache Kafka reports only `electsPreferred` and `configs`. */
export interface BrokerStatus {
  /** How long each slow log directory has been slow. */
  readonly slowDisks: Readonly<Record<string, number>> | undefined;
  readonly strays?: StrayStatus | undefined;
  /** The reads that have found a remote object missing or corrupt. */
  readonly lostReads?: readonly RemoteProbe[];
  readonly rejections?: readonly Rejection[] | undefined;
  readonly oldClients?: readonly OldClient[] | undefined;
  readonly clientLoad?: ClientLoad | undefined;
  readonly pressure?: ClientPressure | undefined;
  /** The certificates of each TLS listener. */
  readonly certificates?: Readonly<Record<string, readonly Validity[]>> | undefined;
  /** The difference to this machine's clock that the duration of the request cannot explain. */
  readonly clockAheadMs?: number | undefined;
  readonly electsPreferred: boolean;
  readonly configs?: ReadonlyMap<string, string | null>;
}

export type Statuses = ReadonlyMap<number, BrokerStatus>;

function retentionMs(configs: ReadonlyMap<string, string | null>): number {
  const minutes = Number(configs.get('log.retention.minutes') ?? 60 * Number(configs.get('log.retention.hours')));
  return Math.max(-1, Number(configs.get('log.retention.ms') ?? 60_000 * minutes));
}

export async function brokerStatus(cluster: ClusterClient, id: number): Promise<BrokerStatus | Error> {
  const { clock } = cluster.runtime;
  const sentMs = clock.nowMs();
  const configs = await brokerConfigValues(cluster, id, KEYS);
  if (!(configs instanceof Map)) return configs;
  const status = <Status>(key: string) => parseStatus<Status>(configs, key);
  const timeMs: number | undefined = status(TIME_KEY);
  return {
    slowDisks: status(SLOW_DISKS_KEY),
    strays: status(STRAY_LOGS_KEY),
    lostReads: status(LOST_READS_KEY) ?? [],
    rejections: status(REJECTIONS_KEY),
    oldClients: status(OLD_CLIENTS_KEY),
    clientLoad: status(CLIENT_LOAD_KEY),
    pressure: status(PRESSURE_KEY),
    certificates: status(CERTIFICATES_KEY),
    clockAheadMs: timeMs && timeMs - Math.min(clock.nowMs(), Math.max(sentMs, timeMs)),
    electsPreferred: configs.get(AUTO_ELECTION_KEY) !== 'false',
    configs: configs.set('log.retention.ms', String(retentionMs(configs))),
  };
}

/**
 * One row per protocol API, under its Kafka name. Schema keys and versions, request headers, the ApiVersions response,
 * the handler tables and docs/reference/protocol-apis.md all derive from this table. It imports no schemas, so
 * referring to an API adds nothing to a command's start-up time.
 */
import { parseVersions, type VersionRange, type VersionText } from './schema.ts';

type Operation =
  | 'Read'
  | 'Write'
  | 'Create'
  | 'Delete'
  | 'Alter'
  | 'Describe'
  | 'ClusterAction'
  | 'DescribeConfigs'
  | 'AlterConfigs'
  | 'IdempotentWrite'
  | 'CreateTokens'
  | 'DescribeTokens'
  | 'TwoPhaseCommit';
type Resource = 'Topic' | 'Group' | 'Cluster' | 'TransactionalId' | 'DelegationToken' | 'User';

interface KindTraits {
  /** A read-only client may send the request. */
  readonly isReading: boolean;
  /** The request asks for a description of the cluster's state, which may be large. Its handler may run twice. */
  readonly isLookup: boolean;
  /** Who cannot work while the request is rejected. A request that every client needs counts for writers. */
  readonly neededBy: 'writers' | 'readers' | 'operators';
}

/** What follows from an API's kind. */
export const API_KINDS = {
  produce: { isReading: false, isLookup: false, neededBy: 'writers' },
  fetch: { isReading: true, isLookup: false, neededBy: 'readers' },
  /** Joining a group is a change, because it takes partitions from the other members. */
  consume: { isReading: false, isLookup: false, neededBy: 'readers' },
  offsets: { isReading: true, isLookup: true, neededBy: 'readers' },
  discovery: { isReading: true, isLookup: true, neededBy: 'writers' },
  session: { isReading: true, isLookup: false, neededBy: 'writers' },
  describe: { isReading: true, isLookup: true, neededBy: 'operators' },
  admin: { isReading: false, isLookup: false, neededBy: 'operators' },
  cluster: { isReading: false, isLookup: false, neededBy: 'writers' },
} as const satisfies Readonly<Record<string, KindTraits>>;

interface ApiDefinition {
  readonly key: number;
  readonly kind: keyof typeof API_KINDS;
  /** The valid and the flexible versions of the request and response, as in Kafka's message definitions. */
  readonly versions: VersionText;
  readonly flexible: VersionText;
  /**
   * Kafka 4 removed the versions below `versions` (KIP-896). The schemas still describe them, and brokers accept them
   * from clients. kts itself never sends them.
   */
  readonly restored?: true;
  /** The listener types on which Kafka serves this API. */
  readonly listeners: readonly ('broker' | 'controller')[];
  /** The versions advertised in ApiVersions, if they differ from the schema's. */
  readonly advertised?: VersionText;
  /**
   * A `pipelined` request may start before earlier pipelined requests on its connection have completed. All other
   * requests are serial: they wait for every earlier request. Responses are always sent in request order.
   */
  readonly ordering?: 'pipelined';
  /** Brokers forward the request to the active controller. */
  readonly forwardable?: true;
  /**
   * The operations and resource types that Kafka 4.4.0 checks. Which of them apply depends on the request, and some are
   * alternatives. If a controller API needs a single cluster permission, the controller's handlers enforce it from this
   * field.
   */
  readonly authorization: readonly `${Operation} ${Resource}`[];
}

const BROKER = ['broker'] as const;
const CONTROLLER = ['controller'] as const;
const BOTH = ['broker', 'controller'] as const;

const NODES_ONLY = ['ClusterAction Cluster'] as const;
const NO_PERMISSIONS = [] as const;

const DEFINITIONS = {
  Produce: {
    key: 0,
    kind: 'produce',
    versions: '3-13',
    restored: true,
    flexible: '9+',
    listeners: BROKER,
    advertised: '0-13',
    ordering: 'pipelined',
    authorization: ['Write TransactionalId', 'Write Topic'],
  },
  Fetch: {
    key: 1,
    kind: 'fetch',
    versions: '4-18',
    restored: true,
    flexible: '12+',
    listeners: BOTH,
    authorization: ['Read Topic', 'ClusterAction Cluster'],
  },
  ListOffsets: {
    key: 2,
    kind: 'offsets',
    versions: '1-11',
    restored: true,
    flexible: '6+',
    listeners: BROKER,
    authorization: ['Describe Topic'],
  },
  Metadata: {
    key: 3,
    kind: 'discovery',
    versions: '0-13',
    flexible: '9+',
    listeners: BROKER,
    authorization: ['Describe Topic', 'Create Cluster', 'Create Topic'],
  },
  OffsetCommit: {
    key: 8,
    kind: 'consume',
    versions: '2-10',
    restored: true,
    flexible: '8+',
    listeners: BROKER,
    authorization: ['Read Group', 'Read Topic'],
  },
  OffsetFetch: {
    key: 9,
    kind: 'offsets',
    versions: '1-10',
    restored: true,
    flexible: '6+',
    listeners: BROKER,
    authorization: ['Describe Group', 'Describe Topic'],
  },
  FindCoordinator: {
    key: 10,
    kind: 'discovery',
    versions: '0-6',
    flexible: '3+',
    listeners: BROKER,
    authorization: ['Describe Group', 'Describe TransactionalId', 'ClusterAction Cluster'],
  },
  JoinGroup: {
    key: 11,
    kind: 'consume',
    versions: '0-9',
    flexible: '6+',
    listeners: BROKER,
    authorization: ['Read Group'],
  },
  Heartbeat: {
    key: 12,
    kind: 'consume',
    versions: '0-4',
    flexible: '4+',
    listeners: BROKER,
    authorization: ['Read Group'],
  },
  LeaveGroup: {
    key: 13,
    kind: 'consume',
    versions: '0-5',
    flexible: '4+',
    listeners: BROKER,
    authorization: ['Read Group'],
  },
  SyncGroup: {
    key: 14,
    kind: 'consume',
    versions: '0-5',
    flexible: '4+',
    listeners: BROKER,
    authorization: ['Read Group'],
  },
  DescribeGroups: {
    key: 15,
    kind: 'describe',
    versions: '0-6',
    flexible: '5+',
    listeners: BROKER,
    authorization: ['Describe Group'],
  },
  ListGroups: {
    key: 16,
    kind: 'describe',
    versions: '0-5',
    flexible: '3+',
    listeners: BROKER,
    authorization: ['Describe Cluster', 'Describe Group'],
  },
  SaslHandshake: {
    key: 17,
    kind: 'session',
    versions: '0-1',
    flexible: 'none',
    listeners: BOTH,
    authorization: NO_PERMISSIONS,
  },
  ApiVersions: {
    key: 18,
    kind: 'discovery',
    versions: '0-5',
    flexible: '3+',
    listeners: BOTH,
    authorization: NO_PERMISSIONS,
  },
  CreateTopics: {
    key: 19,
    kind: 'admin',
    versions: '2-7',
    restored: true,
    flexible: '5+',
    listeners: BOTH,
    forwardable: true,
    authorization: ['Create Cluster', 'Create Topic'],
  },
  DeleteTopics: {
    key: 20,
    kind: 'admin',
    versions: '1-6',
    restored: true,
    flexible: '4+',
    listeners: BOTH,
    forwardable: true,
    authorization: ['Delete Cluster', 'Describe Topic', 'Delete Topic'],
  },
  DeleteRecords: {
    key: 21,
    kind: 'admin',
    versions: '0-2',
    flexible: '2+',
    listeners: BROKER,
    authorization: ['Delete Topic'],
  },
  InitProducerId: {
    key: 22,
    kind: 'produce',
    versions: '0-6',
    flexible: '2+',
    listeners: BROKER,
    advertised: '0-5',
    authorization: [
      'Write TransactionalId',
      'TwoPhaseCommit TransactionalId',
      'IdempotentWrite Cluster',
      'Write Topic',
    ],
  },
  OffsetForLeaderEpoch: {
    key: 23,
    kind: 'fetch',
    versions: '2-4',
    restored: true,
    flexible: '4+',
    listeners: BROKER,
    authorization: ['ClusterAction Cluster', 'Describe Topic'],
  },
  AddPartitionsToTxn: {
    key: 24,
    kind: 'produce',
    versions: '0-5',
    flexible: '3+',
    listeners: BROKER,
    authorization: ['ClusterAction Cluster', 'Write TransactionalId', 'Write Topic'],
  },
  AddOffsetsToTxn: {
    key: 25,
    kind: 'produce',
    versions: '0-4',
    flexible: '3+',
    listeners: BROKER,
    authorization: ['Write TransactionalId', 'Read Group'],
  },
  EndTxn: {
    key: 26,
    kind: 'produce',
    versions: '0-5',
    flexible: '3+',
    listeners: BROKER,
    authorization: ['Write TransactionalId'],
  },
  WriteTxnMarkers: {
    key: 27,
    kind: 'produce',
    versions: '1-2',
    restored: true,
    flexible: '1+',
    listeners: BROKER,
    authorization: ['Alter Cluster', 'ClusterAction Cluster'],
  },
  TxnOffsetCommit: {
    key: 28,
    kind: 'produce',
    versions: '0-6',
    flexible: '3+',
    listeners: BROKER,
    authorization: ['Write TransactionalId', 'Read Group', 'Read Topic'],
  },
  DescribeAcls: {
    key: 29,
    kind: 'describe',
    versions: '1-3',
    restored: true,
    flexible: '2+',
    listeners: BOTH,
    authorization: ['Describe Cluster'],
  },
  CreateAcls: {
    key: 30,
    kind: 'admin',
    versions: '1-3',
    restored: true,
    flexible: '2+',
    listeners: BOTH,
    forwardable: true,
    authorization: ['Alter Cluster'],
  },
  DeleteAcls: {
    key: 31,
    kind: 'admin',
    versions: '1-3',
    restored: true,
    flexible: '2+',
    listeners: BOTH,
    forwardable: true,
    authorization: ['Alter Cluster'],
  },
  DescribeConfigs: {
    key: 32,
    kind: 'describe',
    versions: '1-4',
    restored: true,
    flexible: '4+',
    listeners: BOTH,
    authorization: ['DescribeConfigs Cluster', 'DescribeConfigs Topic', 'DescribeConfigs Group'],
  },
  AlterConfigs: {
    key: 33,
    kind: 'admin',
    versions: '0-2',
    flexible: '2+',
    listeners: BOTH,
    forwardable: true,
    authorization: ['AlterConfigs Cluster', 'AlterConfigs Topic', 'AlterConfigs Group'],
  },
  AlterReplicaLogDirs: {
    key: 34,
    kind: 'admin',
    versions: '1-2',
    restored: true,
    flexible: '2+',
    listeners: BROKER,
    authorization: ['Alter Cluster'],
  },
  DescribeLogDirs: {
    key: 35,
    kind: 'describe',
    versions: '1-5',
    restored: true,
    flexible: '2+',
    listeners: BROKER,
    authorization: ['Describe Cluster'],
  },
  SaslAuthenticate: {
    key: 36,
    kind: 'session',
    versions: '0-2',
    flexible: '2+',
    listeners: BOTH,
    authorization: NO_PERMISSIONS,
  },
  CreatePartitions: {
    key: 37,
    kind: 'admin',
    versions: '0-3',
    flexible: '2+',
    listeners: BOTH,
    forwardable: true,
    authorization: ['Alter Topic'],
  },
  CreateDelegationToken: {
    key: 38,
    kind: 'admin',
    versions: '1-3',
    restored: true,
    flexible: '2+',
    listeners: BOTH,
    forwardable: true,
    authorization: ['CreateTokens User'],
  },
  RenewDelegationToken: {
    key: 39,
    kind: 'admin',
    versions: '1-2',
    restored: true,
    flexible: '2+',
    listeners: BOTH,
    forwardable: true,
    authorization: NO_PERMISSIONS,
  },
  ExpireDelegationToken: {
    key: 40,
    kind: 'admin',
    versions: '1-2',
    restored: true,
    flexible: '2+',
    listeners: BOTH,
    forwardable: true,
    authorization: NO_PERMISSIONS,
  },
  DescribeDelegationToken: {
    key: 41,
    kind: 'describe',
    versions: '1-3',
    restored: true,
    flexible: '2+',
    listeners: BOTH,
    authorization: ['Describe DelegationToken', 'DescribeTokens User'],
  },
  DeleteGroups: {
    key: 42,
    kind: 'admin',
    versions: '0-3',
    flexible: '2+',
    listeners: BROKER,
    authorization: ['Delete Group'],
  },
  ElectLeaders: {
    key: 43,
    kind: 'admin',
    versions: '0-2',
    flexible: '2+',
    listeners: BOTH,
    forwardable: true,
    authorization: ['Alter Cluster'],
  },
  IncrementalAlterConfigs: {
    key: 44,
    kind: 'admin',
    versions: '0-1',
    flexible: '1+',
    listeners: BOTH,
    forwardable: true,
    authorization: ['AlterConfigs Cluster', 'AlterConfigs Topic', 'AlterConfigs Group'],
  },
  AlterPartitionReassignments: {
    key: 45,
    kind: 'admin',
    versions: '0-1',
    flexible: '0+',
    listeners: BOTH,
    forwardable: true,
    authorization: ['Alter Cluster'],
  },
  ListPartitionReassignments: {
    key: 46,
    kind: 'describe',
    versions: '0',
    flexible: '0+',
    listeners: BOTH,
    forwardable: true,
    authorization: ['Describe Cluster'],
  },
  OffsetDelete: {
    key: 47,
    kind: 'admin',
    versions: '0',
    flexible: 'none',
    listeners: BROKER,
    authorization: ['Delete Group', 'Read Topic'],
  },
  DescribeClientQuotas: {
    key: 48,
    kind: 'describe',
    versions: '0-1',
    flexible: '1+',
    listeners: BROKER,
    authorization: ['DescribeConfigs Cluster'],
  },
  AlterClientQuotas: {
    key: 49,
    kind: 'admin',
    versions: '0-1',
    flexible: '1+',
    listeners: BOTH,
    forwardable: true,
    authorization: ['AlterConfigs Cluster'],
  },
  DescribeUserScramCredentials: {
    key: 50,
    kind: 'describe',
    versions: '0',
    flexible: '0+',
    listeners: BOTH,
    authorization: ['Describe Cluster'],
  },
  AlterUserScramCredentials: {
    key: 51,
    kind: 'admin',
    versions: '0',
    flexible: '0+',
    listeners: BOTH,
    forwardable: true,
    authorization: ['Alter Cluster'],
  },
  Vote: { key: 52, kind: 'cluster', versions: '0-2', flexible: '0+', listeners: CONTROLLER, authorization: NODES_ONLY },
  BeginQuorumEpoch: {
    key: 53,
    kind: 'cluster',
    versions: '0-1',
    flexible: '1+',
    listeners: CONTROLLER,
    authorization: NODES_ONLY,
  },
  EndQuorumEpoch: {
    key: 54,
    kind: 'cluster',
    versions: '0-1',
    flexible: '1+',
    listeners: CONTROLLER,
    authorization: NODES_ONLY,
  },
  DescribeQuorum: {
    key: 55,
    kind: 'describe',
    versions: '0-2',
    flexible: '0+',
    listeners: BOTH,
    forwardable: true,
    authorization: ['Describe Cluster'],
  },
  AlterPartition: {
    key: 56,
    kind: 'cluster',
    versions: '2-3',
    flexible: '0+',
    listeners: CONTROLLER,
    authorization: NODES_ONLY,
  },
  UpdateFeatures: {
    key: 57,
    kind: 'admin',
    versions: '0-2',
    flexible: '0+',
    listeners: BOTH,
    forwardable: true,
    authorization: ['Alter Cluster'],
  },
  Envelope: {
    key: 58,
    kind: 'cluster',
    versions: '0',
    flexible: '0+',
    listeners: CONTROLLER,
    authorization: NODES_ONLY,
  },
  FetchSnapshot: {
    key: 59,
    kind: 'fetch',
    versions: '0-1',
    flexible: '0+',
    listeners: CONTROLLER,
    authorization: NODES_ONLY,
  },
  DescribeCluster: {
    key: 60,
    kind: 'describe',
    versions: '0-2',
    flexible: '0+',
    listeners: BOTH,
    authorization: ['Describe Cluster', 'Alter Cluster'],
  },
  DescribeProducers: {
    key: 61,
    kind: 'describe',
    versions: '0',
    flexible: '0+',
    listeners: BROKER,
    authorization: ['Read Topic'],
  },
  BrokerRegistration: {
    key: 62,
    kind: 'cluster',
    versions: '0-4',
    flexible: '0+',
    listeners: CONTROLLER,
    authorization: NODES_ONLY,
  },
  BrokerHeartbeat: {
    key: 63,
    kind: 'cluster',
    versions: '0-2',
    flexible: '0+',
    listeners: CONTROLLER,
    authorization: NODES_ONLY,
  },
  UnregisterBroker: {
    key: 64,
    kind: 'admin',
    versions: '0',
    flexible: '0+',
    listeners: BOTH,
    forwardable: true,
    authorization: ['Alter Cluster'],
  },
  DescribeTransactions: {
    key: 65,
    kind: 'describe',
    versions: '0',
    flexible: '0+',
    listeners: BROKER,
    authorization: ['Describe TransactionalId', 'Describe Topic'],
  },
  ListTransactions: {
    key: 66,
    kind: 'describe',
    versions: '0-2',
    flexible: '0+',
    listeners: BROKER,
    authorization: ['Describe TransactionalId'],
  },
  AllocateProducerIds: {
    key: 67,
    kind: 'cluster',
    versions: '0',
    flexible: '0+',
    listeners: CONTROLLER,
    authorization: NODES_ONLY,
  },
  ConsumerGroupHeartbeat: {
    key: 68,
    kind: 'consume',
    versions: '0-1',
    flexible: '0+',
    listeners: BROKER,
    authorization: ['Read Group', 'Describe Topic'],
  },
  ConsumerGroupDescribe: {
    key: 69,
    kind: 'describe',
    versions: '0-1',
    flexible: '0+',
    listeners: BROKER,
    authorization: ['Describe Group', 'Describe Topic'],
  },
  ControllerRegistration: {
    key: 70,
    kind: 'cluster',
    versions: '0',
    flexible: '0+',
    listeners: CONTROLLER,
    authorization: NODES_ONLY,
  },
  GetTelemetrySubscriptions: {
    key: 71,
    kind: 'session',
    versions: '0',
    flexible: '0+',
    listeners: BROKER,
    authorization: NO_PERMISSIONS,
  },
  PushTelemetry: {
    key: 72,
    kind: 'session',
    versions: '0',
    flexible: '0+',
    listeners: BROKER,
    authorization: NO_PERMISSIONS,
  },
  AssignReplicasToDirs: {
    key: 73,
    kind: 'cluster',
    versions: '0',
    flexible: '0+',
    listeners: CONTROLLER,
    authorization: NODES_ONLY,
  },
  ListConfigResources: {
    key: 74,
    kind: 'describe',
    versions: '0-1',
    flexible: '0+',
    listeners: BROKER,
    authorization: ['DescribeConfigs Cluster'],
  },
  DescribeTopicPartitions: {
    key: 75,
    kind: 'describe',
    versions: '0',
    flexible: '0+',
    listeners: BROKER,
    authorization: ['Describe Topic'],
  },
  ShareGroupHeartbeat: {
    key: 76,
    kind: 'consume',
    versions: '1',
    flexible: '0+',
    listeners: BROKER,
    authorization: ['Read Group', 'Describe Topic'],
  },
  ShareGroupDescribe: {
    key: 77,
    kind: 'describe',
    versions: '1',
    flexible: '0+',
    listeners: BROKER,
    authorization: ['Describe Group', 'Describe Topic'],
  },
  ShareFetch: {
    key: 78,
    kind: 'consume',
    versions: '1-2',
    flexible: '0+',
    listeners: BROKER,
    authorization: ['Read Group', 'Read Topic'],
  },
  ShareAcknowledge: {
    key: 79,
    kind: 'consume',
    versions: '1-2',
    flexible: '0+',
    listeners: BROKER,
    authorization: ['Read Group', 'Read Topic'],
  },
  AddRaftVoter: {
    key: 80,
    kind: 'admin',
    versions: '0-1',
    flexible: '0+',
    listeners: BOTH,
    forwardable: true,
    authorization: ['Alter Cluster'],
  },
  RemoveRaftVoter: {
    key: 81,
    kind: 'admin',
    versions: '0',
    flexible: '0+',
    listeners: BOTH,
    forwardable: true,
    authorization: ['Alter Cluster'],
  },
  UpdateRaftVoter: {
    key: 82,
    kind: 'cluster',
    versions: '0',
    flexible: '0+',
    listeners: CONTROLLER,
    authorization: NODES_ONLY,
  },
  InitializeShareGroupState: {
    key: 83,
    kind: 'consume',
    versions: '0',
    flexible: '0+',
    listeners: BROKER,
    authorization: NODES_ONLY,
  },
  ReadShareGroupState: {
    key: 84,
    kind: 'consume',
    versions: '0',
    flexible: '0+',
    listeners: BROKER,
    authorization: NODES_ONLY,
  },
  WriteShareGroupState: {
    key: 85,
    kind: 'consume',
    versions: '0-1',
    flexible: '0+',
    listeners: BROKER,
    authorization: NODES_ONLY,
  },
  DeleteShareGroupState: {
    key: 86,
    kind: 'admin',
    versions: '0',
    flexible: '0+',
    listeners: BROKER,
    authorization: NODES_ONLY,
  },
  ReadShareGroupStateSummary: {
    key: 87,
    kind: 'consume',
    versions: '0-1',
    flexible: '0+',
    listeners: BROKER,
    authorization: NODES_ONLY,
  },
  StreamsGroupHeartbeat: {
    key: 88,
    kind: 'consume',
    versions: '0-1',
    flexible: '0+',
    listeners: BROKER,
    authorization: ['Read Group', 'Describe Topic', 'Create Cluster', 'Create Topic'],
  },
  StreamsGroupDescribe: {
    key: 89,
    kind: 'describe',
    versions: '0-1',
    flexible: '0+',
    listeners: BROKER,
    authorization: ['Describe Group', 'Describe Topic'],
  },
  DescribeShareGroupOffsets: {
    key: 90,
    kind: 'describe',
    versions: '0-1',
    flexible: '0+',
    listeners: BROKER,
    authorization: ['Describe Group', 'Describe Topic'],
  },
  AlterShareGroupOffsets: {
    key: 91,
    kind: 'admin',
    versions: '0',
    flexible: '0+',
    listeners: BROKER,
    authorization: ['Read Group', 'Read Topic'],
  },
  DeleteShareGroupOffsets: {
    key: 92,
    kind: 'admin',
    versions: '0',
    flexible: '0+',
    listeners: BROKER,
    authorization: ['Delete Group', 'Read Topic'],
  },
  StreamsGroupTopologyDescriptionUpdate: {
    key: 93,
    kind: 'consume',
    versions: '0',
    flexible: '0+',
    listeners: BROKER,
    authorization: ['Read Group'],
  },
  UnregisterController: {
    key: 94,
    kind: 'admin',
    versions: '0',
    flexible: '0+',
    listeners: BOTH,
    forwardable: true,
    authorization: ['Alter Cluster'],
  },
} as const satisfies Readonly<Record<string, ApiDefinition>>;

/** APIs that only kts has. Their keys are far above Kafka's, and Kafka clients ignore unknown keys. */
const KTS_DEFINITIONS = {
  DescribeClientMetrics: {
    key: 10_000,
    kind: 'describe',
    versions: '0',
    flexible: '0+',
    listeners: BROKER,
    authorization: ['Describe Cluster'],
  },
  DeleteIdleState: {
    // Other vendors number their own APIs from 10,000, and must never take this request for one of theirs.
    key: 21_587,
    kind: 'admin',
    versions: '0',
    flexible: '0+',
    listeners: BROKER,
    authorization: [
      'Describe Cluster',
      'Describe Group',
      'Delete Group',
      'Describe TransactionalId',
      'Write TransactionalId',
    ],
  },
} as const satisfies Readonly<Record<string, ApiDefinition>>;

type Definitions = typeof DEFINITIONS & typeof KTS_DEFINITIONS;
export type ApiName = keyof Definitions;

export interface Api extends ApiDefinition {
  readonly name: ApiName;
}

const apisOf = (definitions: Readonly<Record<string, ApiDefinition>>): Api[] =>
  Object.entries(definitions).map(([name, row]) => ({ name: name as ApiName, ...row }));

/** Kafka's APIs, in key order. */
export const APIS: readonly Api[] = apisOf(DEFINITIONS);
const KTS_APIS: readonly Api[] = apisOf(KTS_DEFINITIONS);

/** API keys by name. */
export const ApiKey = Object.fromEntries([...APIS, ...KTS_APIS].map(({ name, key }) => [name, key])) as {
  readonly [Name in ApiName]: Definitions[Name]['key'];
};

/** Kafka's APIs indexed by key, with holes for removed APIs. */
const BY_KEY: Api[] = [];
const FIRST_FLEXIBLE_VERSIONS: number[] = [];
for (const api of APIS) {
  BY_KEY[api.key] = api;
  FIRST_FLEXIBLE_VERSIONS[api.key] = parseVersions(api.flexible)?.min ?? Number.POSITIVE_INFINITY;
}

/** Returns undefined for an unknown key. */
export function apiOf(key: number): Api | undefined {
  return BY_KEY[key] ?? KTS_APIS.find((api) => api.key === key);
}

/**
 * Returns the first flexible version of an API, which determines its header versions. Returns Infinity if no version is
 * flexible, and undefined for an unknown key.
 */
export function firstFlexibleVersion(key: number): number | undefined {
  return FIRST_FLEXIBLE_VERSIONS[key] ?? (KTS_APIS.some((api) => api.key === key) ? 0 : undefined);
}

export function advertisedVersions({ advertised, versions }: Api): VersionRange {
  return parseVersions(advertised ?? versions) as VersionRange;
}

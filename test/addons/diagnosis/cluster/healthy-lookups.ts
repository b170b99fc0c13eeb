/** The results that a healthy cluster gives to the lookups for nodes, replication and balance. */
import type { BrokerStatus } from '../../../../src/addons/diagnosis/cluster/broker-status.ts';
import type { ClusterLookups } from '../../../../src/addons/diagnosis/cluster/lookups.ts';
import type { TopicPolicy } from '../../../../src/addons/diagnosis/cluster/topic-policies.ts';
import { always } from '../always.ts';

export const STATUS: BrokerStatus = {
  slowDisks: {},
  electsPreferred: true,
  rejections: [],
  clientLoad: {},
  pressure: { memory: [], stalls: [], leaks: [] },
  oldClients: [],
  strays: { count: 0, sizeBytes: 0, directories: [], largest: [] },
  certificates: {},
  clockAheadMs: 0,
};
export const POLICY: TopicPolicy = {
  minIsr: 1,
  electsUnclean: false,
  isCompacted: false,
  retentionMs: 0,
  maxBytes: Number.POSITIVE_INFINITY,
  throttled: new Map(),
};

export const healthyClusterLookups = (): ClusterLookups => ({
  brokerStatus: always(STATUS),
  addressProbe: always({ outcome: 'reached' } as const),
  isHung: always(false),
  usualResponseMs: always(1),
  responseTimes: async (lists) => lists.map((ids) => new Map(ids.map((id) => [id, 1]))),
  addingReplicas: always([]),
  awaitedBrokers: always([]),
  voterSilenceMs: always(0),
  observers: always([]),
  topKey: always({ text: 'k', share: 0.9, origins: ['original'] }),
});

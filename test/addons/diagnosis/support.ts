import { Diagnoser, type Viewer } from '../../../src/addons/diagnosis/diagnoser.ts';
import type { Diagnosis } from '../../../src/addons/diagnosis/finding.ts';
import type { FlowSample } from '../../../src/addons/diagnosis/flows/lookups.ts';
import type { Lookups } from '../../../src/addons/diagnosis/lookups.ts';
import type { Traffic } from '../../../src/addons/diagnosis/traffic/judge.ts';
import type {
  BrokerSnapshot,
  PartitionSnapshot,
  Snapshot,
  TopicSnapshot,
} from '../../../src/admin/cluster/snapshot.ts';
import { exact } from '../../../src/admin/completeness/measured.ts';
import type { ConnectorAdmin } from '../../../src/admin/connectors/connector-admin.ts';
import type { GroupDelay } from '../../../src/admin/groups/group-delays.ts';
import type { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { nodeTimers } from '../../../src/runtime/node/node-timers.ts';
import { broker, type Contents, group, snapshot, topic } from '../dashboard/server/samples.ts';
import { always } from './always.ts';
import { healthyClusterLookups } from './cluster/healthy-lookups.ts';
import { healthyGroupLookups } from './groups/healthy-lookups.ts';
import { healthyLogLookups } from './logs/healthy-lookups.ts';

export { always };

type Sample = Contents & { readonly tookMs?: number };

const STEP_MS = 10_000;
export const HOUR_MS = 3_600_000;
export const sampleWith = (changes: Partial<Traffic> = {}): FlowSample => ({
  split: null,
  loop: null,
  origins: [],
  failedIn: [],
  traffic: { matches: [], schemaIds: [], homes: new Map(), newKeys: 0, steady: null, ...changes },
});
const quorum = { leaderId: 1, voterIds: [1, 2, 3] };
export const up = (...down: number[]) => [1, 2, 3].map((id) => broker(id, !down.includes(id)));

export function topicOf(name: string, ...changes: Partial<PartitionSnapshot>[]): TopicSnapshot {
  const base = topic(name, {}, { replicas: [1, 2, 3], isr: [1, 2, 3], highWatermark: 100 });
  const first = base.partitions[0] as PartitionSnapshot;
  return { ...base, partitions: changes.map((change, partition) => ({ ...first, partition, ...change })) };
}

export function holding(base: BrokerSnapshot, topic: string): BrokerSnapshot {
  const replicas = [{ topic, partition: 0, sizeBytes: 1, offsetLag: 0, isFuture: false }];
  return { ...base, directories: base.directories.map((one) => ({ ...one, replicas })) };
}

export function reader(
  id: string,
  committed: number,
  { members = 1, ageMs = 0, name = 't', idHashes = [0] } = {},
): GroupDelay {
  const place = { topic: name, partition: 0 };
  const delay = { lag: exact(Math.max(0, 100 - committed)), behindMs: exact(ageMs), growth: 0 };
  return {
    ...group(id, 0),
    ...delay,
    state: members > 0 ? 'Stable' : 'Empty',
    partitions: [{ ...place, ...delay, committed, end: 100 }],
    members: members > 0 ? { count: members, idHashes, assigned: [{ ...place, member: 0 }] } : undefined,
  };
}

export function setUp(
  overrides: Partial<Lookups> = {},
  stepMs = STEP_MS,
  backups: string[] = [],
  graceMs?: number,
  connectors?: ConnectorAdmin,
) {
  let atMs = 0;
  let latest: Snapshot;
  const lookups: Lookups = {
    ...healthyClusterLookups(),
    ...healthyGroupLookups(),
    ...healthyLogLookups(),
    statusTopic: always([]),
    workerConnectors: always([]),
    connectorError: always(null),
    workerAssignments: always(Buffer.alloc(0)),
    flowSample: always(sampleWith()),
    registered: always(null),
    mirrorReports: always([]),
    backupState: always(undefined),
    ...overrides,
  };
  const client = { runtime: { clock: { monotonicMs: () => atMs }, timers: nodeTimers } } as unknown as ClusterClient;
  const diagnoser = new Diagnoser(client, { lookups, graceMs, lookupWaitMs: 5, services: { backups, connectors } });
  const diagnose = (viewer?: Viewer, part: Partial<Snapshot> = {}) =>
    diagnoser.diagnose({ ...latest, ...part }, viewer).then(requirePreconditions);
  /** Adds samples that are ten seconds apart. Seven of them cover the grace period. */
  const diagnoseAfter = (count: number, contents: Sample | ((step: number) => Sample)) => {
    for (let step = 0; step < count; step++) {
      atMs += stepMs;
      const given = typeof contents === 'function' ? contents(step) : contents;
      const sample = snapshot(atMs, { quorum, brokers: up(), topics: [topicOf('t', {})], ...given });
      latest = { ...sample, tookMs: given.tookMs ?? 0 };
      diagnoser.add(latest);
    }
    return diagnose();
  };
  const causes = async (...args: Parameters<typeof diagnoseAfter>) =>
    (await diagnoseAfter(...args)).findings.map(({ severity, cause }) => `${severity} ${cause}`);
  const skipMs = (ms: number) => {
    atMs += ms;
  };
  return { skipMs, lookups, diagnoseAfter, causes, diagnose };
}

/** The repairs whose commands act on the current state by themselves. */
const SELF_CHECKING = [
  'abort-transaction',
  'elect-preferred',
  'elect-unclean',
  'balance',
  'drain',
  'add-partitions',
  'unregister-broker',
  // A quota loses nothing, and does not affect a client that has slowed down meanwhile.
  'limit-writer',
];

function requirePreconditions(diagnosis: Diagnosis): Diagnosis {
  for (const { action, command } of diagnosis.findings.flatMap(({ repairs }) => repairs)) {
    if (command?.every((word) => !word.startsWith('--if-')) && !SELF_CHECKING.includes(action))
      throw new Error(`the command of ${action} has no precondition; add one in repair-terms.ts`);
  }
  return diagnosis;
}

// Reads the facts that lessons make claims about. Each fact is a short string, which is empty if its subject is missing.
// Unless its name says otherwise, a fact describes partition 0 of the lessons' topic, on its leader.
import type { ClusterViews, RecordView } from '../../testing/inspection/view-types.ts';
import type { ConsumerState, LabNode, ProducerState } from '../action-types.ts';
import type { LessonFocus } from './lesson-types.ts';

export const TOPIC: string = 'orders';
export const GROUP: string = 'billing';
/** More offsets than any lesson writes. */
const WINDOW = 32;

export interface FactSource {
  readonly inspector: ClusterViews;
  readonly producer: ProducerState;
  readonly consumers: readonly ConsumerState[];
  readonly nodes: readonly LabNode[];
}

export type Facts = Readonly<Record<string, string>>;
/** The values that some of the facts are said to have. */
export type Claims = Readonly<Record<string, string | number | boolean>>;

type Value = string | number | boolean | null | undefined;
type Readings = Record<string, Value | readonly Value[]>;

export function readFacts(source: FactSource, lookup?: LessonFocus['lookup']): Facts {
  const readings = {
    ...replicaFacts(source),
    ...partitionFacts(source),
    ...fileFacts(source, lookup),
    ...clientFacts(source),
    ...groupFacts(source),
    ...quorumFacts(source),
  };
  return Object.fromEntries(Object.entries(readings).map(([name, value]) => [name, [value].flat().join(', ')]));
}

/** Returns the names of the claims that the facts contradict. */
export function contradicted(claims: Claims, facts: Facts): string[] {
  return Object.keys(claims).filter((name) => facts[name] !== String(claims[name]));
}

function labels(records: readonly RecordView[] = []): string[] {
  return records.map(({ kind, value }) => (kind === 'data' ? (value ?? 'null') : kind));
}

function ascending(numbers: readonly number[] = []): number[] {
  return [...numbers].sort((a, b) => a - b);
}

function replicaFacts({ inspector }: FactSource): Readings {
  const view = inspector.replicas({ topic: TOPIC, partition: 0, count: WINDOW });
  const records = view?.replicas.find(({ isLeader }) => isLeader)?.records ?? [];
  return {
    leader: view?.leader,
    leaderEpoch: view?.leaderEpoch,
    isr: ascending(view?.isr),
    elr: ascending(view?.elr),
    replicaWatermarks: view?.replicas.map(({ highWatermark }) => highWatermark),
    replicaEnds: view?.replicas.map(({ logEndOffset }) => logEndOffset),
    logStartOffset: view?.logStartOffset,
    logEndOffset: view?.logEndOffset,
    highWatermark: view?.highWatermark,
    lastStableOffset: view?.lastStableOffset,
    log: labels(records),
    offsets: records.map(({ offset }) => offset),
    lastProducerId: records.at(-1)?.producerId,
    lastSequence: records.at(-1)?.sequence,
    committedOffset: view?.commits.find(({ group }) => group === GROUP)?.offset,
    ...Object.fromEntries(view?.replicas.map((replica) => [`broker${replica.broker}`, labels(replica.records)]) ?? []),
  };
}

function partitionFacts({ inspector }: FactSource): Readings {
  const partitions = inspector.partitions(TOPIC)?.items ?? [];
  const readings: Readings = { logEndOffsets: partitions.map(({ logEndOffset }) => logEndOffset) };
  for (const { partition } of partitions.slice(0, 4)) {
    const view = inspector.replicas({ topic: TOPIC, partition, count: WINDOW });
    readings[`partition${partition}`] = labels(view?.replicas.find(({ isLeader }) => isLeader)?.records);
  }
  return readings;
}

function fileFacts({ inspector }: FactSource, lookup?: { offset?: number; timestamp?: number }): Readings {
  const query = { topic: TOPIC, partition: 0, lookupOffset: lookup?.offset, lookupTimestamp: lookup?.timestamp };
  const view = inspector.files(query);
  const last = view?.batches.at(-1);
  return {
    segments: view?.segments.items.map(({ baseOffset }) => baseOffset),
    segmentBytes: view?.segment.bytes,
    batchRecords: view?.batches.map(({ recordCount }) => recordCount),
    batchPositions: view?.batches.map(({ position }) => position),
    recoveryPoint: view?.recoveryPoint,
    zeroCopyBytes: view?.zeroCopyBytes,
    usedZeroCopy: view ? view.zeroCopyBytes > 0 : undefined,
    lastBatchBytes: last?.bytes,
    lastBatchCompression: last?.compression,
    indexed: view?.offsetIndex.items.map(({ offset }) => offset),
    indexEntries: view?.offsetIndex.total,
    timeEntry: view?.lookup.find((step) => step.kind === 'time-index')?.entry?.offset,
    offsetEntry: view?.lookup.find((step) => step.kind === 'offset-index')?.entry?.offset,
    scanPosition: view?.lookup.find((step) => step.kind === 'scan')?.fromPosition,
    found: view?.lookup.find((step) => step.kind === 'found')?.offset,
  };
}

function clientFacts({ producer, consumers }: FactSource): Readings {
  const last = producer.records.at(-1);
  const readings: Readings = { sendStatus: last?.status, sendError: last?.error, sendOffset: last?.offset };
  for (const { name, records, revoked } of consumers) {
    readings[`${name}.read`] = records.map(({ value }) => value);
    readings[`${name}.revokedCount`] = revoked.length;
  }
  return readings;
}

function groupFacts({ inspector }: FactSource): Readings {
  const view = inspector.group(GROUP);
  const members = view?.members.items ?? [];
  const readings: Readings = {
    groupState: view?.state,
    coordinator: view?.coordinator,
    hasGroupLeader: members.some(({ isLeader }) => isLeader),
    memberCount: members.length,
    assignmentSizes: ascending(members.map(({ assignment }) => assignment.length)),
  };
  for (const { clientId, assignment } of members) {
    readings[`${clientId}.partitions`] = ascending(assignment.map(({ partition }) => partition));
  }
  return readings;
}

function quorumFacts({ inspector, nodes }: FactSource): Readings {
  const { leader, epoch, nodes: members } = inspector.quorum();
  const voters = members.filter(({ isVoter, state }) => isVoter && state === 'running');
  const active = voters.find(({ id }) => id === leader);
  const followers = voters.filter((voter) => voter.role === 'follower' && voter.epoch === epoch);
  const cutOff = nodes.find(({ role, isCutOff }) => role === 'controller' && isCutOff)?.id;
  const topics = inspector.overview().topics.items.filter(({ isInternal }) => !isInternal);
  return {
    topics: topics.map(({ name }) => name).sort(),
    controller: leader,
    hasController: leader !== null,
    quorumEpoch: epoch,
    quorumLeaders: voters.filter(({ role }) => role === 'leader').length,
    quorumFollowers: followers.length,
    standbyController: followers[0]?.id,
    cutOffController: cutOff,
    isControllerCutOff: leader === cutOff,
    metadataCopies: voters.filter((voter) => voter.epoch === epoch && voter.logEndOffset === active?.logEndOffset)
      .length,
  };
}

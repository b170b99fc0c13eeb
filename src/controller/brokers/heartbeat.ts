/** BrokerHeartbeat: moves a broker between the states fenced, unfenced, controlled shutdown and shut down. */

import type { Uuid } from '../../base/uuid.ts';
import { MV } from '../../metadata/features.ts';
import {
  type BrokerRegistration,
  type MetadataImage,
  metadataVersionOf,
  NO_LEADER,
  replicaDirectory,
} from '../../metadata/image.ts';
import type { MetadataRecord } from '../../metadata/records.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { ExtendedHeartbeatRequest } from '../../protocol/extensions/replica-fields.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { OperationContext, OperationResult } from '../operation.ts';
import {
  hasLeaderships,
  leaderAndIsrChanges,
  listedPartitions,
  partitionsWhere,
  type TopicPartitionImage,
} from '../partitions/leadership.ts';
import {
  controlledShutdownRecords,
  cordonedLogDirsRecord,
  fenceRecords,
  logDirsRecord,
  unfenceRecords,
} from './fencing.ts';

type BrokerState = 'fenced' | 'unfenced' | 'controlledShutdown' | 'shutdownNow';

export interface HeartbeatReply {
  readonly isCaughtUp: boolean;
  readonly isFenced: boolean;
  readonly shouldShutDown: boolean;
}

/** Returns the broker's registration. Throws STALE_BROKER_EPOCH if it is missing or has a different epoch. */
export function checkBrokerEpoch(image: MetadataImage, brokerId: number, brokerEpoch: number): BrokerRegistration {
  const broker = image.brokers.get(brokerId);
  if (broker === undefined) {
    throw new KafkaError(ErrorCode.STALE_BROKER_EPOCH, `No broker registration found for broker id ${brokerId}`);
  }
  if (broker.epoch !== brokerEpoch) {
    throw new KafkaError(
      ErrorCode.STALE_BROKER_EPOCH,
      `Expected broker epoch ${broker.epoch}, but got broker epoch ${brokerEpoch}`,
    );
  }
  return broker;
}

/**
 * Only this controller knows of a controlled shutdown that it started. After a controller change the broker asks again.
 */
function currentState({ heartbeats }: OperationContext, broker: BrokerRegistration): BrokerState {
  if (broker.fenced) return 'fenced';
  return heartbeats.isShuttingDown(broker.id) ? 'controlledShutdown' : 'unfenced';
}

/** Returns the lowest metadata offset that all remaining brokers have applied. */
function lowestActiveOffset({ image, heartbeats }: OperationContext): number {
  let lowest = Number.MAX_SAFE_INTEGER;
  for (const broker of image.brokers.values()) {
    if (broker.fenced || heartbeats.isShuttingDown(broker.id)) continue;
    lowest = Math.min(lowest, heartbeats.metadataOffset(broker.id));
  }
  return lowest;
}

function nextState(
  context: OperationContext,
  broker: BrokerRegistration,
  request: ExtendedHeartbeatRequest,
): BrokerState {
  const state = currentState(context, broker);
  if (state === 'fenced') {
    if (request.wantShutDown) return 'shutdownNow';
    return !request.wantFence && request.currentMetadataOffset >= broker.registrationOffset ? 'unfenced' : 'fenced';
  }
  const leads = () => hasLeaderships(context.image, broker.id);
  if (state === 'unfenced') {
    if (request.wantFence) return request.wantShutDown ? 'shutdownNow' : 'fenced';
    if (!request.wantShutDown) return 'unfenced';
    return leads() ? 'controlledShutdown' : 'shutdownNow';
  }
  // The broker may stop only once all remaining brokers know that it leads no partitions, so that none is sent
  // requests.
  const granted = context.heartbeats.controlledShutdownOffset(broker.id) <= lowestActiveOffset(context);
  return granted && !leads() ? 'shutdownNow' : 'controlledShutdown';
}

function stateRecords(context: OperationContext, broker: BrokerRegistration, next: BrokerState): MetadataRecord[] {
  if (next === currentState(context, broker)) return [];
  switch (next) {
    case 'fenced':
    case 'shutdownNow':
      return fenceRecords(context, broker);
    case 'unfenced':
      return unfenceRecords(context, broker);
    case 'controlledShutdown':
      return controlledShutdownRecords(context, broker);
  }
}

function partitionsInDirectory(image: MetadataImage, brokerId: number, directory: Uuid): TopicPartitionImage[] {
  return partitionsWhere(image, (partition) => replicaDirectory(partition, brokerId) === directory);
}

/** Returns the registered directories that have since failed. */
function lostDirs(image: MetadataImage, { logDirs }: BrokerRegistration, offline: readonly string[]): readonly Uuid[] {
  return metadataVersionOf(image) < MV.directoryAssignment ? [] : logDirs.filter((id) => offline.includes(id));
}

/**
 * Returns the context without the lost directories, so that no replica in them is elected if this heartbeat unfences
 * the broker.
 */
function withoutDirs(context: OperationContext, broker: BrokerRegistration, lost: readonly Uuid[]): OperationContext {
  if (lost.length === 0) return context;
  const { image } = context;
  const logDirs = broker.logDirs.filter((id) => !lost.includes(id));
  return { ...context, image: { ...image, brokers: new Map(image.brokers).set(broker.id, { ...broker, logDirs }) } };
}

/** Removes failed directories from the registration, and their replicas from the ISRs. */
function offlineDirRecords(
  context: OperationContext,
  broker: BrokerRegistration,
  lost: readonly Uuid[],
): MetadataRecord[] {
  if (lost.length === 0) return [];
  const change = { brokerToRemove: broker.id };
  return [
    ...lost.flatMap((id) => leaderAndIsrChanges(context, change, partitionsInDirectory(context.image, broker.id, id))),
    logDirsRecord(
      broker,
      broker.logDirs.filter((id) => !lost.includes(id)),
    ),
  ];
}

function sameSet(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((x) => b.includes(x));
}

function cordonedRecords(
  context: OperationContext,
  broker: BrokerRegistration,
  cordoned: readonly string[] | null,
): MetadataRecord[] {
  if (cordoned === null || metadataVersionOf(context.image) < MV.cordonedDirs) return [];
  if (broker.cordonedLogDirs !== null && sameSet(cordoned, broker.cordonedLogDirs)) return [];
  return [cordonedLogDirsRecord(broker, cordoned)];
}

/**
 * A starting broker's incomplete replicas are treated as after an unclean shutdown. A running broker's report may be the
 * last one that an election was waiting for.
 */
function reportedLogRecords(
  context: OperationContext,
  broker: BrokerRegistration,
  { incompleteReplicas, replicaLogs }: ExtendedHeartbeatRequest,
): MetadataRecord[] {
  if (broker.fenced) {
    const incomplete = listedPartitions(context.image, incompleteReplicas);
    return leaderAndIsrChanges(context, { brokerWithUncleanShutdown: broker.id }, incomplete);
  }
  const reported = listedPartitions(context.image, replicaLogs ?? []);
  const leaderless = reported.filter(({ partition }) => partition.leader === NO_LEADER);
  return leaderAndIsrChanges(context, {}, leaderless);
}

export function brokerHeartbeat(
  context: OperationContext,
  request: ExtendedHeartbeatRequest,
): OperationResult<HeartbeatReply> {
  const { heartbeats, monotonicMs } = context;
  const broker = checkBrokerEpoch(context.image, request.brokerId, request.brokerEpoch);
  const next = nextState(context, broker, request);
  const lost = lostDirs(context.image, broker, request.offlineLogDirs);
  context.logReports.replace(broker, request.replicaLogs);
  const changes = [
    ...stateRecords(withoutDirs(context, broker, lost), broker, next),
    ...offlineDirRecords(context, broker, lost),
  ];
  const records = [
    // All records are built from one image, so they must not change a partition twice. The broker repeats its reports.
    ...(changes.length > 0 ? changes : reportedLogRecords(context, broker, request)),
    ...cordonedRecords(context, broker, request.cordonedLogDirs),
  ];
  const lastOffset = context.nextOffset + records.length - 1;
  return {
    records,
    isDivisible: true,
    response: {
      isCaughtUp: request.currentMetadataOffset >= broker.registrationOffset,
      isFenced: next === 'fenced' || next === 'shutdownNow',
      shouldShutDown: next === 'shutdownNow',
    },
    afterReplay: () => {
      if (next === 'shutdownNow') {
        // The broker was told to stop, so a new incarnation need not wait for its session to expire.
        heartbeats.remove(broker.id);
        return;
      }
      heartbeats.touch(broker.id, broker.epoch, monotonicMs, request.currentMetadataOffset);
      if (next === 'controlledShutdown') heartbeats.beginControlledShutdown(broker.id, lastOffset);
    },
  };
}

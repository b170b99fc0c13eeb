/** BrokerRegistration, ControllerRegistration, UnregisterBroker, UnregisterController. */

import { KRAFT_VERSION, METADATA_VERSION, MV } from '../../metadata/features.ts';
import { type BrokerRegistration, elrEnabled, type MetadataImage, metadataVersionOf } from '../../metadata/image.ts';
import { type MetadataRecord, metadataRecord, registerBrokerVersion } from '../../metadata/records.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { ExtendedRegistrationRequest } from '../../protocol/extensions/replica-fields.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { ControllerRegistrationRequest } from '../../protocol/messages/controller-registration.ts';
import { withdrawReport } from '../configs/report-settings.ts';
import type { OperationContext, OperationResult } from '../operation.ts';
import { cleanShutdownRecords, uncleanShutdownRecords, unregisterRecords } from './fencing.ts';

/** Directory ids 0 to 99 are reserved for special values. */
function isReservedDirectory(id: string): boolean {
  const bytes = Buffer.from(id, 'base64url');
  return bytes.subarray(0, 15).every((byte) => byte === 0) && (bytes[15] as number) < 100;
}

/** Throws if the existing registration prevents the broker from registering. */
function checkPreviousIncarnation(
  context: OperationContext,
  existing: BrokerRegistration,
  request: ExtendedRegistrationRequest,
): void {
  if (existing.incarnationId === request.incarnationId || existing.inControlledShutdown) return;
  if (!context.heartbeats.hasValidSession(existing.id, existing.epoch, context.monotonicMs)) return;
  const local = context.config.localBroker;
  if (local !== null && local.id === request.brokerId && local.incarnationId === request.incarnationId) return;
  throw new KafkaError(
    ErrorCode.DUPLICATE_BROKER_REGISTRATION,
    'Another broker is registered with that broker id. If the broker was recently restarted this should self-resolve ' +
      "once the heartbeat manager expires the broker's session.",
  );
}

function checkDirectories(image: MetadataImage, request: ExtendedRegistrationRequest): void {
  if (metadataVersionOf(image) < MV.directoryAssignment) return;
  const reject = (message: string): never => {
    throw new KafkaError(ErrorCode.INVALID_REGISTRATION, message);
  };
  const { logDirs } = request;
  if (logDirs.length === 0) reject('No directories specified in request');
  if (logDirs.some(isReservedDirectory)) reject('Reserved directory ID in request');
  if (new Set(logDirs).size !== logDirs.length) reject('Duplicate directory ID in request');
  for (const broker of image.brokers.values()) {
    if (broker.id === request.brokerId) continue;
    const taken = broker.logDirs.find((id) => logDirs.includes(id));
    if (taken !== undefined) reject(`Broker ${broker.id} is already registered with directory ${taken}`);
  }
}

type Features = readonly { name: string; minSupportedVersion: number; maxSupportedVersion: number }[];

/**
 * Checks that every finalized level is within the broker's supported ranges. A feature that the broker does not list is
 * supported only at level 0. Listed features are checked first, in the broker's order.
 */
function checkFeatures(context: OperationContext, features: Features): void {
  const finalized = new Map(context.image.features);
  finalized.set(METADATA_VERSION, metadataVersionOf(context.image));
  finalized.set(KRAFT_VERSION, context.kraftVersion);
  const check = (name: string, level: number, min: number, max: number): void => {
    if (level >= min && level <= max) return;
    throw new KafkaError(
      ErrorCode.UNSUPPORTED_VERSION,
      `Unable to register because the broker does not support finalized version ${level} of ${name}. ` +
        `The broker wants a version between ${min} and ${max}, inclusive.`,
    );
  };
  for (const { name, minSupportedVersion, maxSupportedVersion } of features) {
    check(name, finalized.get(name) ?? 0, minSupportedVersion, maxSupportedVersion);
    finalized.delete(name);
  }
  if (!features.some(({ name }) => name === METADATA_VERSION)) {
    throw new KafkaError(ErrorCode.INVALID_REGISTRATION, "Request features do not contain 'metadata.version'");
  }
  for (const [name, level] of finalized) check(name, level, 0, 0);
}

/**
 * Builds the changes for a new incarnation: it leaves every ISR. Because it may have lost records, it also leaves every
 * ELR, unless its predecessor shut down cleanly in the epoch known to the controller.
 */
function cleanUpRecords(
  context: OperationContext,
  existing: BrokerRegistration | undefined,
  request: ExtendedRegistrationRequest,
): MetadataRecord[] {
  if (existing?.incarnationId === request.incarnationId) return [];
  const detectsLoss = elrEnabled(context.image) || request.reportsLogs;
  // An unregistered or unknown broker may still be in ELRs.
  const clean = !detectsLoss || request.previousBrokerEpoch === existing?.epoch;
  return clean ? cleanShutdownRecords(context, request.brokerId) : uncleanShutdownRecords(context, request.brokerId);
}

export interface BrokerRegistrationReply {
  readonly brokerEpoch: number;
}

export function registerBroker(
  context: OperationContext,
  request: ExtendedRegistrationRequest,
): OperationResult<BrokerRegistrationReply> {
  const { config, image, heartbeats } = context;
  if (request.clusterId !== config.clusterId) {
    throw new KafkaError(
      ErrorCode.INCONSISTENT_CLUSTER_ID,
      `Expected cluster ID ${config.clusterId}, but got cluster ID ${request.clusterId}`,
    );
  }
  const existing = image.brokers.get(request.brokerId);
  if (existing !== undefined) checkPreviousIncarnation(context, existing, request);
  if (request.isMigratingZkBroker) {
    throw new KafkaError(ErrorCode.BROKER_ID_NOT_REGISTERED, 'Controller does not support registering ZK brokers.');
  }
  checkDirectories(image, request);
  checkFeatures(context, request.features);
  const version = registerBrokerVersion(metadataVersionOf(image));
  // As in Kafka, an incarnation that registers again keeps its epoch.
  const again = existing !== undefined && existing.incarnationId === request.incarnationId;
  const brokerEpoch = again ? existing.epoch : context.nextOffset;
  const register = metadataRecord('registerBroker', version, {
    brokerId: request.brokerId,
    incarnationId: request.incarnationId,
    brokerEpoch,
    endPoints: request.listeners,
    features: request.features,
    rack: request.rack,
    fenced: again ? existing.fenced : true,
    inControlledShutdown: again ? existing.inControlledShutdown : false,
    logDirs: version >= 3 ? request.logDirs : [],
    // The broker reports its cordoned directories with its next heartbeat.
    cordonedLogDirs: null,
  });
  return {
    records: [...cleanUpRecords(context, existing, request), register],
    response: { brokerEpoch },
    isDivisible: true,
    afterReplay: () => {
      if (!again) heartbeats.remove(request.brokerId);
    },
  };
}

export function registerController(
  context: OperationContext,
  request: ControllerRegistrationRequest,
): OperationResult<void> {
  if (metadataVersionOf(context.image) < MV.controllerRegistration) {
    throw new KafkaError(
      ErrorCode.UNSUPPORTED_VERSION,
      'The current MetadataVersion is too old to support controller registrations.',
    );
  }
  if (request.listeners.length === 0) {
    throw new KafkaError(ErrorCode.INVALID_REGISTRATION, 'No listeners specified in request');
  }
  const record = metadataRecord('registerController', 0, {
    controllerId: request.controllerId,
    incarnationId: request.incarnationId,
    zkMigrationReady: false,
    endPoints: request.listeners,
    features: request.features,
  });
  return { records: [record], response: undefined };
}

export function unregisterBroker(context: OperationContext, brokerId: number): OperationResult<void> {
  const { image, heartbeats } = context;
  const broker = image.brokers.get(brokerId);
  if (broker === undefined) {
    throw new KafkaError(ErrorCode.BROKER_ID_NOT_REGISTERED, `Broker ID ${brokerId} is not currently registered`);
  }
  return {
    records: [...unregisterRecords(context, broker), ...withdrawReport(context, brokerId)],
    response: undefined,
    isDivisible: true,
    afterReplay: () => heartbeats.remove(brokerId),
  };
}

/**
 * Removes a controller that no longer exists. Its registration would block upgrades, because a feature level can be
 * raised only if every registered node supports it.
 */
export function unregisterController(context: OperationContext, controllerId: number): OperationResult<void> {
  const { image, config } = context;
  if (controllerId === config.nodeId) {
    throw new KafkaError(ErrorCode.INVALID_REQUEST, 'Controller cannot unregister itself while it is active.');
  }
  if (metadataVersionOf(image) < MV.unregisterController) {
    throw new KafkaError(
      ErrorCode.UNSUPPORTED_VERSION,
      'The current MetadataVersion is too old to support controller unregistration.',
    );
  }
  if (!image.controllers.has(controllerId)) {
    throw new KafkaError(
      ErrorCode.CONTROLLER_ID_NOT_REGISTERED,
      `Controller ID ${controllerId} is not currently registered.`,
    );
  }
  return { records: [metadataRecord('unregisterController', 0, { controllerId })], response: undefined };
}

/** Builds the records for fencing, unfencing, shutting down or unregistering a broker. */
import { type MetadataRecord, metadataRecord } from '../../metadata/records.ts';
import {
  type ElectionContext,
  leaderAndIsrChanges,
  partitionsWithBrokerInElr,
  partitionsWithBrokerInIsr,
  partitionsWithNoLeader,
} from '../partitions/leadership.ts';

/** The lowest record version that has each field. */
const VERSION = { fenced: 0, inControlledShutdown: 1, logDirs: 2, cordonedLogDirs: 3 } as const;

interface BrokerIdentity {
  readonly id: number;
  readonly epoch: number;
}

const FENCE = 1;
const UNFENCE = -1;

function registrationChange(broker: BrokerIdentity, version: number, fields: object): MetadataRecord {
  return metadataRecord('brokerRegistrationChange', version, {
    brokerId: broker.id,
    brokerEpoch: broker.epoch,
    ...fields,
  });
}

export function fenceRecords(context: ElectionContext, broker: BrokerIdentity): MetadataRecord[] {
  const partitions = partitionsWithBrokerInIsr(context.image, broker.id);
  return [
    ...leaderAndIsrChanges(context, { brokerToRemove: broker.id }, partitions),
    registrationChange(broker, VERSION.fenced, { fenced: FENCE }),
  ];
}

/** Leaderless partitions may elect the broker in the same batch. */
export function unfenceRecords(context: ElectionContext, broker: BrokerIdentity): MetadataRecord[] {
  return [
    registrationChange(broker, VERSION.fenced, { fenced: UNFENCE }),
    ...leaderAndIsrChanges(context, { brokerToAdd: broker.id }, partitionsWithNoLeader(context.image)),
  ];
}

export function controlledShutdownRecords(
  context: ElectionContext,
  broker: BrokerIdentity & { readonly inControlledShutdown: boolean },
): MetadataRecord[] {
  const partitions = partitionsWithBrokerInIsr(context.image, broker.id);
  return [
    ...(broker.inControlledShutdown
      ? []
      : [registrationChange(broker, VERSION.inControlledShutdown, { inControlledShutdown: 1 })]),
    ...leaderAndIsrChanges(context, { brokerToRemove: broker.id }, partitions),
  ];
}

/** The broker restarts after a clean shutdown with all of its records, so it leaves the ISRs but stays eligible. */
export function cleanShutdownRecords(context: ElectionContext, id: number): MetadataRecord[] {
  return leaderAndIsrChanges(context, { brokerToRemove: id }, partitionsWithBrokerInIsr(context.image, id));
}

/** The broker may have lost unflushed records, so it leaves every ISR and every ELR. */
export function uncleanShutdownRecords(context: ElectionContext, id: number): MetadataRecord[] {
  const change = { brokerWithUncleanShutdown: id };
  return [
    ...leaderAndIsrChanges(context, change, partitionsWithBrokerInIsr(context.image, id)),
    ...leaderAndIsrChanges(context, change, partitionsWithBrokerInElr(context.image, id)),
  ];
}

/**
 * The broker stays a replica of its partitions and stays in their ELRs. Whether it has lost records is known only when
 * it registers again.
 */
export function unregisterRecords(context: ElectionContext, broker: BrokerIdentity): MetadataRecord[] {
  const change = { brokerToRemove: broker.id };
  return [
    ...leaderAndIsrChanges(context, change, partitionsWithBrokerInIsr(context.image, broker.id)),
    ...leaderAndIsrChanges(context, change, partitionsWithBrokerInElr(context.image, broker.id)),
    metadataRecord('unregisterBroker', 0, { brokerId: broker.id, brokerEpoch: broker.epoch }),
  ];
}

export function logDirsRecord(broker: BrokerIdentity, logDirs: readonly string[]): MetadataRecord {
  return registrationChange(broker, VERSION.logDirs, { logDirs });
}

export function cordonedLogDirsRecord(broker: BrokerIdentity, cordonedLogDirs: readonly string[]): MetadataRecord {
  return registrationChange(broker, VERSION.cordonedLogDirs, { cordonedLogDirs });
}

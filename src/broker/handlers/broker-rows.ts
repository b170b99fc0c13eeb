/**
 * The API table of a broker's listener, one row per API. The coordinators' rows are in handlers/group and
 * handlers/transaction.
 */

import type { ApiRow } from '../../network/server/handler.ts';
import { saslRows } from '../../shared-handlers/sasl.ts';
import type { BrokerServices } from '../services.ts';
import { alterReplicaLogDirsRow } from './alter-replica-log-dirs.ts';
import { clientQuotaRows } from './client-quotas.ts';
import { delegationTokenRows } from './delegation-tokens.ts';
import { deleteRecordsRow } from './delete-records.ts';
import { describeClusterRow } from './describe-cluster.ts';
import { describeLogDirsRow } from './describe-log-dirs.ts';
import { describeProducersRow } from './describe-producers.ts';
import { describeTopicPartitionsRow } from './describe-topic-partitions.ts';
import { fetchRow } from './fetch.ts';
import { forwardedRows } from './forwarded.ts';
import { listConfigResourcesRow } from './list-config-resources.ts';
import { listOffsetsRow } from './list-offsets.ts';
import { metadataRow } from './metadata.ts';
import { offsetForLeaderEpochRow } from './offset-for-leader-epoch.ts';
import { produceRow } from './produce.ts';
import { scramCredentialRows } from './scram-credentials.ts';
import { telemetryRows } from './telemetry.ts';
import { writeTxnMarkersRow } from './write-txn-markers.ts';

export function brokerRows(services: BrokerServices): ApiRow[] {
  return [
    produceRow(services),
    fetchRow(services),
    listOffsetsRow(services),
    metadataRow(services),
    deleteRecordsRow(services),
    writeTxnMarkersRow(services),
    offsetForLeaderEpochRow(services),
    describeProducersRow(services),
    describeLogDirsRow(services),
    alterReplicaLogDirsRow(services),
    describeClusterRow(services),
    listConfigResourcesRow(services),
    describeTopicPartitionsRow(services),
    ...clientQuotaRows(services),
    ...delegationTokenRows(services),
    ...forwardedRows(services),
    ...saslRows(),
    ...scramCredentialRows(services),
    ...telemetryRows(services),
  ];
}

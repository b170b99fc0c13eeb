/** Samples a cluster for a while and diagnoses it once, for `kts cluster doctor` and the library. */

import { quorumGaps } from '../../admin/cluster/quorum-watch.ts';
import { SnapshotBuilder } from '../../admin/cluster/snapshot.ts';
import type { ConnectorAdmin } from '../../admin/connectors/connector-admin.ts';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { pause } from '../../runtime/scheduling/deadline.ts';
import { Diagnoser } from './diagnoser.ts';
import { type Diagnosis, incompleteChecks } from './finding.ts';
import { worstSeverity } from './harm.ts';
import type { Services } from './services/lookups.ts';

/** Outlasts the commit interval of Kafka Streams, so that such an application does not seem to be stuck. */
export const DEFAULT_DURATION_MS = 35_000;
const MAX_PAUSE_MS = 2_000;
const MIN_SAMPLES = 10;
/** A request to a quorum without a leader has failed after this time. */
const QUORUM_WAIT_MS = 10_000;

/** The options of `diagnoseCluster`. */
export interface DiagnoseOptions {
  /**
   * How long to observe the cluster. A state such as a stuck consumer is reported if it lasts for all that time, so 0
   * checks only what one sample shows. By default, 35 seconds or until there is a critical finding, and up to twice as
   * long while a consumer that has just started has yet to commit.
   */
  readonly durationMs?: number | undefined;
  /** Ends the observation early. The result then covers the samples so far. */
  readonly signal?: AbortSignal | undefined;
  /** A Connect worker to ask. Without it, the states of connectors come from Connect's status topics. */
  readonly connectors?: ConnectorAdmin | undefined;
  /** The directories or `s3://` URLs in which this cluster's backups should keep arriving. */
  readonly backups?: readonly string[] | undefined;
}

export async function observeCluster(
  client: ClusterClient,
  options: DiagnoseOptions & Services = {},
): Promise<Diagnosis> {
  const { durationMs = DEFAULT_DURATION_MS, signal } = options;
  if (!(durationMs >= 0 && Number.isFinite(durationMs))) {
    throw new KtsError(`invalid durationMs ${durationMs}`, {
      hint: 'use 0 or more milliseconds',
      exitCode: EXIT.usage,
    });
  }
  const { backups = [] } = options;
  if (!Array.isArray(backups) || !backups.every((backup) => typeof backup === 'string' && backup !== '')) {
    throw new KtsError('invalid backup location', { hint: 'list directories or s3:// URLs', exitCode: EXIT.usage });
  }
  const builder = new SnapshotBuilder(client, [], client.settings.apiTimeoutMs);
  const diagnoser = new Diagnoser(client, {
    graceMs: durationMs || undefined,
    lookupWaitMs: client.settings.apiTimeoutMs,
    probesRemoteReads: true,
    services: options,
  });
  let firstMs: number | undefined;
  for (;;) {
    const snapshot = await builder.build({ topics: [], groups: [] });
    diagnoser.add(snapshot);
    firstMs ??= snapshot.atMs;
    const leftMs = firstMs + durationMs - snapshot.atMs;
    // Until the request for the quorum ends, a lost quorum would pass for dead brokers.
    const isQuorumOpen = quorumGaps(snapshot.quorum).some(
      ({ reason }) => reason === 'pending' || reason === 'unreachable',
    );
    const isLast = signal?.aborted || leftMs <= (isQuorumOpen ? -QUORUM_WAIT_MS : 0);
    if (isLast || (options.durationMs === undefined && !isQuorumOpen)) {
      const diagnosis = await diagnoser.diagnose(snapshot);
      const mayExtend = options.durationMs === undefined && !signal?.aborted && leftMs > -durationMs;
      const { findings } = diagnosis;
      const awaitsCommit = mayExtend && incompleteChecks(diagnosis).some(({ check }) => check === 'consumers');
      if ((isLast && !awaitsCommit) || worstSeverity(findings) === 'critical') return diagnosis;
    }
    await pause(client.runtime, Math.min(MAX_PAUSE_MS, durationMs / MIN_SAMPLES || MAX_PAUSE_MS));
  }
}

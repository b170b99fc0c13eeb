/** `cluster doctor` for a cluster that is given by its address. It diagnoses the cluster through the Kafka protocol. */

import type { Diagnosis } from '../../addons/diagnosis/finding.ts';
import { worstSeverity } from '../../addons/diagnosis/harm.ts';
import { DEFAULT_DURATION_MS, observeCluster } from '../../addons/diagnosis/observe.ts';
import { serviceReaders } from '../../addons/diagnosis/services/readers.ts';
import { ConnectorAdmin } from '../../admin/connectors/connector-admin.ts';
import { spanText } from '../../base/duration.ts';
import { EXIT } from '../../base/kts-error.ts';
import type { CommandContext } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { connectAdmin, withAdvertisedAddresses } from '../../cli/connection/connect.ts';
import { connectOptions } from '../../cli/connection/connect-cluster.ts';
import { printGaps } from '../../cli/errors/report-gaps.ts';
import { durationOption } from '../../cli/parser/duration-option.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import type { Sheet } from '../../cli/show/shown.ts';
import { connectionArguments } from './connection-arguments.ts';
import { causeText, diagnosisLines } from './diagnosis-text.ts';
import type { ClusterResult } from './node-commands.ts';

/** A request for the quorum waits this long if no controller is active. */
const TIMEOUT_MS = 8_000;
/** Ends before the diagnosis stops waiting, so that a worker that hangs is a finding. */
const WORKER_TIMEOUT_MS = 6_000;

function exitCodeOf({ findings, isComplete }: Diagnosis): number {
  if (findings.some(({ severity }) => severity !== 'notice')) return EXIT.failed;
  return isComplete ? EXIT.ok : EXIT.partial;
}

function sheetOf({ findings, silenced }: Diagnosis): Sheet {
  return {
    columns: ['severity', 'cause', 'summary'].map((key) => ({ key, head: key.toUpperCase() })),
    rows: [...findings, ...silenced].map((finding) => [
      'silence' in finding ? 'silenced' : finding.severity,
      finding.cause,
      causeText(finding)[0] ?? '',
    ]),
  };
}

export async function remoteDoctor(context: CommandContext, options: ParsedOptions): Promise<ClusterResult> {
  const other = ['dir', 'file', 'parallel', 'node-id'].find((name) => options.has(name));
  if (other !== undefined) {
    throw usageError(
      `--${other} cannot be combined with --duration or a connection option`,
      'check the hosts and the cluster in separate runs',
    );
  }
  const durationMs = options.has('duration') ? durationOption(options, 'duration') : undefined;
  const worker = await connectOptions(context);
  const connectors = worker && new ConnectorAdmin({ ...worker, timeoutMs: WORKER_TIMEOUT_MS }, context.runtime);
  const client = await connectAdmin(withAdvertisedAddresses(context), options, '', {
    apiTimeoutMs: TIMEOUT_MS,
    requestTimeoutMs: TIMEOUT_MS,
  });
  const stop = new AbortController();
  const removeListener = context.onStop(() => stop.abort());
  try {
    if (durationMs !== 0 && context.output.outIsTerminal) {
      context.output.err(
        `kts: observing the cluster for ${spanText(durationMs ?? DEFAULT_DURATION_MS)}; press Ctrl-C to stop earlier\n`,
      );
    }
    const diagnosis = await observeCluster(client, {
      durationMs,
      signal: stop.signal,
      connectors,
      backups: options.values('backup'),
      ...serviceReaders(client),
    });
    const isCritical = worstSeverity(diagnosis.findings) === 'critical';
    // The findings of an outage already say which parts of the cluster are missing.
    if (!isCritical) printGaps(context.output, diagnosis.gaps, { isDoctor: true });
    return {
      exitCode: exitCodeOf(diagnosis),
      lines: diagnosisLines(diagnosis, connectionArguments(options), {
        hasStoppedEarly: !options.has('duration') && isCritical,
        hasDetails: options.has('details'),
      }),
      shown: { data: diagnosis, sheets: [], csv: sheetOf(diagnosis) },
    };
  } finally {
    removeListener();
    client.close();
  }
}

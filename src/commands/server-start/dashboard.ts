/** Starts the dashboard beside a running node. A dashboard that cannot start is a notice, never a failure of the node. */
import { join } from 'node:path';
import { startDashboardThread } from '../../addons/dashboard/server/dashboard-thread.ts';
import { KtsError } from '../../base/kts-error.ts';
import { causeText } from '../../base/logger.ts';
import type { CommandContext } from '../../cli/command.ts';
import { defaultDataDirectory } from '../../cli/data-directory.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { UI_PORT } from '../../config/keys/kts-keys.ts';
import { serviceEnvironment } from '../../config/sources/java-options.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import { dashboardTarget } from '../../server/dashboard-target.ts';
import type { RunningNode } from '../../server/node.ts';
import { ignoringErrors } from './log-output.ts';

const DEFAULT_PORT = 8048;

function failureText({ message, hint }: KtsError): string {
  const remedy = message.includes('cannot listen') ? `see ${UI_PORT}` : hint;
  return `${message}; the node runs without the dashboard${remedy ? ` (${remedy})` : ''}`;
}

/** Returns a function that stops the dashboard. */
export function startNodeDashboard(
  { env, output, runtime }: CommandContext,
  node: RunningNode,
  config: BrokerConfig,
  schemaRegistryUrl: string | undefined,
  connectUrl?: string,
): () => Promise<void> {
  const notice = (text: string) => ignoringErrors(() => output.err(`kts: ${text}\n`));
  const port = config[UI_PORT] >= 0 ? config[UI_PORT] : DEFAULT_PORT;
  // The file must be outside log.dirs, and each node needs its own.
  const directory = join(defaultDataDirectory(env, nodeProcesses.homeDirectory), '..', 'dashboard');
  const dataFile = join(directory, `${node.clusterId}-${node.nodeId}.db`);
  let isStopping = false;
  try {
    const target = dashboardTarget({ config, listeners: node.listeners }, { env, files: runtime.files });
    const javaOptions = serviceEnvironment(env)['KAFKA_OPTS'];
    const thread = startDashboardThread(
      { ...target, javaOptions, schemaRegistryUrl, connectUrl, port, dataFile, isDataFileOptional: true },
      env,
      runtime.timers,
      notice,
    );
    const announce = (url: string) => {
      output.out(`dashboard: ${url}\n`);
      output.flush();
    };
    thread.url.then(
      (url) => ignoringErrors(() => announce(url)),
      (error: KtsError) => isStopping || notice(failureText(error)),
    );
    return () => {
      isStopping = true;
      return thread.stop();
    };
  } catch (error) {
    notice(failureText(error instanceof KtsError ? error : new KtsError(causeText(error))));
    return async () => {};
  }
}

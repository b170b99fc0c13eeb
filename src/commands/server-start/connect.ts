/**
 * Starts a Connect worker beside a node. An invalid configuration stops the start before the node runs. Any later
 * failure, such as a port that is in use, is a notice and never a failure of the node.
 */
import { startConnectThread } from '../../addons/connect/worker/connect-thread.ts';
import { KtsError } from '../../base/kts-error.ts';
import { causeText } from '../../base/logger.ts';
import type { CommandContext } from '../../cli/command.ts';
import { causeWithHint } from '../../cli/nodes/reporting-start.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { CONNECT_PORT } from '../../config/keys/kts-keys.ts';
import { connectProperties } from '../../config/sources/connect-environment.ts';
import { serviceEnvironment } from '../../config/sources/java-options.ts';
import type { ServiceThread } from '../../runtime/threads/service-thread.ts';
import { nodeConnectProperties } from '../../server/connect-target.ts';
import type { RunningNode } from '../../server/node.ts';
import { ignoringErrors } from './log-output.ts';

/** Throws if the `CONNECT_*` variables hold a setting that the worker cannot apply. */
export async function checkConnectVariables({ env, runtime }: CommandContext): Promise<void> {
  const given = connectProperties(env);
  if (given.size === 0) return;
  const { withWorkerDefaults, workerConfig } = await import('../../addons/connect/worker/config.ts');
  // The node's address is not known yet, and no connection is made.
  const properties = withWorkerDefaults(new Map([['bootstrap.servers', 'localhost:9092'], ...given]));
  const context = { env: serviceEnvironment(env), files: runtime.files };
  await workerConfig(properties, 'distributed', context).catch((error: unknown) => {
    if (!(error instanceof KtsError)) throw error;
    const { message, hint, exitCode } = error;
    throw new KtsError(`CONNECT_* variables: ${message}`, { exitCode, ...(hint ? { hint } : {}) });
  });
}

/** `url` resolves to undefined if the worker cannot start, or is stopped before it has started. */
export function startNodeConnect(
  { env, output, runtime }: CommandContext,
  { listeners }: RunningNode,
  config: BrokerConfig,
): { readonly url: Promise<string | undefined>; stop(): Promise<void> } {
  const notice = (text: string) => ignoringErrors(() => output.err(`kts: ${text}\n`));
  let thread: ServiceThread | undefined;
  let isStopping = false;
  const start = async (): Promise<string> => {
    const properties = nodeConnectProperties({ config, listeners }, connectProperties(env));
    if (config[CONNECT_PORT] >= 0) properties.set('rest.port', String(config[CONNECT_PORT]));
    thread = startConnectThread({ properties, env: serviceEnvironment(env) }, runtime.timers, notice);
    const url = await thread.url;
    ignoringErrors(() => {
      output.out(`connect: ${url}\n`);
      output.flush();
    });
    return url;
  };
  const url = start().catch((error: unknown): undefined => {
    const reason = error instanceof KtsError ? causeWithHint(error) : causeText(error);
    if (!isStopping) notice(`${reason}; the node runs without Kafka Connect`);
  });
  const stop = async () => {
    isStopping = true;
    await thread?.stop();
  };
  return { url, stop };
}

/** The health check of a container that runs a service other than a Kafka node. */
import { readZooConfig } from '../../addons/zookeeper/config/zoo-config.ts';
import { IMAGE_ZOO_CONFIG } from '../../addons/zookeeper/config/zoo-environment.ts';
import { addressText } from '../../base/address-text.ts';
import { EXIT } from '../../base/kts-error.ts';
import { CommandError } from '../../cli/command-error.ts';
import { connectAddress, isConnectContainer } from '../../cli/image/connect-container.ts';
import { consolePort, replacedConsole } from '../../cli/image/dashboard-container.ts';
import { isRegistryContainer, registryAddress } from '../../cli/image/registry-container.ts';
import type { Address } from '../../network/address.ts';
import { httpRequest } from '../../runtime/net/http-client.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { Deadline, pause } from '../../runtime/scheduling/deadline.ts';

const POLL_MS = 100;

export interface Service extends Address {
  readonly name: string;
  /** Set for a service that listens before it is ready. */
  readonly healthPath?: string;
}

/** Returns undefined in a container that runs a node. */
export function containerService(env: NodeJS.ProcessEnv, { files }: Runtime): Service | undefined {
  const replaced = replacedConsole(env, files);
  if (replaced !== undefined) {
    return { name: 'the dashboard', host: '127.0.0.1', port: Number(consolePort(replaced, env, files)) };
  }
  if (files.statSync(IMAGE_ZOO_CONFIG) !== null) {
    // A quorum is not required, because compose may start the next member only once this one is healthy.
    const { clientHost, clientPort } = readZooConfig({ path: IMAGE_ZOO_CONFIG, hostname: 'localhost' }, files);
    return { name: 'the controller', host: clientHost || '127.0.0.1', port: clientPort };
  }
  if (isRegistryContainer(env)) return { name: 'the schema registry', ...registryAddress(env) };
  if (!isConnectContainer(env)) return undefined;
  const { isPlaintext, ...address } = connectAddress(env);
  return { name: 'Kafka Connect', ...address, ...(isPlaintext && { healthPath: '/health' }) };
}

/** Returns why the service is not ready. The check has no credentials, so a service that demands them counts as ready. */
async function problemOf(service: Service, runtime: Runtime, timeoutMs: number): Promise<string | undefined> {
  const { host, port, healthPath } = service;
  const connection = await runtime.sockets.connect({ host, port, timeoutMs }).catch(() => undefined);
  if (connection === undefined) return `does not listen on port ${port}`;
  connection.destroy();
  if (healthPath === undefined) return undefined;
  const target = { url: `http://${addressText(service)}${healthPath}`, timeoutMs, proxyFor: () => undefined };
  return httpRequest(target, { method: 'GET', headers: {}, body: '' }).then(
    ({ status }) => (status < 500 ? undefined : `is not ready: ${target.url} has the status ${status}`),
    () => `does not respond at ${target.url}`,
  );
}

export async function untilServiceReady(service: Service, runtime: Runtime, timeoutMs: number): Promise<void> {
  const deadline = new Deadline(runtime, timeoutMs);
  for (;;) {
    const problem = await problemOf(service, runtime, timeoutMs);
    if (problem === undefined) return;
    await pause(runtime, POLL_MS);
    if (!deadline.passed) continue;
    throw new CommandError(`${service.name} ${problem}`, {
      stage: 'run',
      exitCode: EXIT.unreachable,
      hint: "see the container's log for the cause",
    });
  }
}

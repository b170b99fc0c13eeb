/** Starts the schema registry: an HTTP server that is an ordinary client of the cluster that stores its topic. */

import { addressText } from '../../base/address-text.ts';
import { isLoopbackHost } from '../../base/ip-address.ts';
import { KtsError } from '../../base/kts-error.ts';
import { printable } from '../../base/printable.ts';
import { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { LOGIN_LIMITS } from '../../http/basic-login.ts';
import { LoginThrottle } from '../../http/login-throttle.ts';
import { serveHttp } from '../../http/server.ts';
import type { ListenerHandle, Runtime } from '../../runtime/runtime.ts';
import type { RegistryConfig, RegistryListener } from './config.ts';
import { createApp } from './http/app.ts';
import type { RouteDeps } from './http/routes.ts';
import { Registration } from './registration.ts';
import { SchemaParser } from './schema-parser.ts';
import { hiddenLevelWarning } from './settings.ts';
import { SchemaLog } from './store/schema-log.ts';
import { RegistryState } from './store/state.ts';
import { prepareTopic } from './store/topic.ts';

/** After this long without metadata, the start reports what it is waiting for. */
const SLOW_START_MS = 2_000;
/** Each connection of a serializer's HTTP pool counts, so a registry needs far more than a dashboard. */
export const MAX_CONNECTIONS = 10_000;

export interface RegistryOptions {
  readonly config: RegistryConfig;
  readonly runtime: Runtime;
  /** Receives warnings, one line per call. */
  readonly log: (line: string) => void;
  /** Cancels the start. */
  readonly signal?: AbortSignal;
}

export interface RunningRegistry {
  /** The URLs of the listeners, separated by commas. */
  readonly url: string;
  close(): Promise<void>;
}

async function listen(
  listener: RegistryListener,
  deps: RouteDeps,
  throttle: LoginThrottle,
  { config, log }: RegistryOptions,
): Promise<ListenerHandle & { readonly url: string }> {
  const { host, port } = listener;
  const isProtected = config.auth !== undefined || listener.tls?.clientAuth === 'required';
  const reliesOnLoopback = isLoopbackHost(host) && config.auth === undefined && listener.tls === undefined;
  const app = createApp(deps, { ...config, reliesOnLoopback, throttle, warn: log });
  const tls = listener.tls && (await import('../../runtime/node/node-tls.ts')).httpsOptions(listener.tls);
  const server = await serveHttp({ host, port, tls, maxConnections: MAX_CONNECTIONS }, app).catch((error) => {
    const reason = error.code === 'EADDRINUSE' ? 'the port is in use' : error.message;
    throw new KtsError(`the schema registry cannot listen on ${addressText(listener)}: ${reason}`, {
      hint: 'choose another address, or port 0 for any free port',
      cause: error,
    });
  });
  const url = `${tls ? 'https' : 'http'}://${addressText({ host, port: server.port })}`;
  if (!isLoopbackHost(host) && !isProtected)
    log(`anyone who can reach ${url} can change schemas: it has no authentication`);
  return { ...server, url };
}

/** Resolves when the whole topic has been read and the listeners are open. */
export async function startRegistry(given: RegistryOptions): Promise<RunningRegistry> {
  const options = { ...given, log: (line: string) => given.log(printable(line)) };
  const { config, runtime, log: warn, signal } = options;
  const { topic, initTimeoutMs, defaultLevel, isModeMutable } = config;
  for (const warning of config.warnings) warn(warning);
  const timeouts = { bootstrapTimeoutMs: initTimeoutMs, apiTimeoutMs: initTimeoutMs };
  const cluster = new ClusterClient({
    runtime,
    settings: { clientId: 'schema-registry', ...timeouts, ...config.client },
  });
  const state = new RegistryState();
  const log = new SchemaLog({ cluster, topic, state, warn });
  const servers: Awaited<ReturnType<typeof listen>>[] = [];
  const close = async (): Promise<void> => {
    await Promise.all(servers.splice(0).map((server) => server.close()));
    log.close();
    cluster.close();
  };
  const notice = runtime.timers.after(SLOW_START_MS, () => {
    if (cluster.metadata.brokers.length > 0) return;
    warn(`waiting up to ${Math.round(initTimeoutMs / 1000)} s for a broker at ${config.client.bootstrapServers}`);
  });
  signal?.addEventListener('abort', close);
  try {
    await prepareTopic(cluster, config);
    await log.start(cluster.deadline(initTimeoutMs));
    const warning = hiddenLevelWarning(state, defaultLevel);
    if (warning !== undefined) warn(warning);
    const parser = new SchemaParser(state);
    const registration = new Registration({ state, parser, defaultLevel, runtime });
    const clusterId = cluster.metadata.clusterId ?? '';
    const deps = { state, log, parser, registration, defaultLevel, isModeMutable, clusterId, runtime, warn };
    const throttle = new LoginThrottle(runtime.clock, LOGIN_LIMITS);
    for (const listener of config.listeners) servers.push(await listen(listener, deps, throttle, options));
    return { url: servers.map(({ url }) => url).join(','), close };
  } catch (error) {
    await close();
    throw error;
  } finally {
    notice.cancel();
    signal?.removeEventListener('abort', close);
  }
}

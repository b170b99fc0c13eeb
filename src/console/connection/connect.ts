/** Creates a client from the arguments of a command: the brokers, the properties, the timeouts. */

import { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { ClientKind, ClientValues } from '../../client/config/client-config.ts';
import type { ClientSettings } from '../../client/settings.ts';
import type { CommandContext } from '../command.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { AdvertisedListenerCheck } from './advertised-listener-check.ts';
import { ConnectionWarnings } from './connection-warnings.ts';
import { bootstrapOf, clientProperties, withProviders } from './target.ts';

/**
 * How long the first connection may take while connections are refused, in default mode. People wait less patiently
 * than scripts.
 */
const OWN_PATIENCE_MS = 1_500;
const STRICT_PATIENCE_MS = 10_000;
/** An address that has not answered for this long is reported, while the client goes on waiting. */
const SLOW_MS = 500;
const MEMBER_CHECK_MS = 2_000;

/** Checked properties, and the connection settings that they give. */
export interface CheckedProperties {
  readonly values: ClientValues;
  readonly settings: Partial<ClientSettings>;
}

/**
 * Checks properties like Kafka's client of that kind. Returns undefined when there are none, without loading the
 * checks. In default mode, keys without effect are reported once.
 */
export async function checkProperties(
  context: CommandContext,
  kind: ClientKind,
  properties: ReadonlyMap<string, string>,
): Promise<CheckedProperties | undefined> {
  if (properties.size === 0) return undefined;
  const { clientReport, clientSettings, clientValues } = await import('../../client/config/client-config.ts');
  const { withLibrdkafkaKeys } = await import('../../config/keys/librdkafka-keys.ts');
  const values = clientValues(
    kind,
    withLibrdkafkaKeys(await withProviders(context, properties), context.runtime.files),
  );
  const settings = clientSettings(values, context.env['KAFKA_OPTS']);
  // A node's server.properties may stand for the client's, as add-controller wants it, and has few keys of clients.
  const isReported = context.mode === 'default' && !properties.has('process.roles');
  if (isReported) for (const line of clientReport(values)) context.output.err(`kts: ${line}\n`);
  return { values, settings };
}

export interface ConnectOptions {
  readonly bootstrap: string;
  readonly clientId: string;
  readonly checked?: CheckedProperties | undefined;
  readonly settings?: Partial<ClientSettings>;
  /** Reports no unreachable broker, because the caller expects that. */
  readonly isQuiet?: boolean;
}

export function connect(context: CommandContext, options: ConnectOptions): ClusterClient {
  const strict = context.mode === 'strict';
  const given = options.checked?.settings ?? {};
  const patience = strict ? Math.min(given.apiTimeoutMs ?? STRICT_PATIENCE_MS, STRICT_PATIENCE_MS) : OWN_PATIENCE_MS;
  const watch =
    context.giveUp === undefined ? undefined : new AdvertisedListenerCheck(context, options.bootstrap, context.giveUp);
  const news = options.isQuiet ? undefined : new ConnectionWarnings(context, () => cluster.isClosed);
  const cluster: ClusterClient = new ClusterClient({
    runtime: context.runtime,
    onAttempt: (attempt) => {
      news?.heard(attempt);
      watch?.heard(attempt);
    },
    slowMs: SLOW_MS,
    memberCheckMs: MEMBER_CHECK_MS,
    settings: {
      clientId: options.clientId,
      bootstrapTimeoutMs: patience,
      ...given,
      ...options.settings,
      bootstrapServers: options.bootstrap,
    },
  });
  if (watch !== undefined) watch.cluster = cluster;
  return cluster;
}

/** The client of an administrative command, from --bootstrap-server and --command-config. */
export async function connectAdmin(
  context: CommandContext,
  options: ParsedOptions,
  strictMissing: string,
  settings: Partial<ClientSettings> = {},
): Promise<ClusterClient> {
  const bootstrap = await bootstrapOf(context, options, strictMissing);
  const properties = await clientProperties(context, options.value('command-config'));
  const checked = await checkProperties(context, 'admin', properties);
  return connect(context, { bootstrap, clientId: 'adminclient-1', checked, settings });
}

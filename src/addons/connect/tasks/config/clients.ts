/** The settings of a connector's Kafka clients: the worker's, then its `producer.` keys and the like, then the overrides. */
import { VIA_KEY } from '../../../../base/via-key.ts';
import { ClusterClient } from '../../../../client/cluster/cluster-client.ts';
import {
  type ClientValues,
  clientSettings,
  clientValues,
  pluginReport,
} from '../../../../client/config/client-config.ts';
import { consumerSettings } from '../../../../client/config/consumer-config.ts';
import { producerSettings } from '../../../../client/config/producer-config.ts';
import type { ClientSettings } from '../../../../client/settings.ts';
import { ConfigError } from '../../../../config/config-error.ts';
import { getList, subConfig } from '../../plugin/config.ts';
import type { ConfigProblem, Properties } from '../../plugin/plugin.ts';
import { errorLine } from '../failures.ts';
import type { WorkerContext } from '../task.ts';

const KINDS = ['producer', 'consumer', 'admin'] as const;
type ClientKind = (typeof KINDS)[number];

const POLICY_KEY = 'connector.client.config.override.policy';
const SECURITY_KEY = /^(?:security|sasl|ssl|kts\.ssl)\./;
/** The worker decides these itself. */
const FIXED_KEY = /^(?:(?:key|value)\.(?:de)?serializer|transactional\.id|enable\.auto\.commit)$/;
const PRINCIPAL_KEYS = ['security.protocol', 'sasl.mechanism', 'sasl.jaas.config'];

function toValues(kind: ClientKind, properties: Properties): ClientValues {
  return clientValues(kind, new Map(Object.entries(properties).filter(([key]) => !FIXED_KEY.test(key))));
}

function connectionKeys(worker: Properties, withSecurity: boolean): Properties {
  const isIncluded = (key: string) =>
    key === 'bootstrap.servers' || key === VIA_KEY || (withSecurity && SECURITY_KEY.test(key));
  return Object.fromEntries(Object.entries(worker).filter(([key]) => isIncluded(key)));
}

/** Returns the properties of a client for the worker's own topics. */
export function workerClient(worker: Properties): ClientValues {
  return toValues('admin', connectionKeys(worker, true));
}

/** Returns the properties of a connector's client. Throws a ConfigError if one is invalid. */
export function connectorClient(worker: Properties, config: Properties, kind: ClientKind): ClientValues {
  const overrides = subConfig(config, `${kind}.override.`);
  // A connector's config comes from the REST API or from a topic, and a route would run ssh or kubectl as the worker's user.
  if (VIA_KEY in overrides)
    throw new ConfigError(`${VIA_KEY} cannot be overridden; set it in the worker's configuration`);
  const own = { ...subConfig(worker, `${kind}.`), ...overrides };
  // The worker's top-level credentials are never sent to other addresses.
  const isSameCluster = (own['bootstrap.servers'] ?? worker['bootstrap.servers']) === worker['bootstrap.servers'];
  return toValues(kind, { ...connectionKeys(worker, isSameCluster && own['security.protocol'] === undefined), ...own });
}

/** Returns the properties of a connector's consumer with further overrides, to which the worker's policy also applies. */
export function overriddenConsumer(worker: Properties, config: Properties, overrides: Properties): ClientValues {
  const entries = Object.entries(overrides).map(([property, value]) => {
    const isOwnCluster = property === 'bootstrap.servers' && value === worker[property];
    const problem = isOwnCluster ? undefined : policyProblem(worker, property);
    if (problem !== undefined) throw new ConfigError(problem);
    return [`consumer.override.${property}`, value];
  });
  return connectorClient(worker, { ...config, ...Object.fromEntries(entries) }, 'consumer');
}

export function sinkGroupOf(worker: Properties, config: Properties, connector: string): string {
  return connectorClient(worker, config, 'consumer').text('group.id') ?? `connect-${connector}`;
}

/** The client connects on first use. The caller closes it. */
export function openCluster(
  context: WorkerContext,
  values: ClientValues,
  clientId: string,
  defaults: Partial<ClientSettings> = {},
): ClusterClient {
  const { runtime, logger, env } = context;
  for (const line of pluginReport(values)) logger.warn(line);
  return new ClusterClient({
    runtime,
    logger,
    settings: { clientId, ...defaults, ...clientSettings(values, env.KAFKA_OPTS) },
  });
}

/** Returns why the worker's policy forbids overriding a client property. */
function policyProblem(worker: Properties, property: string): string | undefined {
  const className = worker[POLICY_KEY]?.trim() ?? 'All';
  const policy = className.replace(/^.*\.|ConnectorClientConfigOverridePolicy$/g, '');
  if (policy === 'All') return undefined;
  const allowed = new Map([
    ['None', []],
    ['Principal', PRINCIPAL_KEYS],
    ['Allowlist', getList(worker, 'connector.client.config.override.allowlist')],
  ]).get(policy);
  if (allowed === undefined)
    return `kts cannot load ${className}; set ${POLICY_KEY} to All, Allowlist, Principal or None`;
  if (allowed.includes(property)) return undefined;
  return `The '${policy}' policy does not allow '${property}' to be overridden in the connector configuration.`;
}

function checkClient(values: ClientValues): void {
  clientSettings(values);
  if (values.kind === 'producer') producerSettings(values);
  if (values.kind === 'consumer') consumerSettings(values);
}

function checkOverride(kind: ClientKind, property: string, value: string): void {
  if (property.endsWith('serializer') && !/ByteArray(?:Des|S)erializer$/.test(value.trim())) {
    throw new ConfigError(`${property} cannot be overridden; set key.converter or value.converter instead`);
  }
  const [unsupported] = pluginReport(toValues(kind, { [property]: value }));
  if (unsupported !== undefined) throw new ConfigError(`${unsupported}; remove the key`);
}

function problemOf(check: () => void): string | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    return errorLine(error);
  }
}

/** Returns the overrides that are invalid or that the worker's policy forbids. */
export function overrideProblems(worker: Properties, config: Properties): ConfigProblem[] {
  return KINDS.flatMap((kind) => {
    const prefix = `${kind}.override.`;
    const overrides = Object.entries(subConfig(config, prefix));
    const problems = overrides.flatMap(([property, value]) => {
      const message = policyProblem(worker, property) ?? problemOf(() => checkOverride(kind, property, value));
      return message === undefined ? [] : { key: prefix + property, message };
    });
    const [first] = overrides;
    if (first === undefined || problems.length > 0) return problems;
    const message = problemOf(() => checkClient(connectorClient(worker, config, kind)));
    const [property] = overrides.find(([name]) => message?.includes(name)) ?? first;
    return message === undefined ? [] : { key: prefix + property, message };
  });
}

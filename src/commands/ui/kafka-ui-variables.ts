/** Reads the variables of kafka-ui (Provectus and Kafbat). As in Spring, most underscores in a name are optional. */
import { withoutLineBreak } from '../../addons/dashboard/server/access-options.ts';
import { usageError } from '../../cli/command-error.ts';
import {
  type ImportedCluster,
  type ImportedSetup,
  ignoredNotice,
  parseBoolean,
  zookeeperServers,
} from './imported-setup.ts';
import { kafkaUiMaskRules } from './mask-rules.ts';

type Variables = readonly (readonly [name: string, value: string])[];

/** These variables may restrict access, so ignoring them is not safe. */
const UNSUPPORTED = /^(?:RBAC_|AUTH_OAUTH2_|SPRING_LDAP_|SPRING_CONFIG_|SPRING_APPLICATION_JSON|SERVER_SSL_)/;
const WITHOUT_EFFECT =
  /^(?:DYNAMIC_CONFIG_|FILTERING_|KAFKA_(?!CLUSTERS_|OPTS$|PORT|SERVICE_)|LOGGING_LEVEL_|JAVA_OPTS$)/;
const TLS_SETTINGS: Readonly<Record<string, string>> = {
  SSLTRUSTSTORELOCATION: 'ssl.truststore.location',
  SSLTRUSTSTOREPASSWORD: 'ssl.truststore.password',
  SSLKEYSTORELOCATION: 'ssl.keystore.location',
  SSLKEYSTOREPASSWORD: 'ssl.keystore.password',
};
/** As in kafka-ui, the registry shares the cluster's trust store and has its own key store. */
const REGISTRY_TLS_SETTINGS: Readonly<Record<string, string>> = {
  SSLTRUSTSTORELOCATION: 'schema.registry.ssl.truststore.location',
  SSLTRUSTSTOREPASSWORD: 'schema.registry.ssl.truststore.password',
  // Older releases have a separate trust store.
  SCHEMAREGISTRYSSLTRUSTSTORELOCATION: 'schema.registry.ssl.truststore.location',
  SCHEMAREGISTRYSSLTRUSTSTOREPASSWORD: 'schema.registry.ssl.truststore.password',
  SCHEMAREGISTRYSSLKEYSTORELOCATION: 'schema.registry.ssl.keystore.location',
  SCHEMAREGISTRYSSLKEYSTOREPASSWORD: 'schema.registry.ssl.keystore.password',
};
const KNOWN = [
  'NAME',
  'BOOTSTRAPSERVERS',
  'READONLY',
  'SCHEMAREGISTRY',
  'SCHEMAREGISTRYAUTHUSERNAME',
  'SCHEMAREGISTRYAUTHPASSWORD',
  ...['NAME', 'ADDRESS', 'USERNAME', 'PASSWORD'].map((name) => `KAFKACONNECT0${name}`),
  ...Object.keys(TLS_SETTINGS),
  ...Object.keys(REGISTRY_TLS_SETTINGS),
];

const compact = (name: string) => name.replaceAll('_', '');

/** Groups the variables `PREFIX_N_REST` by `PREFIX_N`, in the order of N. */
function indexed(variables: Variables, prefix: string): [string, Variables][] {
  const pattern = new RegExp(`^${prefix}_(\\d+)_(.+)$`);
  const found = variables.flatMap(([name, value]) => {
    const [, index, rest] = pattern.exec(name) ?? [];
    return rest === undefined ? [] : [{ index: Number(index), entry: [rest, value] as const }];
  });
  return [...Map.groupBy(found, ({ index }) => index)]
    .sort(([a], [b]) => a - b)
    .map(([index, items]) => [`${prefix}_${index}`, items.map(({ entry }) => entry)]);
}

function compacted(variables: Variables): Map<string, string> {
  return new Map(variables.flatMap(([name, value]) => (value.trim() === '' ? [] : [[compact(name), value.trim()]])));
}

function propertiesOf(
  settings: ReadonlyMap<string, string>,
  keys: Readonly<Record<string, string>>,
): Map<string, string> {
  const properties = new Map<string, string>();
  for (const [name, key] of Object.entries(keys)) {
    if (settings.has(name)) properties.set(key, settings.get(name) as string);
  }
  return properties;
}

function registryOf(settings: ReadonlyMap<string, string>): ImportedCluster['schemaRegistry'] {
  const url = settings.get('SCHEMAREGISTRY');
  const user = settings.get('SCHEMAREGISTRYAUTHUSERNAME');
  if (url === undefined) return undefined;
  const properties = propertiesOf(settings, /https:/i.test(url) ? REGISTRY_TLS_SETTINGS : {});
  if (user) properties.set('basic.auth.user.info', `${user}:${settings.get('SCHEMAREGISTRYAUTHPASSWORD') ?? ''}`);
  return { url, properties };
}

/** kafka-ui allows several Connect clusters for one cluster. The dashboard shows the first. */
function connectOf(prefix: string, settings: ReadonlyMap<string, string>): ImportedCluster['connect'] {
  const url = settings.get('KAFKACONNECT0ADDRESS');
  const user = settings.get('KAFKACONNECT0USERNAME');
  if (url === undefined) return undefined;
  if (!/^https?:\/\//i.test(url))
    throw usageError(`invalid ${prefix}_KAFKACONNECT_0_ADDRESS`, 'use an http:// or https:// URL');
  return { url, userInfo: user && `${user}:${settings.get('KAFKACONNECT0PASSWORD') ?? ''}` };
}

function clusterOf(prefix: string, variables: Variables): ImportedCluster {
  const settings = compacted(variables);
  const properties = propertiesOf(settings, TLS_SETTINGS);
  for (const [name, value] of variables) {
    const key = /^PROPERTIES_(.+)$/.exec(name)?.[1];
    if (key !== undefined) properties.set(key.toLowerCase().replaceAll('_', '.'), value.trim());
  }
  const masks = indexed(variables, 'MASKING').flatMap(([rule, ofRule]) =>
    kafkaUiMaskRules(`${prefix}_${rule}`, compacted(ofRule)),
  );
  const name = (settings.get('NAME') ?? prefix.replace('KAFKA_CLUSTERS_', 'cluster')).replaceAll('/', '-');
  const cluster = {
    name,
    properties,
    policy: { masks },
    schemaRegistry: registryOf(settings),
    connect: connectOf(prefix, settings),
  };
  const servers = settings.get('BOOTSTRAPSERVERS');
  const zookeeper = settings.get('ZOOKEEPER');
  if (servers !== undefined) return { ...cluster, servers };
  const remedy = `set ${prefix}_BOOTSTRAPSERVERS`;
  if (zookeeper === undefined) throw usageError(`cluster '${name}' has no address`, remedy);
  return { ...cluster, servers: zookeeperServers(`${prefix}_ZOOKEEPER`, zookeeper), zookeeper: { remedy } };
}

function accountOf(settings: ReadonlyMap<string, string>) {
  const type = settings.get('AUTH_TYPE')?.trim().toUpperCase() || 'DISABLED';
  if (type !== 'DISABLED' && type !== 'LOGIN_FORM') {
    throw usageError(`AUTH_TYPE=${type} is not supported`, 'use LOGIN_FORM, or run kts ui --oidc-config FILE');
  }
  const password = withoutLineBreak(settings.get('SPRING_SECURITY_USER_PASSWORD'))?.replace(/^\{noop\}/, '');
  if (/^\{\w+\}/.test(password ?? '')) {
    throw usageError('SPRING_SECURITY_USER_PASSWORD holds a password hash', 'give the password itself');
  }
  return password ? { name: settings.get('SPRING_SECURITY_USER_NAME')?.trim() || 'user', password } : undefined;
}

export function kafkaUiSetup(env: NodeJS.ProcessEnv, port: number): ImportedSetup {
  const variables = Object.entries(env).map(
    ([name, value = '']) => [name.toUpperCase().replace(/[.-]/g, '_'), value] as const,
  );
  const [unsupported] = variables.find(([name]) => UNSUPPORTED.test(name)) ?? [];
  if (unsupported !== undefined) {
    const hint = 'remove it, and use KAFKA_CLUSTERS_* variables or the options of kts ui';
    throw usageError(`${unsupported} may restrict access, and kts cannot apply it`, hint);
  }
  const groups = indexed(variables, 'KAFKA_CLUSTERS');
  if (groups.length === 0) throw usageError('no cluster is configured', 'set KAFKA_CLUSTERS_0_BOOTSTRAPSERVERS');
  const readOnly = groups.filter(([prefix, own]) => parseBoolean(`${prefix}_READONLY`, compacted(own).get('READONLY')));
  const isUsed = (name: string) =>
    KNOWN.includes(compact(name)) || /^(?:PROPERTIES|MASKING_\d+)_|^ZOOKEEPER$/.test(name);
  const notices = ignoredNotice('variables', [
    ...groups.flatMap(([prefix, own]) => own.flatMap(([name]) => (isUsed(name) ? [] : [`${prefix}_${name}`]))),
    ...variables.map(([name]) => name).filter((name) => WITHOUT_EFFECT.test(name)),
  ]);
  if (readOnly.length > 0 && readOnly.length < groups.length) {
    notices.push(`${readOnly[0]?.[0]}_READONLY makes every cluster read-only; run a second dashboard for the others`);
  }
  const settings = new Map(variables);
  const path = (settings.get('SERVER_SERVLET_CONTEXT_PATH') ?? settings.get('SPRING_WEBFLUX_BASE_PATH') ?? '').trim();
  const prefix = path.replace(/^\/+|\/+$/g, '');
  const options = {
    isReadOnly: readOnly.length > 0,
    configuredAccount: accountOf(settings),
    publicUrl: prefix === '' ? undefined : `http://localhost:${port}/${prefix}`,
  };
  return { clusters: groups.map(([name, own]) => clusterOf(name, own)), options, notices };
}

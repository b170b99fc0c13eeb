/** Generates docs/reference/configuration.md from the key tables. Run with `-u` to update the page. */
import { globSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { type ConfigKey, key, REQUIRED } from '../../src/config/config-key.ts';
import { BROKER_KEYS, DYNAMIC_BROKER_KEYS } from '../../src/config/keys/broker-keys.ts';
import { documentationOf } from '../../src/config/keys/documented-keys.ts';
import { CLIENT_METRICS_KEYS, GROUP_KEYS, GROUP_SYNONYMS } from '../../src/config/keys/group-keys.ts';
import { STATIC_ONLY_KEYS, TOKEN_KEYS } from '../../src/config/keys/ineffective-keys.ts';
import { KTS_BROKER_KEYS } from '../../src/config/keys/kts-keys.ts';
import { TOPIC_KEYS, TOPIC_SYNONYMS } from '../../src/config/keys/topic-keys.ts';
import { isAccessPlugin } from '../../src/config/rules/access-restrictions.ts';

const ROOT = new URL('../../', import.meta.url);

const INTRODUCTION = `# Configuration

kts reads Apache Kafka's keys, with the same types, defaults and error messages.

[Sources](#sources) · [Settings without effect](#settings-without-effect) · [Broker keys](#broker-keys) ·
[kts keys](#kts-keys) · [Topic keys](#topic-keys) · [Group keys](#group-keys) ·
[Client metrics keys](#client-metrics-keys) · [Environment variables](#environment-variables) · [JVM options](#jvm-options)

Client options are in the [client API](client-api.md). This page is generated from \`src/config/keys\` by
\`npx vitest run test/config/reference.test.ts -u\`.

## Sources

A later source overrides an earlier one:

1. The default in the tables below.
2. The properties file. A node without a file uses single-node defaults and the \`KAFKA_*\` variables instead; see
   [Containers](../guides/deploy/containers.md).
3. \`--override KEY=VALUE\`.
4. A dynamic config for all brokers: \`kts configs --alter --entity-type brokers --entity-default\`.
5. A dynamic config for one broker, topic or group.

\`kts server-start --show-config\` prints the result of the second and third source, with secrets and the values of unknown keys
hidden. \`listener.name.NAME.KEY\` sets a TLS, SASL or connection key for one listener, and \`listener.name.NAME.MECHANISM.KEY\` for
one SASL mechanism. With \`config.providers\`, a value can come from Kafka's environment, file and directory providers.

## Settings without effect

A setting that restricts access either takes effect or stops the node from starting. Any other setting without effect is
logged as a warning at startup, as is an unknown key.

Keys without effect are listed by name below each table. kts validates them, and warns if they differ from Kafka's defaults.

| Note in a table | Meaning |
|---|---|
| Built-in only | The key names a Java plugin that restricts access. kts implements Kafka's own classes; any other value stops the start. |
| OAuth between nodes | The key applies if the node authenticates to other nodes with OAUTHBEARER. |

A setting restricts access if Apache Kafka would enforce it on the same node. \`ssl.client.auth\` on a node without a TLS listener
restricts nothing in Kafka either, so it produces only a warning.

SASL keys and the other access keys that a listener reads only at startup cannot be altered dynamically; the request fails. If
the metadata already holds such a config, for example after a migration, the broker does not start until its file has the same
value or \`kts.ignore.dynamic.access.configs=true\` is set.`;

const VARIABLES: readonly (readonly [names: string, description: string])[] = [
  [
    'KTS_BOOTSTRAP_SERVER',
    'The brokers for commands that are given no `--bootstrap-server`, and for `connect()` without `bootstrapServers`.',
  ],
  [
    'KTS_PLUGIN_DIR',
    'The directory of [plugins](../guides/develop/plugins.md), as an absolute path. Defaults to `kts/plugins` below `XDG_DATA_HOME`.',
  ],
  ['KTS_USE_ENV_PROXY', 'With `1`, all HTTP clients follow the [proxy variables](common-rules.md#proxies).'],
  ['KTS_VIA', 'The [route](../guides/remote-clusters.md) to the cluster, like `--via`.'],
  ['KTS_PROFILE', 'The connection profile to use, like `--profile`.'],
  ['KTS_SCHEMA_REGISTRY', 'The schema registry for commands that are given no `--schema-registry`.'],
  ['KTS_CONNECT_URL', 'The Kafka Connect worker for commands that are given no `--connect-url`.'],
  ['KTS_TOPIC', 'The topic for commands that are given none.'],
  ['KTS_UI_TOKEN', 'The token that the dashboard requires, instead of a generated one.'],
  ['KTS_UI_ADMIN_PASSWORD', 'Turns on accounts in the dashboard, and sets the first password of `admin`.'],
  ['KTS_UI_OIDC_CLIENT_SECRET', 'The client secret for `kts ui --oidc-config`.'],
  ['KTS_UI_ALLOWED_HOSTS', 'Further host names under which the dashboard may be reached.'],
  ['KTS_UI_TRUSTED_PROXIES', 'The IP addresses and CIDR ranges whose `X-Forwarded-For` header the dashboard trusts.'],
  ['KTS_STRICT', "Selects strict mode, which reproduces the output of Kafka's tools. The `kafka-*.sh` scripts set it."],
  ['KTS_CLUSTER_FILE', 'The inventory that lists the hosts and nodes for `kts cluster`.'],
  [
    'KTS_CONTAINER',
    "Set by the image. Enables the paths and defaults of other Kafka images, and finds the container's node.",
  ],
  [
    'KTS_ALLOW_OPEN_ZOOKEEPER',
    'With `true`, a secured broker in the image joins the [controllers that replace ZooKeeper](../guides/deploy/containers.md#zookeeper-era-files).',
  ],
  ['KTS_COMPLETION_WORDS', 'The arguments to complete, one per line. The completion script for PowerShell sets it.'],
  ['KTS_COMMAND', 'The command name that `server-start` shows in its suggestions. `npm start` sets it.'],
  ['KTS_STACK', 'Prints the stack trace of an error, and Node.js warnings.'],
  ['KTS_SOURCE', 'In a checkout, runs the TypeScript sources instead of the build.'],
  [
    'KAFKA_*',
    'Broker keys for a node without a properties file; see [Containers](../guides/deploy/containers.md#variables).',
  ],
  ['KAFKA_OPTS', 'Java system properties; see [JVM options](#jvm-options).'],
  ['CLUSTER_ID', 'The cluster id with which a node that is configured by variables formats a new data directory.'],
  ['LOG_DIR', 'The directory of `server.log`. A background node defaults to `$XDG_STATE_HOME/kts/logs`.'],
  ['XDG_CONFIG_HOME', 'The parent of the `kts` directory with profiles and the inventory. Defaults to `~/.config`.'],
  ['XDG_DATA_HOME', 'The parent of the `kts` directory with the data of local nodes. Defaults to `~/.local/share`.'],
  [
    'XDG_STATE_HOME',
    'The parent of the `kts` directory with the logs of background nodes. Defaults to `~/.local/state`.',
  ],
  ['XDG_CACHE_HOME', 'The parent directory of the compile cache, unless `NODE_COMPILE_CACHE` is set.'],
  ['NO_COLOR', 'Disables colours. `CI` and `TERM=dumb` disable both colours and progress indicators.'],
  [
    'ZOOCFG ZOOCFGDIR ZOO_LOG_DIR',
    'The file and directories of `zkServer.sh`; see [ZooKeeper-era setups](../guides/deploy/zookeeper.md).',
  ],
];

const JVM_OPTIONS = `## JVM options

kts has no JVM, but a node reads system properties from the variables that Kafka's scripts pass to it: \`JAVA_TOOL_OPTIONS\`,
\`JDK_JAVA_OPTIONS\`, \`KAFKA_HEAP_OPTS\`, \`KAFKA_JVM_PERFORMANCE_OPTS\`, \`KAFKA_JMX_OPTS\`, \`KAFKA_LOG4J_OPTS\`, \`KAFKA_OPTS\`, \`EXTRA_ARGS\`
and \`_JAVA_OPTIONS\`, in increasing order of precedence. Commands read only \`KAFKA_OPTS\`.

| Option | Effect |
|---|---|
| \`-Djava.security.auth.login.config\` | The JAAS file. It can refer to any other system property as \`\${name}\`. |
| \`-Djava.security.krb5.*\`, \`-Dsun.security.krb5.principal\` | The [Kerberos configuration](../guides/deploy/kerberos.md#system-properties-and-variables). |
| \`-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls\` | The JWKS URLs that a listener may use. |
| \`-Dhttp.proxyHost\`, \`-Dhttps.proxyHost\`, \`….proxyPort\`, \`-Dhttp.nonProxyHosts\` | The proxy for the identity provider. |
| \`-Djavax.net.ssl.trustStore\`, \`….trustStorePassword\`, \`….trustStoreType\` | The trust store, where no \`ssl.truststore.*\` key names one. |
| \`-Djava.security.manager\` | Stops the start. |
| \`-Djava.security.properties\`, \`-Djdk.tls.server.protocols\`, \`-Djdk.tls.server.cipherSuites\` | Stops the start of a node with a TLS listener. The last two are only reported if \`ssl.enabled.protocols\` or \`ssl.cipher.suites\` replaces them. |
| \`-Dcom.sun.net.ssl.checkRevocation=true\` | Stops the start of a node that checks client certificates, because kts does not check revocation. |
| \`-Dzookeeper.sessionRequireClientSASLAuth\`, \`-Dzookeeper.enforce.auth.enabled\`, \`-Dzookeeper.sslQuorum\` | If true, stops the start of a controller that replaces ZooKeeper. Also read from \`SERVER_JVMFLAGS\` and \`JVMFLAGS\`. |
| Any other option, and \`JMX_PORT\` | Ignored with a warning that names the kts equivalent, such as \`kts.metrics.port\`. In \`JAVA_TOOL_OPTIONS\`, \`JDK_JAVA_OPTIONS\` and \`_JAVA_OPTIONS\`, only Java agents are reported. |`;

const AUTHORIZER_KEYS = [
  key('super.users', 'STRING', null, 'HIGH', { effect: true }),
  key('allow.everyone.if.no.acl.found', 'BOOLEAN', 'false', 'HIGH', { effect: true }),
];

const code = (text: string): string => `\`${text}\``;

function noteOf({ name }: ConfigKey): string {
  if (isAccessPlugin(name) || name === 'sasl.server.callback.handler.class') return ' **Built-in only.**';
  return TOKEN_KEYS.test(name) ? ' **OAuth between nodes.**' : '';
}

const hasEffect = (row: ConfigKey): boolean => row.effect || noteOf(row) !== '';

function defaultOf(row: ConfigKey): string {
  if (row.default === REQUIRED) return 'required';
  return row.default === null ? 'none' : row.default === '' ? 'empty' : code(row.default);
}

function updateOf({ name, update }: ConfigKey): string {
  if (DYNAMIC_BROKER_KEYS.has(name)) return 'dynamic only';
  return STATIC_ONLY_KEYS.has(name) || name.startsWith('sasl.') ? 'read-only' : update;
}

const brokerKeysOf = ({ name }: ConfigKey): string[] => (TOPIC_SYNONYMS.get(name) ?? []).map((one) => one.name);

type Column = readonly [heading: string, cell: (row: ConfigKey) => string];

function table(rows: Iterable<ConfigKey>, extra: readonly Column[] = []): string {
  const columns: readonly Column[] = [
    ['Key', ({ name }) => code(name)],
    ['Type', ({ type }) => type.toLowerCase()],
    ['Default', defaultOf],
    ...extra,
    [
      'Description',
      (row) =>
        (documentationOf(row.name, brokerKeysOf(row))?.replaceAll('*', '\\*') ?? 'Internal to Kafka.') + noteOf(row),
    ],
  ];
  const sorted = [...rows].sort((a, b) => (a.name < b.name ? -1 : 1));
  const lines = [
    columns.map(([heading]) => heading),
    columns.map(() => '---'),
    ...sorted.filter(hasEffect).map((row) => columns.map(([, cell]) => cell(row))),
  ];
  const idle = sorted.filter((row) => !hasEffect(row)).map(({ name }) => code(name));
  const text = lines.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
  return idle.length === 0 ? text : `${text}\n\nWithout effect: ${idle.join(', ')}.`;
}

it('docs/reference/configuration.md matches the key tables', async () => {
  const variables = VARIABLES.map(
    ([names, description]) => `| ${names.split(' ').map(code).join(', ')} | ${description} |`,
  );
  const sections = [
    INTRODUCTION,
    '## Broker keys',
    'The Update column shows whether `kts configs --alter` can change a key for one broker (per-broker), also for all brokers\n(cluster-wide), or only a restart can (read-only).',
    table([...BROKER_KEYS.values(), ...DYNAMIC_BROKER_KEYS.values(), ...AUTHORIZER_KEYS], [['Update', updateOf]]),
    '## kts keys',
    'Only kts has these broker keys. Apache Kafka ignores them, so one file works for both. A change needs a restart.',
    table(KTS_BROKER_KEYS.values()),
    '## Topic keys',
    'Set a topic key with `kts topics --create --config` or `kts configs --alter`. Without an override, the first broker key that is set\nprovides the value.',
    table(TOPIC_KEYS.values(), [['Broker key', (row) => brokerKeysOf(row).map(code).join(', ')]]),
    '## Group keys',
    'Set a group key with `kts configs --alter --entity-type groups`. Without an override, the broker key provides the value.',
    table(GROUP_KEYS.values(), [
      ['Broker key', ({ name }) => [GROUP_SYNONYMS.get(name) ?? []].flat().map(code).join()],
    ]),
    '## Client metrics keys',
    'These keys define a subscription of `kts client-metrics`. They take effect on brokers with `kts.client.metrics=true`.',
    table(CLIENT_METRICS_KEYS.values()),
    '## Environment variables',
    ['| Variable | Description |', '|---|---|', ...variables].join('\n'),
    JVM_OPTIONS,
  ];
  await expect(`${sections.join('\n\n')}\n`).toMatchFileSnapshot('../../docs/reference/configuration.md');
});

it('describes every kts key', () => {
  expect([...KTS_BROKER_KEYS.keys()].filter((name) => documentationOf(name) === null)).toEqual([]);
});

it('lists every KTS_ variable that the program reads', () => {
  const sources = globSync(['src/**/*.ts', 'bin/*.js'], { cwd: ROOT }).map((path) =>
    readFileSync(new URL(path, ROOT), 'utf8'),
  );
  const read = new Set(Array.from(sources.join('\n').matchAll(/env(?:\['|\.)(KTS_[A-Z_]+)/g), ([, name]) => name));
  expect([...read].filter((name) => !VARIABLES.some(([names]) => names === name))).toEqual([]);
});

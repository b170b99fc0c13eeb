import { describe, expect, it } from 'vitest';
import { BrokerConfig } from '../../../src/config/broker-config.ts';
import { overDefaults } from '../../../src/config/sources/container-defaults.ts';
import {
  clusterIdOf,
  dialectOf,
  containerConfig as parseEnvironment,
} from '../../../src/config/sources/container-environment.ts';
import { embeddedProperties } from '../../../src/server/embedded-default.ts';

const DEFAULTS = embeddedProperties('/data', { port: 9092, controllerPort: 9093, ipv6: true });

/** Parses the environment of a container that has only the given files. */
function containerConfig(env: Record<string, string>, contents: Record<string, string> = {}, port?: number) {
  const files = {
    statSync: (path: string) => (path in contents ? { size: 0, modifiedMs: 0, isDirectory: false } : null),
    readFileSync: (path: string) => {
      if (path in contents) return Buffer.from(contents[path] as string);
      throw Object.assign(new Error('missing'), { code: 'ENOENT' });
    },
  };
  return parseEnvironment(env, { files, port });
}

function node(env: Record<string, string>, contents: Record<string, string> = {}, port?: number) {
  const container = containerConfig(env, contents, port);
  if (container === undefined) return expect.unreachable();
  return { container, config: BrokerConfig.from(overDefaults(container, DEFAULTS)) };
}

describe('container environments', () => {
  it.each([
    ['apache', { KAFKA_NUM_PARTITIONS: '3' }],
    ['confluent', { CLUSTER_ID: 'x', KAFKA_PROCESS_ROLES: 'broker', KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://h:1' }],
    ['bitnami', { KAFKA_CFG_NUM_PARTITIONS: '3' }],
    ['bitnami', { ALLOW_PLAINTEXT_LISTENER: 'yes' }],
    ['wurstmeister', { KAFKA_ZOOKEEPER_CONNECT: 'zk:2181' }],
    ['wurstmeister', { KAFKA_CREATE_TOPICS: 'a:1:1' }],
  ])('are detected as %s from %j', (dialect, env) => {
    expect(dialectOf(env)).toBe(dialect);
  });

  it('configure no node if only shell variables are set', () => {
    expect(containerConfig({ PATH: '/bin', KAFKA_HOME: '/opt/kafka', KAFKA_HEAP_OPTS: '-Xmx1G' })).toBeUndefined();
  });

  it('can list topics with another separator', () => {
    const names = (separator: string, text: string) =>
      containerConfig({ KAFKA_CREATE_TOPICS: text, KAFKA_CREATE_TOPICS_SEPARATOR: separator })?.topics.map(
        ({ name }) => name,
      );
    expect(names("$'\\n'", 'a:1:1\n b:2:1:delete \n')).toEqual(['a', 'b']);
    expect(names(';', 'a;b:2')).toEqual(['a', 'b']);
  });

  it('can set only the host and port, as early wurstmeister files do', () => {
    const env = {
      KAFKA_ZOOKEEPER_CONNECT: 'zk:2181',
      KAFKA_ADVERTISED_HOST_NAME: '192.168.99.100',
      KAFKA_PORT: '9192',
    };
    const { config } = node({ ...env, KTS_CONTAINER: '1', KAFKA_BROKER_ID_COMMAND: 'hostname' });
    expect(config.brokerListeners).toMatchObject([{ listener: 'PLAINTEXT', host: '', port: 9192 }]);
    expect(config.advertisedListeners).toMatchObject([{ host: '192.168.99.100', port: 9192 }]);
  });

  it('can set only the advertised listeners, as Confluent files do', () => {
    const { config } = node({
      KAFKA_ZOOKEEPER_CONNECT: 'zk:2181',
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,INSIDE:PLAINTEXT',
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:9092, INSIDE://broker:29092',
      KAFKA_INTER_BROKER_LISTENER_NAME: 'INSIDE',
      KTS_CONTAINER: '1',
    });
    expect(config.brokerListeners).toMatchObject([
      { listener: 'PLAINTEXT', host: '', port: 9092 },
      { listener: 'INSIDE', host: '', port: 29_092 },
    ]);
    expect(config.interBrokerListenerName).toBe('INSIDE');
  });

  it('listen on all interfaces in the kts image if no listeners are set', () => {
    const { config } = node({ KTS_CONTAINER: '1' });
    expect(config.brokerListeners).toMatchObject([{ host: '', port: 9092 }]);
    expect(config.advertisedListeners).toMatchObject([{ host: 'localhost', port: 9092 }]);
    expect(config.controllerListeners).toMatchObject([{ host: '127.0.0.1', port: 9093 }]);
    // An environment that sets the roles has to configure the whole node.
    const whole = containerConfig({ KTS_CONTAINER: '1', KAFKA_PROCESS_ROLES: 'broker' });
    expect(whole?.properties.has('listeners')).toBe(false);
  });

  it('configure the whole node if they set the roles', () => {
    const roles = {
      NODE_ID: '7',
      PROCESS_ROLES: 'controller',
      LISTENERS: 'CONTROLLER://:9093',
      CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      CONTROLLER_QUORUM_VOTERS: '7@localhost:9093',
    };
    for (const prefix of ['KAFKA_CFG_', 'KAFKA_']) {
      const env = Object.fromEntries(Object.entries(roles).map(([name, value]) => [prefix + name, value]));
      const { config } = node(env);
      expect([config.nodeId, config.isBroker, config.logDirs]).toEqual([7, false, ['/data']]);
    }
  });

  it('keep an explicit controller listener', () => {
    const { config } = node({ KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://127.0.0.1:9093' });
    expect(config.listeners).toHaveLength(2);
  });

  it('determine the cluster id', () => {
    const whole = { KAFKA_PROCESS_ROLES: 'broker' };
    const of = (env: Record<string, string>) => {
      const container = containerConfig(env);
      return container === undefined ? undefined : clusterIdOf(container);
    };
    expect(of(whole)).toBe('5L6g3nShT-eMCtK--X86sw');
    expect(of({ ...whole, CLUSTER_ID: 'mine' })).toBe('mine');
    expect(of({ KAFKA_CFG_NODE_ID: '1', KAFKA_KRAFT_CLUSTER_ID: 'theirs' })).toBe('theirs');
    expect(of({ KAFKA_NUM_PARTITIONS: '1' })).toBeUndefined();
  });
});

const propertiesOf = (...given: Parameters<typeof node>) => Object.fromEntries(node(...given).container.properties);

describe('mixed dialects', () => {
  const APACHE = {
    KAFKA_NODE_ID: '1',
    KAFKA_PROCESS_ROLES: 'broker,controller',
    KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:9093',
    KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_LISTENERS: 'PLAINTEXT://:9092,SASL_PLAINTEXT://:9094,CONTROLLER://:9093',
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN,SCRAM-SHA-256',
    KAFKA_LOG_DIRS: '/mine',
    KAFKA_LOG_RETENTION_HOURS: '-1',
  };

  it.each<Record<string, string>>([
    { ALLOW_PLAINTEXT_LISTENER: 'yes' },
    { KAFKA_KRAFT_CLUSTER_ID: '5L6g3nShT-eMCtK--X86sw' },
    { KAFKA_CFG_LOG_RETENTION_HOURS: '-1' },
    { KAFKA_ENABLE_KRAFT: 'yes' },
    { KAFKA_PORT: 'tcp://10.0.0.1:9092', KAFKA_PORT_9092_TCP_ADDR: '10.0.0.1', KAFKA_UI_SERVICE_HOST: '10.0.0.2' },
  ])('keeps every setting and adds no account when %j is left over', (extra) => {
    const { container } = node({ ...APACHE, ...extra });
    expect(container.properties).toEqual(node(APACHE).container.properties);
    expect(clusterIdOf(container)).toBe('5L6g3nShT-eMCtK--X86sw');
    expect(container.scramUsers).toEqual([]);
  });

  it.each(['LISTENERS', 'LISTENER_SECURITY_PROTOCOL_MAP'] as const)(
    "adds no default account when Bitnami's copy of %s is left over",
    (name) => {
      const { container } = node({ ...APACHE, [`KAFKA_CFG_${name}`]: APACHE[`KAFKA_${name}`] });
      expect(container.properties).toEqual(node(APACHE).container.properties);
      expect(container.scramUsers).toEqual([]);
    },
  );

  it('keeps the users of a JAAS file when a user variable is left over', () => {
    const env = { ...APACHE, KAFKA_OPTS: '-Djava.security.auth.login.config=/jaas.conf' };
    const { container } = node({ ...env, KAFKA_INTER_BROKER_USER: 'admin' });
    expect(container.properties).toEqual(node(env).container.properties);
    expect(container.notes).toEqual([expect.stringContaining('PLAIN users come from the JAAS file')]);
  });

  it('reports KAFKA_CLUSTER_ID where it has no effect', () => {
    expect(node({ ...APACHE, KAFKA_CLUSTER_ID: 'x' }).container.notes).toEqual([expect.stringContaining('CLUSTER_ID')]);
  });

  it.each([
    ['EXTERNAL_SSL_CLIENT_AUTH', 'external.ssl.client.auth'],
    ['EXTERNAL_SSL_SSL_CLIENT_AUTH', 'external_ssl.ssl.client.auth'],
    ['EXTERNAL_PLAIN_SASL_JAAS_CONFIG', 'external.plain.sasl.jaas.config'],
    ['EXTERNAL_PLAIN_PLAIN_SASL_JAAS_CONFIG', 'external_plain.plain.sasl.jaas.config'],
  ])('assigns %s to the right listener if one name is a prefix of another', (name, key) => {
    const env = {
      KAFKA_LISTENERS: 'EXTERNAL://:1,EXTERNAL_SSL://:2,EXTERNAL_PLAIN://:3',
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'EXTERNAL:SASL_SSL,EXTERNAL_SSL:SSL,EXTERNAL_PLAIN:SASL_SSL',
      [`KAFKA_LISTENER_NAME_${name}`]: 'required',
    };
    expect(propertiesOf(env)).toHaveProperty([`listener.name.${key}`]);
  });

  it('prefers KAFKA_CFG_ and reports the conflict', () => {
    const { config, container } = node({ KAFKA_NUM_PARTITIONS: '2', KAFKA_CFG_NUM_PARTITIONS: '3' });
    expect(config.numPartitions).toBe(3);
    expect(container.notes).toEqual([expect.stringContaining('num.partitions is set twice')]);
  });

  it.each([
    'KAFKA_LISTENER_NAME_SASL__PLAINTEXT_SCRAM___SHA___256_SASL_JAAS_CONFIG',
    'KAFKA_LISTENER_NAME_SASL_PLAINTEXT_SCRAM-SHA-256_SASL_JAAS_CONFIG',
    'KAFKA_CFG_LISTENER_NAME_SASL_PLAINTEXT_SCRAM_SHA_256_SASL_JAAS_CONFIG',
  ])('finds the listener and the mechanism in %s', (name) => {
    expect(propertiesOf({ ...APACHE, [name]: 'x' })).toMatchObject({
      'listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config': 'x',
    });
  });
});

describe('KAFKA_PORT', () => {
  it("leaves the node on loopback when it is an application's variable", () => {
    const { config, container } = node({ KAFKA_HOST: 'localhost', KAFKA_PORT: '1234' });
    expect(config.brokerListeners[0]).toMatchObject({ host: '127.0.0.1', port: 9092 });
    expect(container.notes).toEqual([expect.stringMatching(/^ignoring KAFKA_PORT/)]);
  });

  it.each<Record<string, string>>([{}, { KAFKA_PORT: '1234' }, { KAFKA_PORT: 'tcp://10.0.0.1:1234' }])(
    'yields to --port in the image: %j',
    (env) => {
      expect(node({ ...env, KTS_CONTAINER: '1' }, {}, 9192).config.brokerListeners).toMatchObject([{ port: 9192 }]);
    },
  );
});

describe('backslashes in a value', () => {
  it.each([
    ['a continued line', {}, 'M required \\\n  a="b";', 'M required a="b";'],
    ['a continuation that YAML has folded', {}, 'M required \\ a="b";', 'M required  a="b";'],
    ['an escape in the image', { KTS_CONTAINER: '1' }, 'M required a=\\"b\\\\\\"', 'M required a="b\\"'],
    ['a literal backslash outside the image', {}, 'C:\\temp', 'C:\\temp'],
  ])('handles %s', (_, env, text, expected) => {
    expect(propertiesOf({ ...env, KAFKA_SASL_JAAS_CONFIG: text })['sasl.jaas.config']).toBe(expected);
  });
});

describe('the files in /etc/kafka/secrets', () => {
  const ENV = {
    KAFKA_ADVERTISED_LISTENERS: 'SSL://localhost:9092',
    KAFKA_SSL_KEYSTORE_FILENAME: 'node.jks',
    KAFKA_SSL_KEYSTORE_CREDENTIALS: 'password',
  };

  it('provide the key store and its password', () => {
    expect(propertiesOf(ENV, { '/etc/kafka/secrets/password': 'two words\n' })).toEqual({
      'advertised.listeners': 'SSL://localhost:9092',
      listeners: 'SSL://:9092',
      'ssl.keystore.location': '/etc/kafka/secrets/node.jks',
      'ssl.keystore.password': 'two words',
    });
  });

  it('must exist unless the key is also set directly', () => {
    expect(() => node(ENV)).toThrow('cannot read the file that KAFKA_SSL_KEYSTORE_CREDENTIALS names (ENOENT)');
    expect(propertiesOf({ ...ENV, KAFKA_SSL_KEYSTORE_PASSWORD: 'x' })['ssl.keystore.password']).toBe('x');
  });
});

describe("Bitnami's variables", () => {
  const CERTS = '/opt/bitnami/kafka/config/certs';
  const JKS = { [`${CERTS}/kafka.keystore.jks`]: '', [`${CERTS}/kafka.truststore.jks`]: '' };
  const TLS = { KAFKA_CFG_LISTENERS: 'SSL://:9092', KAFKA_CERTIFICATE_PASSWORD: 'secret' };
  const SASL = {
    KAFKA_CFG_LISTENERS: 'INTERNAL://:9094,CLIENT://:9092',
    KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: 'INTERNAL:SASL_PLAINTEXT,CLIENT:SASL_PLAINTEXT',
    KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL: 'PLAIN',
  };

  it('require client certificates by default', () => {
    expect(propertiesOf(TLS, JKS)).toMatchObject({
      'ssl.client.auth': 'required',
      'ssl.keystore.location': `${CERTS}/kafka.keystore.jks`,
      'ssl.truststore.password': 'secret',
    });
    const relaxed = { ...TLS, KAFKA_TLS_CLIENT_AUTH: 'none', KAFKA_TLS_SSL_CLIENT_AUTH: 'requested' };
    expect(propertiesOf(relaxed, JKS)).toMatchObject({
      'ssl.client.auth': 'none',
      'listener.name.ssl.ssl.client.auth': 'requested',
    });
  });

  it('read server.properties from KAFKA_MOUNTED_CONF_DIR', () => {
    const properties = propertiesOf(
      { KAFKA_MOUNTED_CONF_DIR: '/conf' },
      { '/conf/server.properties': 'super.users=U:a' },
    );
    expect(properties).toEqual({ 'super.users': 'U:a' });
  });

  it('read PEM files from the mounted directory', () => {
    const at = (name: string) => `/bitnami/kafka/config/certs/kafka.${name}`;
    const files = { [at('keystore.pem')]: 'chain', [at('keystore.key')]: 'key', [at('truststore.pem')]: 'ca' };
    const properties = propertiesOf({ ...TLS, KAFKA_TLS_TYPE: 'PEM' }, files);
    expect(properties).toMatchObject({ 'ssl.keystore.key': 'key', 'ssl.truststore.type': 'PEM' });
    expect(properties).not.toHaveProperty(['ssl.truststore.password']);
  });

  it('create the listed users, and accept the broker only on its own listener', () => {
    const env = {
      ...SASL,
      KAFKA_CLIENT_USERS: 'ann,bob',
      KAFKA_CLIENT_PASSWORDS_FILE: '/run/passwords',
      KAFKA_INTER_BROKER_USER: 'node',
      KAFKA_INTER_BROKER_PASSWORD: 'n"',
    };
    const { container } = node(env, { '/run/passwords': 'a,b\n' });
    const jaas = (listener: string) => container.properties.get(`listener.name.${listener}.plain.sasl.jaas.config`);
    expect(jaas('client')).toMatch(/ required user_ann="a" user_bob="b";$/);
    expect(jaas('internal')).toMatch(/ required username="node" password="n\\"" user_ann="a" .* user_node="n\\"";$/);
    expect(container.scramUsers.map(({ name }) => name)).toEqual(['ann', 'bob', 'ann', 'bob']);
    expect(container.notes).toEqual([]);
  });

  it('warn about the default account, which a mounted JAAS file replaces', () => {
    expect(node(SASL).container.notes).toEqual([expect.stringContaining("Bitnami's default password: user")]);
    const { container } = node(SASL, { '/opt/bitnami/kafka/config/kafka_jaas.conf': '' });
    expect([...container.systemProperties.values()]).toEqual(['/opt/bitnami/kafka/config/kafka_jaas.conf']);
    expect([container.scramUsers, container.notes]).toEqual([[], []]);
  });

  it('override the JAAS file of a JVM option only with accounts that they name', () => {
    const env = { ...SASL, KAFKA_OPTS: '-Djava.security.auth.login.config=/jaas.conf' };
    const key = ['listener.name.client.plain.sasl.jaas.config'];
    expect(propertiesOf(env)).not.toHaveProperty(key);
    expect(propertiesOf({ ...env, KAFKA_CLIENT_PASSWORDS: 'secret' })).toHaveProperty(key);
  });

  it.each([
    [{ ...SASL, KAFKA_CLIENT_USERS: 'a,b', KAFKA_CLIENT_PASSWORDS: 'a' }, 'differ in length (2 and 1)'],
    [{ ...SASL, KAFKA_CLIENT_PASSWORDS_FILE: '/missing' }, 'cannot read the file that KAFKA_CLIENT_PASSWORDS_FILE'],
    [{ ...TLS, KAFKA_TLS_CLIENT_AUTH: 'yes' }, 'Invalid value yes for configuration ssl.client.auth'],
    [{ ALLOW_PLAINTEXT_LISTENER: 'no' }, 'forbids plaintext'],
  ])('reject %j', (env, message) => {
    expect(() => node(env)).toThrow(message);
  });

  it('are reported when no listener uses them', () => {
    expect(node({ KAFKA_TLS_CLIENT_AUTH: 'required', KAFKA_CLIENT_USERS: 'ann' }).container.notes).toEqual([
      'ignoring KAFKA_TLS_CLIENT_AUTH: no listener uses TLS',
      expect.stringMatching(/^ignoring KAFKA_CLIENT_USERS: no listener uses SASL/),
    ]);
  });
});

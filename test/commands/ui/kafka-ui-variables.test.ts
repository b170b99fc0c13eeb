import { expect, it } from 'vitest';
import { replacedConsole } from '../../../src/cli/image/dashboard-container.ts';
import { kafkaUiSetup } from '../../../src/commands/ui/kafka-ui-variables.ts';

const CLUSTER = { KAFKA_CLUSTERS_0_BOOTSTRAPSERVERS: 'k:9092' };

it('reads clusters, client properties, masks and the account', () => {
  const { clusters, options, notices } = kafkaUiSetup(
    {
      KAFKA_CLUSTERS_1_NAME: 'prod',
      KAFKA_CLUSTERS_1_BOOTSTRAP_SERVERS: 'p:9093',
      KAFKA_CLUSTERS_1_READONLY: 'true',
      KAFKA_CLUSTERS_1_PROPERTIES_SECURITY_PROTOCOL: 'SSL',
      KAFKA_CLUSTERS_1_SSL_TRUSTSTORELOCATION: '/trust.jks',
      KAFKA_CLUSTERS_1_MASKING_0_FIELDS_0: 'id',
      KAFKA_CLUSTERS_1_MASKING_0_TOPICKEYSPATTERN: 'events-.*',
      KAFKA_CLUSTERS_1_METRICS_PORT: '9997',
      KAFKA_CLUSTERS_1_KAFKACONNECT_0_ADDRESS: 'http://c:8083',
      KAFKA_CLUSTERS_1_KAFKACONNECT_0_USERNAME: 'ann',
      KAFKA_CLUSTERS_1_KAFKACONNECT_0_PASSWORD: 'pw',
      ...CLUSTER,
      AUTH_TYPE: 'LOGIN_FORM',
      SPRING_SECURITY_USER_PASSWORD: 'pass',
      SERVER_SERVLET_CONTEXT_PATH: '/kafka/',
    },
    8080,
  );
  const properties = new Map(Object.entries({ 'ssl.truststore.location': '/trust.jks', 'security.protocol': 'SSL' }));
  expect(clusters).toMatchObject([
    { name: 'cluster0', servers: 'k:9092' },
    { name: 'prod', servers: 'p:9093', properties, policy: { masks: [{ part: 'key' }] } },
  ]);
  expect(clusters.map(({ connect }) => connect)).toEqual([undefined, { url: 'http://c:8083', userInfo: 'ann:pw' }]);
  const configuredAccount = { name: 'user', password: 'pass' };
  expect(options).toEqual({ isReadOnly: true, configuredAccount, publicUrl: 'http://localhost:8080/kafka' });
  expect(notices).toEqual([
    expect.stringMatching(/: KAFKA_CLUSTERS_1_METRICS_PORT$/),
    expect.stringContaining('read-only'),
  ]);
});

it.each([
  ['AUTH_TYPE', 'LDAP'],
  ['RBAC_ROLES_0_NAME', 'readers'],
  ['SPRING_SECURITY_USER_PASSWORD', '{bcrypt}x'],
  ['KAFKA_CLUSTERS_0_READONLY', 'ture'],
  ['KAFKA_CLUSTERS_0_MASKING_0_TOPICS', 'orders'],
])('does not start with %s=%s', (name, value) => {
  expect(() => kafkaUiSetup({ ...CLUSTER, [name]: value }, 8080)).toThrow(name);
});

it('leaves a container that also configures a node to the node', () => {
  const files = { statSync: () => null };
  expect(replacedConsole({ KTS_CONTAINER: '1', ...CLUSTER }, files)).toBe('kafka-ui');
  expect(replacedConsole({ KTS_CONTAINER: '1', ...CLUSTER, KAFKA_CFG_NODE_ID: '1' }, files)).toBeUndefined();
});

it("gives an HTTPS registry its credentials, its key store and the cluster's trust store", () => {
  const variables = {
    KAFKA_CLUSTERS_0_SCHEMAREGISTRY: 'https://registry:8085',
    KAFKA_CLUSTERS_0_SCHEMAREGISTRYAUTH_USERNAME: 'ann',
    KAFKA_CLUSTERS_0_SCHEMAREGISTRYAUTH_PASSWORD: 'pass',
    KAFKA_CLUSTERS_0_SCHEMAREGISTRYSSL_KEYSTORELOCATION: '/key.jks',
    KAFKA_CLUSTERS_0_SSL_TRUSTSTORELOCATION: '/trust.jks',
  };
  const { clusters, notices } = kafkaUiSetup({ ...CLUSTER, ...variables }, 8080);
  const properties = new Map([
    ['schema.registry.ssl.truststore.location', '/trust.jks'],
    ['schema.registry.ssl.keystore.location', '/key.jks'],
    ['basic.auth.user.info', 'ann:pass'],
  ]);
  expect(clusters[0]?.schemaRegistry).toEqual({ url: 'https://registry:8085', properties });
  expect(notices).toEqual([]);
});

it('rejects a Connect address that is not a URL', () => {
  const env = { ...CLUSTER, KAFKA_CLUSTERS_0_KAFKACONNECT_0_ADDRESS: 'connect:8083' };
  expect(() => kafkaUiSetup(env, 8080)).toThrow('invalid KAFKA_CLUSTERS_0_KAFKACONNECT_0_ADDRESS');
});

it("keeps Connect's password without a sign-in", () => {
  const variables = { ADDRESS: 'http://c:8083', USERNAME: 'ann', PASSWORD: 'pw' };
  const named = Object.entries(variables).map(([name, value]) => [`KAFKA_CLUSTERS_0_KAFKACONNECT_0_${name}`, value]);
  const { clusters } = kafkaUiSetup({ ...CLUSTER, ...Object.fromEntries(named) }, 8080);
  expect(clusters[0]?.connect).toEqual({ url: 'http://c:8083', userInfo: 'ann:pw' });
});

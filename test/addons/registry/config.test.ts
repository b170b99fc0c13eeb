import { describe, expect, it } from 'vitest';
import { registryConfig } from '../../../src/addons/registry/config.ts';
import { registryProperties } from '../../../src/config/sources/registry-environment.ts';
import { commandContext } from '../../support/run-tool.ts';

const FILES = {
  '/users': '\uFEFF# users\r\nann: secret, admin \r\nbob: other,guest\r\n',
  '/jaas': 'Realm { org.eclipse.jetty.jaas.spi.PropertyFileLoginModule required file="/users"; };',
  '/ldap': 'Realm { org.eclipse.jetty.jaas.spi.LdapLoginModule required hostname="ldap"; };',
};
const BASIC = { AUTHENTICATION_METHOD: 'BASIC', AUTHENTICATION_REALM: 'Realm' };
const header = (userInfo: string) => `Basic ${Buffer.from(userInfo).toString('base64')}`;

/** The names in `variables` lack the prefix `SCHEMA_REGISTRY_`. */
function configOf(variables: Record<string, string>, others: Record<string, string> = {}) {
  const all = Object.entries({ KAFKASTORE_BOOTSTRAP_SERVERS: 'kafka:9092', ...variables });
  const env = { ...Object.fromEntries(all.map(([name, value]) => [`SCHEMA_REGISTRY_${name}`, value])), ...others };
  return registryConfig(registryProperties(env), env, commandContext({ files: FILES }).runtime.files);
}

describe('registryConfig', () => {
  it('listens on loopback, except in a container', async () => {
    expect((await configOf({})).listeners).toEqual([{ host: '127.0.0.1', port: 8081 }]);
    expect((await configOf({}, { KTS_CONTAINER: '1' })).listeners).toEqual([{ host: '0.0.0.0', port: 8081 }]);
  });

  it('reads the variables of a typical compose file without warnings', async () => {
    const config = await configOf({
      HOST_NAME: 'schema-registry',
      LISTENERS: 'http://0.0.0.0:8085, http://[::1]:8086/',
      KAFKASTORE_BOOTSTRAP_SERVERS: 'PLAINTEXT://a:29092,SSL://a:29093,b:29092',
      KAFKASTORE_SECURITY_PROTOCOL: 'PLAINTEXT',
      SCHEMA_REGISTRY_INTER_INSTANCE_PROTOCOL: 'http',
      LOG4J_ROOT_LOGLEVEL: 'INFO',
      HEAP_OPTS: '-Xmx256M',
      PORT: 'tcp://10.0.0.1:8081',
      SCHEMA_COMPATIBILITY_LEVEL: 'full',
    });
    expect(config).toMatchObject({
      warnings: [],
      defaultLevel: 'FULL',
      client: { bootstrapServers: 'a:29092,b:29092' },
    });
    expect(config.listeners.map(({ host, port }) => `${host} ${port}`)).toEqual(['0.0.0.0 8085', '::1 8086']);
  });

  it('warns about other unknown settings', async () => {
    expect((await configOf({ SCHEMA_CACHE_SIZE: '5' })).warnings).toEqual([
      'set, but without effect in kts: schema.cache.size',
    ]);
  });

  it("finds the users through Confluent's JAAS file, and applies the roles", async () => {
    const { auth } = await configOf({
      ...BASIC,
      AUTHENTICATION_ROLES: 'admin',
      OPTS: '-Djava.security.auth.login.config=/jaas',
    });
    const verdicts = ['ann:secret', 'bob:other', 'ann:other'].map((userInfo) => auth?.check(header(userInfo)));
    expect(verdicts).toEqual(['allowed', 'forbidden', 'unauthenticated']);
  });

  it.each<[Record<string, string>, string]>([
    [{ RESOURCE_EXTENSION_CLASS: 'io.confluent.SecurityExtension' }, 'resource.extension.class is not supported'],
    [{ CONFLUENT_SCHEMA_REGISTRY_AUTHORIZER_CLASS: 'x' }, 'authorizer.class is not supported'],
    [{ LISTENER_NAME_INTERNAL_SSL_KEYSTORE_LOCATION: '/x' }, 'is not supported'],
    [{ AUTHENTICATION_METHOD: 'BEARER' }, 'authentication.method=BEARER is not supported'],
    [BASIC, "no JAAS file has a section 'Realm'"],
    [{ ...BASIC, OPTS: '-Djava.security.auth.login.config=/ldap' }, 'login modules'],
    [{ AUTHENTICATION_ROLES: 'admin' }, 'no effect without a method'],
    [{ KTS_USERS_FILE: '/missing' }, 'cannot read /missing'],
    [{ KTS_USERS_FILE: '' }, 'kts.users.file is empty'],
    [{ AUTHENTICATION_METHOD: ' ' }, 'authentication.method is empty'],
    [{ KTS_USER_FILE: '/users' }, 'kts.user.file is not supported'],
    [{ SSL_CLIENT_AUTH: 'true' }, 'no listener uses it'],
    [{ LISTENERS: 'https://0.0.0.0:8081' }, 'needs a certificate'],
    [{ LISTENERS: 'https://:8081', SSL_KEYSTORE_LOCATION: '/x', SSL_CLIENT_AUTHENTICATION: 'REQUIRED' }, 'need a CA'],
    [{ LISTENERS: 'localhost:8081' }, "invalid listener 'localhost:8081'"],
    [{ KAFKASTORE_BOOTSTRAP_SERVERS: 'SSL://a:1', KAFKASTORE_SECURITY_PROTOCOL: 'PLAINTEXT' }, 'no address'],
    [{ KAFKASTORE_BOOTSTRAP_SERVERS: '', KAFKASTORE_CONNECTION_URL: 'zk:2181' }, 'bootstrap.servers is not set'],
  ])('does not start with %j', async (variables, message) => {
    await expect(configOf(variables)).rejects.toThrow(message);
  });
});

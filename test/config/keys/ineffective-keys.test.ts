/** Tests which keys a node reports as having no effect, and which keys stop it from starting. */
import { describe, expect, it } from 'vitest';
import { BrokerConfig } from '../../../src/config/broker-config.ts';
import { configReport } from '../../../src/config/config-report.ts';
import { CLIENT_SECURITY_ROWS } from '../../../src/config/keys/client-security-keys.ts';
import { isIneffectiveDynamicConfig, TOKEN_KEYS } from '../../../src/config/keys/ineffective-keys.ts';
import { checkAccessRestrictions } from '../../../src/config/rules/access-restrictions.ts';
import { NODE } from '../node-properties.ts';

const withKeys = (more: Readonly<Record<string, string>>) => new Map([...NODE, ...Object.entries(more)]);

it("the token keys match the client's effective token keys", () => {
  const ofClients = CLIENT_SECURITY_ROWS.filter(({ name }) => /^sasl\.(?:login|oauthbearer)\./.test(name));
  const named = ofClients.filter(({ name }) => TOKEN_KEYS.test(name));
  expect(named).toEqual(ofClients.filter(({ effect }) => effect));
  expect(named.length).toBeGreaterThan(10);
});

describe('the report of keys without effect', () => {
  it.each([
    ['num.io.threads', '9'],
    ['listener.name.plaintext.num.network.threads', '5'],
    ['listener.name.plaintext.socket.request.max.bytes', '200000'],
    ['listener.name.nosuch.max.connections', '5'],
    ['listener.name.PLAINTEXT.max.connections', '5'],
    ['listener.name.plaintext.plain.sasl.jaas.config', 'x'],
    ['listener.name.plaintext.ssl.client.auth', 'required'],
    ['ssl.client.auth', 'required'],
  ])('includes %s', (name, value) => {
    expect(configReport(BrokerConfig.from(withKeys({ [name]: value }))).withoutEffect).toEqual([name]);
  });

  it.each([
    ['listener.name.plaintext.max.connections', '5'],
    ['listener.name.plaintext.max.connection.creation.rate', '5'],
    ['listener.name.plaintext.ssl.client.auth', 'none'],
    ['max.connections', '5'],
    ['num.io.threads', '8'],
    ['config.providers', 'env'],
  ])('omits a key that is effective or has its default: %s=%s', (name, value) => {
    expect(configReport(BrokerConfig.from(withKeys({ [name]: value }))).withoutEffect).toEqual([]);
  });

  it('omits the SASL keys of a SASL listener', () => {
    const own = {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.plaintext.sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.plaintext.plain.sasl.jaas.config': 'x required;',
      'listener.name.plaintext.plain.connections.max.reauth.ms': '5',
    };
    const without = { 'listener.name.plaintext.sasl.jaas.config': 'x required;' };
    const config = BrokerConfig.from(withKeys({ ...own, ...without }));
    expect(configReport(config).withoutEffect).toEqual(Object.keys(without));
  });

  it('omits the token keys if the node uses OAuth to authenticate to other nodes', () => {
    const keys = {
      'listener.name.plaintext.oauthbearer.sasl.login.callback.handler.class': 'x',
      'sasl.oauthbearer.token.endpoint.url': 'https://x/token',
    };
    const logsIn = {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.mechanism.inter.broker.protocol': 'OAUTHBEARER',
    };
    expect(configReport(BrokerConfig.from(withKeys({ ...keys, ...logsIn }))).withoutEffect).toEqual([]);
    expect(configReport(BrokerConfig.from(withKeys(keys))).withoutEffect).toEqual(Object.keys(keys));
  });

  it('omits the TLS keys if a listener uses TLS', () => {
    const map = { 'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT' };
    const keys = {
      'ssl.client.auth': 'required',
      'listener.name.plaintext.ssl.keystore.location': 'x',
      'ssl.provider': 'x',
    };
    expect(configReport(BrokerConfig.from(withKeys({ ...map, ...keys }))).withoutEffect).toEqual(['ssl.provider']);
  });

  it('applies different rules to dynamic configs', () => {
    const config = BrokerConfig.from(NODE);
    const ineffective = (name: string, value: string) => isIneffectiveDynamicConfig(name, value, config);
    expect(ineffective('max.connections', '5')).toBe(false);
    expect(ineffective('listener.name.plaintext.max.connections', '5')).toBe(false);
    expect(ineffective('message.max.bytes', '5')).toBe(false);
    expect(ineffective('listeners', 'PLAINTEXT://:1')).toBe(true);
    expect(ineffective('listeners', NODE.get('listeners') as string)).toBe(false);
    expect(ineffective('num.partitions', '5')).toBe(true);
    expect(ineffective('num.io.threads', '9')).toBe(true);
    expect(ineffective('no.such.key', '9')).toBe(true);
  });
});

const KAFKA = 'org.apache.kafka.metadata.authorizer';

describe('a key that restricts access', () => {
  it('is rejected by name if it cannot be enforced', () => {
    const given = withKeys({ 'authorizer.class.name': 'com.example.Authorizer' });
    expect(() => checkAccessRestrictions(BrokerConfig.from(given))).toThrow(
      /^authorizer\.class\.name=\S+ needs a Java plugin/,
    );
    expect(configReport(BrokerConfig.from(given)).withoutEffect).toEqual([]);
  });

  it('is rejected if ACLs would not match their principals without it', () => {
    const builder = { 'listener.name.plaintext.principal.builder.class': 'com.example.Names' };
    expect(() => checkAccessRestrictions(BrokerConfig.from(withKeys(builder)))).not.toThrow();
    const given = withKeys({ ...builder, 'authorizer.class.name': `${KAFKA}.StandardAuthorizer` });
    expect(() => checkAccessRestrictions(BrokerConfig.from(given))).toThrow(
      /principal\.builder\.class=\S+ needs a Java plugin/,
    );
  });

  it('is effective together with its related keys', () => {
    const users = { 'super.users': 'User:admin' };
    const given = withKeys({ ...users, 'authorizer.class.name': `${KAFKA}.StandardAuthorizer` });
    expect(() => checkAccessRestrictions(BrokerConfig.from(given))).not.toThrow();
    expect(configReport(BrokerConfig.from(given)).withoutEffect).toEqual([]);
    expect(configReport(BrokerConfig.from(withKeys(users))).withoutEffect).toEqual(['super.users']);
  });

  it('is accepted if it is set to its unrestricted value', () => {
    const open = { 'authorizer.class.name': '', 'ssl.client.auth': 'none' };
    expect(() => checkAccessRestrictions(BrokerConfig.from(withKeys(open)))).not.toThrow();
  });
});

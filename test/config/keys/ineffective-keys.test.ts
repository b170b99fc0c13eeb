/** What a node says of keys that change nothing, and which keys it does not start with. */
import { describe, expect, it } from 'vitest';
import { BrokerConfig } from '../../../src/config/broker-config.ts';
import { configReport } from '../../../src/config/config-report.ts';
import { CLIENT_SECURITY_ROWS } from '../../../src/config/keys/client-security-keys.ts';
import { isIneffectiveWhileRunning, OF_TOKENS } from '../../../src/config/keys/ineffective-keys.ts';
import { checkAccessRestrictions } from '../../../src/config/rules/access-restrictions.ts';
import { NODE } from '../node-properties.ts';

const withKeys = (more: Readonly<Record<string, string>>) => new Map([...NODE, ...Object.entries(more)]);

it('the keys of tokens are those that a client has for them', () => {
  const ofClients = CLIENT_SECURITY_ROWS.filter(({ name }) => /^sasl\.(?:login|oauthbearer)\./.test(name));
  const named = ofClients.filter(({ name }) => OF_TOKENS.test(name));
  expect(named).toEqual(ofClients.filter(({ effect }) => effect));
  expect(named.length).toBeGreaterThan(10);
});

describe('a key without effect', () => {
  it.each([
    ['num.io.threads', '9'],
    ['listener.name.plaintext.num.network.threads', '5'],
    ['listener.name.plaintext.socket.request.max.bytes', '200000'],
    ['listener.name.nosuch.max.connections', '5'],
    ['listener.name.PLAINTEXT.max.connections', '5'],
    ['listener.name.plaintext.plain.sasl.jaas.config', 'x'],
    ['listener.name.plaintext.ssl.client.auth', 'required'],
    ['ssl.client.auth', 'required'],
  ])('is reported in the file: %s', (name, value) => {
    expect(configReport(BrokerConfig.from(withKeys({ [name]: value }))).withoutEffect).toEqual([name]);
  });

  it.each([
    ['listener.name.plaintext.max.connections', '5'],
    ['listener.name.plaintext.max.connection.creation.rate', '5'],
    ['listener.name.plaintext.ssl.client.auth', 'none'],
    ['max.connections', '5'],
    ['num.io.threads', '8'],
    ['config.providers', 'env'],
  ])('is not one that has one, or asks for nothing: %s=%s', (name, value) => {
    expect(configReport(BrokerConfig.from(withKeys({ [name]: value }))).withoutEffect).toEqual([]);
  });

  it('is none when it is one of a listener that clients log in to', () => {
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

  it('is none of those for tokens where the node logs in to others with them', () => {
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

  it('is none of TLS where a listener speaks it', () => {
    const map = { 'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT' };
    const keys = {
      'ssl.client.auth': 'required',
      'listener.name.plaintext.ssl.keystore.location': 'x',
      'ssl.provider': 'x',
    };
    expect(configReport(BrokerConfig.from(withKeys({ ...map, ...keys }))).withoutEffect).toEqual(['ssl.provider']);
  });

  it('is another one while the node runs', () => {
    const config = BrokerConfig.from(NODE);
    const ineffective = (name: string, value: string) => isIneffectiveWhileRunning(name, value, config);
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

describe('a key that keeps people out', () => {
  it('is refused by its name when it is not kept', () => {
    const given = withKeys({ 'authorizer.class.name': 'com.example.Authorizer' });
    expect(() => checkAccessRestrictions(BrokerConfig.from(given))).toThrow(
      /^authorizer\.class\.name=\S+ needs a Java plugin/,
    );
    expect(configReport(BrokerConfig.from(given)).withoutEffect).toEqual([]);
  });

  it('is refused where ACLs would not find their users without it', () => {
    const builder = { 'listener.name.plaintext.principal.builder.class': 'com.example.Names' };
    expect(() => checkAccessRestrictions(BrokerConfig.from(withKeys(builder)))).not.toThrow();
    const given = withKeys({ ...builder, 'authorizer.class.name': `${KAFKA}.StandardAuthorizer` });
    expect(() => checkAccessRestrictions(BrokerConfig.from(given))).toThrow(
      /principal\.builder\.class=\S+ needs a Java plugin/,
    );
  });

  it('has its effect with the settings that belong to it', () => {
    const users = { 'super.users': 'User:admin' };
    const given = withKeys({ ...users, 'authorizer.class.name': `${KAFKA}.StandardAuthorizer` });
    expect(() => checkAccessRestrictions(BrokerConfig.from(given))).not.toThrow();
    expect(configReport(BrokerConfig.from(given)).withoutEffect).toEqual([]);
    expect(configReport(BrokerConfig.from(withKeys(users))).withoutEffect).toEqual(['super.users']);
  });

  it('may stand there when it asks for nothing', () => {
    const open = { 'authorizer.class.name': '', 'ssl.client.auth': 'none' };
    expect(() => checkAccessRestrictions(BrokerConfig.from(withKeys(open)))).not.toThrow();
  });
});

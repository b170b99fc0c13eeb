import { expect, it } from 'vitest';
import { BrokerConfig } from '../../../src/config/broker-config.ts';
import { lacksProtection, securityKeysIn } from '../../../src/config/rules/misplaced-configs.ts';
import { embeddedProperties } from '../../../src/server/embedded-default.ts';

it.each([
  ['listeners', ['PLAINTEXT://:0', 'SASL_SSL://:0'], ['listeners']],
  ['config', { 'security.inter.broker.protocol': 'SSL', 'num.partitions': 3 }, ['security.inter.broker.protocol']],
  ['config', 'num.partitions=3\nssl.client.auth required ', ['ssl.client.auth']],
  ['authorizerClassName', 'A', ['authorizer.class.name']],
  ['security_inter_broker_protocol', 'SSL', ['security.inter.broker.protocol']],
  ['config', Buffer.from('listeners=SSL://:0'), ['listeners']],
  ['config', ['KAFKA_CFG_AUTHORIZER_CLASS_NAME=A'], ['authorizer.class.name']],
  ['config', [['ssl.client.auth', ' required']], ['ssl.client.auth']],
  ['kafka', { config: 'authorizer.class.name=A' }, ['authorizer.class.name']],
  ['config', { 'authorizer.class.name': '', 'ssl.client.auth': 'none' }, []],
  ['client', { 'security.protocol': 'SASL_SSL', 'sasl.jaas.config': 'login' }, []],
  ['title', 'authorizer.class.name unset, so all is allowed', []],
])('finds the security keys in %s: %j', (name, option, keys) => {
  expect(securityKeysIn(name, option)).toEqual(keys);
});

const PREFIXED = { 'listener.name.plaintext.ssl.client.auth': 'required' };

it.each([
  ['tls', true, 'SSL', {}, false],
  ['tls', true, 'PLAINTEXT', {}, true],
  ['tls', 'mutual', 'SSL', {}, true],
  ['tls', 'mutual', 'SSL', { 'ssl.client.auth': 'required' }, false],
  ['tls', 'mutual', 'SASL_SSL', { 'ssl.client.auth': 'required' }, true],
  ['tls', 'mutual', 'SASL_SSL', PREFIXED, false],
  ['tls', 'mutual', 'PLAINTEXT', PREFIXED, true],
  ['tls', 'true', 'PLAINTEXT', {}, true],
  ['tls', 'False', 'PLAINTEXT', {}, false],
  ['ssl', true, 'PLAINTEXT', {}, false],
  ['tls', { ca: 'x' }, 'PLAINTEXT', {}, false],
  ['sasl', true, 'SSL', {}, true],
  ['sasl', 'oauthbearer', 'SSL', {}, true],
  ['sasl', 'none', 'SSL', {}, false],
  ['sasl', null, 'SSL', {}, false],
  ['acls', true, 'SSL', {}, true],
  ['acls', [], 'SSL', { 'authorizer.class.name': ' ' }, true],
])('checks %s: %j against a %s listener with %j', (name, option, protocol, properties, isLacking) => {
  const overrides = new Map<string, string>(Object.entries(properties));
  overrides.set('listener.security.protocol.map', `PLAINTEXT:${protocol},CONTROLLER:SSL`);
  const config = BrokerConfig.from(embeddedProperties('/data', { port: 1, controllerPort: 2, ipv6: false }, overrides));
  expect(lacksProtection(name, option, config)).toBe(isLacking);
});

import { expect, it } from 'vitest';
import { BrokerConfig } from '../../../src/config/broker-config.ts';
import {
  brokerConfigsIn,
  lacksProtection,
  MAX_LIST_LENGTH,
  MAX_TEXT_LENGTH,
} from '../../../src/config/rules/misplaced-configs.ts';
import { embeddedProperties } from '../../../src/server/embedded-default.ts';

const LINE = 'num.partitions=3\n';

it.each([
  ['text', MAX_TEXT_LENGTH, (length: number) => LINE.padEnd(length, '#')],
  ['buffer', MAX_TEXT_LENGTH, (length: number) => Buffer.from(LINE.padEnd(length, '#'))],
  ['list', MAX_LIST_LENGTH, (length: number) => [LINE, ...Array(length - 1).fill('')]],
])('searches a %s only up to its limit', (_, limit, optionOf) => {
  expect(brokerConfigsIn('config', optionOf(limit))).toEqual([['num.partitions', '3']]);
  expect(brokerConfigsIn('config', optionOf(limit + 1))).toEqual([]);
});

it.each(['ssl.client.auth required ', 'listeners SSL://a:1, B://b:2'])('finds the config in %j', (text) => {
  expect(brokerConfigsIn('config', text)).toHaveLength(1);
});

it('does not mistake a title with a comma for a config', () => {
  expect(brokerConfigsIn('title', 'authorizer.class.name unset, so all is allowed')).toEqual([]);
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
  ['ssl', true, 'PLAINTEXT', {}, true],
  ['ssl', { ca: 'x' }, 'SSL', {}, false],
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

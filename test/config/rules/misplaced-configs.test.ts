import { expect, it } from 'vitest';
import {
  brokerConfigsIn,
  lacksProtection,
  MAX_LIST_LENGTH,
  MAX_TEXT_LENGTH,
} from '../../../src/config/rules/misplaced-configs.ts';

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

it.each([
  ['tls', true, { listeners: 'SSL://:1' }, false],
  ['tls', true, { listeners: 'PLAINTEXT://:1,SSL://:2', 'controller.listener.names': 'SSL' }, true],
  ['tls', 'mutual', { listeners: 'SSL://:1' }, true],
  ['tls', 'mutual', { listeners: 'SSL://:1', 'ssl.client.auth': 'required' }, false],
  ['tls', 'mutual', { listeners: 'SASL_SSL://:1', 'ssl.client.auth': 'required' }, true],
  ['tls', 'mutual', { listeners: 'SASL_SSL://:1', 'listener.name.sasl_ssl.ssl.client.auth': 'required' }, false],
  ['tls', 'mutual', { listeners: 'PLAINTEXT://:1', 'listener.name.plaintext.ssl.client.auth': 'required' }, true],
  ['sasl', true, { listeners: 'SSL://:1' }, true],
  ['acls', [], { 'authorizer.class.name': ' ' }, true],
])('checks %s: %j against %j', (name, option, properties, isLacking) => {
  expect(lacksProtection(name, option, new Map(Object.entries(properties)))).toBe(isLacking);
});

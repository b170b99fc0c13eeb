import { expect, it } from 'vitest';
import { parseDefinition } from '../../../src/admin/connectors/definition.ts';

it.each([
  '{"name": "a", "config": {"connector.class": "C", "n": 9007199254740993, "b": true}, "tasks": []}',
  ' {"name": "a", "connector.class": "C", "n": "9007199254740993", "b": "true"}',
  '# comment\nname=a\nconnector.class = C\nn:9007199254740993\nb=tr\\\n  ue\n',
])('reads %s', (text) => {
  const config = { 'connector.class': 'C', n: '9007199254740993', b: 'true' };
  expect(parseDefinition(text)).toMatchObject({ name: 'a', config });
});

it.each([
  ['// comment\n{"connector.class": "A"}', /^the config is not valid JSON$/],
  ['{"password": secret}', /^the config is not valid JSON$/],
  ['{"name": "a", "connector.class": "C", "topics": ["x"]}', /topics must be a string/],
  ['{"name": "a", "config": {"name": "b", "connector.class": "C"}}', /two names/],
  ['{"name": "a", "topics": "x", "config": {"connector.class": "C"}}', /unknown field 'topics'/],
  ['{"name": "a", "initial_state": "off", "config": {"connector.class": "C"}}', /invalid initial_state/],
  ['connector.class=C', /no name/],
  ['', /no connector.class/],
])('rejects %s', (text, message) => {
  expect(() => parseDefinition(text)).toThrow(message);
});

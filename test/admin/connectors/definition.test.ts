import { expect, it } from 'vitest';
import { parseDefinition } from '../../../src/admin/connectors/definition.ts';

it.each([
  '{"name": "a", "config": {"connector.class": "C", "n": 9007199254740993, "b": true}, "tasks": []}',
  ' {"name": "a", "connector.class": "C", "n": "9007199254740993", "b": "true"}',
  '# "connector.class": "Old"\nname=a\nconnector.class = C\nn:9007199254740993\nb=tr\\\n  ue\n',
])('reads %s', (text) => {
  const config = { 'connector.class': 'C', n: '9007199254740993', b: 'true' };
  expect(parseDefinition(text)).toMatchObject({ name: 'a', config });
});

it.each([
  ['// comment\n{"connector.class": "A"}', /text before its JSON, which starts in line 2$/],
  ['Try this:\n```json\n{\n  "connector.class": "A"\n}\n```\n', /text before its JSON, which starts in line 3$/],
  [`curl -d '{"config": {"connector.class": "A"}}' localhost:8083`, /text before its JSON/],
  ['[{"connector.class": "A"}]', /is a JSON array/],
  ['"name": "a",\n"connector.class": "A"', /^the config is not valid JSON$/],
  ['{"password": secret}', /^the config is not valid JSON$/],
  ['{"name": "a", "connector.class": "C", "topics": ["x"]}', /topics must be a string/],
  ['{"name": "a", "config": {"name": "b", "connector.class": "C"}}', /two names/],
  ['{"name": "a", "topics": "x", "config": {"connector.class": "C"}}', /unknown field 'topics'/],
  ['{"name": "a", "initial_state": "off", "config": {"connector.class": "C"}}', /invalid initial_state/],
  ['connector.class=C', /no name/],
  ['name=\nconnector.class=C', /no name/],
  ['name=a', /no connector.class/],
  ['\n', /is empty/],
])('rejects %s', (text, message) => {
  expect(() => parseDefinition(text)).toThrow(message);
});

/** Indenting JSON without changing its content. */
import { expect, it } from 'vitest';
import { MAX_PRETTY_DEPTH, prettyJson } from '../../../src/cli/records/pretty-json.ts';

const pretty = (text: string, columns = 0) => prettyJson({ paint: (_, part) => part, columns })(text);

it('indents as JSON.stringify does', () => {
  const value = { a: [1, { b: null }, [], {}], 'c"{': 'x,\\', d: true };
  expect(pretty(JSON.stringify(value))).toBe(JSON.stringify(value, null, 2));
});

it('keeps long numbers and duplicate names', () => {
  expect(pretty('{"a":9223372036854775807,"a":1.0}')).toBe('{\n  "a": 9223372036854775807,\n  "a": 1.0\n}');
});

it('keeps a value on one line if it fits, and escapes control characters', () => {
  expect(pretty('{"a": "\u009b"}', 80)).toBe('{"a": "\\u009b"}');
  expect(pretty('[1,\r2]', 80)).toBe('[\n  1,\n  2\n]');
});

it.each(['text', '42', '{"a":', '['.repeat(MAX_PRETTY_DEPTH + 2) + ']'.repeat(MAX_PRETTY_DEPTH + 2)])(
  'does not format other text or deep nesting (%#)',
  (text) => expect(pretty(text)).toBeUndefined(),
);

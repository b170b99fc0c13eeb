/** Lines are split into keys, values and headers as Kafka's line reader splits them. */
import { describe, expect, it } from 'vitest';
import { LineParser, lineParserSettings } from '../../../src/commands/console-producer/line-parser.ts';

function parse(line: string, properties: Record<string, string>, how: { readonly asJava?: boolean } = {}) {
  const settings = lineParserSettings(new Map(Object.entries(properties)), how);
  if (settings === undefined) throw new TypeError('these properties parse nothing');
  // The line is surrounded by other text, as in a slice of the input.
  const source = Buffer.from(`before\t${line}\tbehind`);
  const start = Buffer.byteLength('before\t');
  const parsed = new LineParser(settings).parse(source, start, start + Buffer.byteLength(line));
  const text = (b: typeof parsed.key) => (b === null ? null : b.source.toString('utf8', b.start, b.end));
  const headers = parsed.headers.map((h) => `${h.key}=${h.value}`);
  return { key: text(parsed.key), value: text(parsed.value), headers };
}

const KEY = { 'parse.key': 'true', 'key.separator': ':' };
const HEADERS = { 'parse.headers': 'true' };

describe('LineParser', () => {
  it('splits at the first separator', () => {
    expect(parse('k:v:w', KEY)).toMatchObject({ key: 'k', value: 'v:w' });
    expect(parse(':v', KEY)).toMatchObject({ key: '', value: 'v' });
    expect(parse('k:', KEY)).toMatchObject({ key: 'k', value: '' });
    expect(parse('k||v', { ...KEY, 'key.separator': '||' })).toMatchObject({ key: 'k', value: 'v' });
    expect(parse('kv', { ...KEY, 'key.separator': '' })).toMatchObject({ key: '', value: 'kv' });
  });

  it('rejects a line without a separator, or sends it as the value', () => {
    expect(() => parse('bad line', KEY)).toThrow("line 1 has no key separator ':': 'bad line'");
    expect(parse('bad line', { ...KEY, 'ignore.error': 'true' })).toMatchObject({ key: null, value: 'bad line' });
  });

  it('reads headers before the key', () => {
    expect(parse('h1:v1,h2:v2\tk:v', { ...KEY, ...HEADERS })).toEqual({
      key: 'k',
      value: 'v',
      headers: ['h1=v1', 'h2=v2'],
    });
    expect(() => parse('nocolon\tv', HEADERS)).toThrow('header without');
    expect(parse('nocolon\tv', { ...HEADERS, 'ignore.error': 'true' }).headers).toEqual(['nocolon=null']);
  });

  it('reads the null marker as null', () => {
    const marked = { ...KEY, 'null.marker': 'NULL' };
    expect(parse('NULL:NULL', marked)).toMatchObject({ key: null, value: null });
    expect(() => parse('NULL:b\tv', { ...HEADERS, 'null.marker': 'NULL' })).toThrow('null marker');
  });

  it('reads the null marker in place of the headers as no headers', () => {
    const marked = { ...KEY, ...HEADERS, 'null.marker': 'NULL' };
    expect(parse('NULL\tNULL:v', marked)).toEqual({ key: null, value: 'v', headers: [] });
  });

  it('ignores separators after the last header', () => {
    expect(parse('a:1,b:2,,\tv', HEADERS).headers).toEqual(['a=1', 'b=2']);
    expect(parse(',\tv', HEADERS).headers).toEqual([]);
    expect(() => parse('a:1,,b:2\tv', HEADERS)).toThrow('header without');
    expect(() => parse('\tv', HEADERS)).toThrow('header without');
  });

  it.each([
    ['|', ['a=1', 'b=2'], ['a=null', '=', '1=null', '|=null', 'b=null', '=', '2=null']],
    ['\\|', ['a=1', 'b=2'], ['a=1', 'b=2']],
  ])('splits headers at %s, which Java treats as a regex', (separator, own, java) => {
    const properties = { ...HEADERS, 'headers.separator': separator, 'ignore.error': 'true' };
    expect(parse('a:1|b:2\tv', properties).headers).toEqual(own);
    expect(parse('a:1|b:2\tv', properties, { asJava: true }).headers).toEqual(java);
  });

  it('requires distinct separators', () => {
    expect(() => parse('x', { ...HEADERS, 'headers.delimiter': ',', 'headers.separator': ',' })).toThrow('must differ');
  });

  it('creates no parser unless a property requires one', () => {
    expect(lineParserSettings(new Map([['key.separator', ':']]))).toBeUndefined();
    expect(lineParserSettings(new Map([['parse.key', 'maybe']]))).toBeUndefined();
  });
});

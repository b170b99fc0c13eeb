/** Records survive the round trip through a JSON line byte for byte, and hand-written lines are parsed too. */
import { describe, expect, it } from 'vitest';
import {
  InvalidLineError,
  MAX_IMPORT_DEPTH,
  parseRecordLine,
} from '../../../../src/admin/records/import/record-lines.ts';
import { recordData } from '../../../../src/admin/records/record-view.ts';
import { Seeded } from '../../../../src/base/seeded.ts';

const SEED = Number(process.env['KTS_TEST_SEED'] ?? 20_261);
const PIECES = ['', 'text', '{"base64":"AAAA"}', 'ü€😀', '\u0000\n\r\t"\\', '\ufeff', 'null', '\u2028'];

function bytesFrom(random: (limit: number) => number): Buffer | null {
  const kind = random(4);
  if (kind === 0) return null;
  if (kind === 1) return Buffer.from(PIECES[random(PIECES.length)] as string);
  const text = Buffer.from(PIECES.join('').repeat(2));
  // Cutting a character in half produces invalid UTF-8.
  if (kind === 2) return text.subarray(random(text.length), random(text.length));
  return Buffer.from(Array.from({ length: random(20) }, () => random(256)));
}

const back = (data: Buffer | string | null) => (typeof data === 'string' ? Buffer.from(data) : data);

it(`round-trips every record byte for byte (KTS_TEST_SEED=${SEED})`, () => {
  const seeded = new Seeded(`${SEED}`);
  const random = (limit: number) => seeded.int(limit);
  for (let i = 0; i < 5_000; i++) {
    const headers = Array.from({ length: random(3) }, () => {
      return { key: PIECES[random(PIECES.length)] as string, value: bytesFrom(random) };
    });
    const timestamp = random(2) * 1_700_000_000_123 + random(1000);
    const record = {
      offset: i,
      timestamp,
      isLogAppendTime: false,
      headers,
      key: bytesFrom(random),
      value: bytesFrom(random),
    };
    const read = parseRecordLine(JSON.stringify(recordData(record, 3, 'orders')));
    expect(read).toMatchObject({ topic: 'orders', partition: 3, timestamp });
    expect(back(read.key)).toEqual(record.key);
    expect(back(read.value)).toEqual(record.value);
    expect(read.headers.map(({ key, value }) => ({ key, value: back(value as Buffer) }))).toEqual(headers);
  }
});

describe('a hand-written line', () => {
  it.each([
    ['{"value": "text"}', 'text'],
    ['{"value": {"id": 12345678901234567890, "price": 1.50}}', '{"id":12345678901234567890,"price":1.50}'],
    ['{"value": [1, null]}', '[1,null]'],
    ['{"value": 1.0}', '1.0'],
    ['{"value": true}', 'true'],
    ['{"value": null}', null],
    ['{"value": {"base64": "AAAA", "more": 1}}', '{"base64":"AAAA","more":1}'],
  ])('%s', (line, value) => {
    expect(parseRecordLine(line).value).toBe(value);
  });

  it('may give numbers as strings', () => {
    const read = parseRecordLine('{"value":"x","partition":"2","timestamp":"5"}');
    expect(read).toMatchObject({ partition: 2, timestamp: 5 });
  });

  it('may give headers as an object and the timestamp in milliseconds', () => {
    const read = parseRecordLine('{"value":"x","headers":{"a":"b","n":1.0},"timestamp":5}\r');
    expect(read).toMatchObject({ timestamp: 5, topic: undefined });
    expect(read.headers).toEqual([
      { key: 'a', value: 'b' },
      { key: 'n', value: '1.0' },
    ]);
  });

  it.each([
    ['{"value": "x"', 'is not JSON'],
    ['"x"', 'is not an object'],
    ['[{"value":"x"}]', "jq -c '.[]'"],
    ['{"key": "x"}', 'has no "value"'],
    ['{"value": "x", "vaule": 1}', 'unknown field "vaule"'],
    ['{"value": {"id": 1}, "valueSchema": {"type": "AVRO", "id": 1}}', 'use kts export without --decode'],
    ['{"key": "a", "value": null, "keySchema": {"type": "AVRO"}}', 'use kts export without --decode'],
    ['{"value": {"base64": "A"}}', 'invalid Base64'],
    ['{"value": "x", "timestamp": "soon"}', 'timestamp "soon"'],
    ['{"value": "x", "timestamp": "01.12.2026"}', 'ambiguous timestamp "01.12.2026"; use 2026-01-31'],
    ['{"value": "x", "timestamp": "batch 7"}', 'ambiguous timestamp "batch 7"'],
    ['{"value": "x", "timestamp": 1700000000}', 'looks like seconds'],
    ['{"value": {"base64": "A=AA"}}', 'invalid Base64'],
    ['{"value": "x", "ktsExport": {"version": 1, "topics": [{"name": "a"}]}}', 'invalid "ktsExport"'],
    ['{"payload": {"id": 1}, "value_schema_id": 7}', 'without -s'],
    ['{"payload": "x", "headers": ["name"]}', 'invalid headers'],
    ['{"value": "x", "partition": -1}', 'invalid partition -1'],
    ['{"value": "x", "headers": ["a"]}', 'invalid headers'],
    ['{"value": "x", "topic": 7}', 'invalid topic 7'],
  ])('is rejected: %s', (line, text) => {
    expect(() => parseRecordLine(line)).toThrow(InvalidLineError);
    expect(() => parseRecordLine(line)).toThrow(text);
  });
});

const KCAT =
  '{"topic":"t","partition":1,"offset":0,"tstype":"create","ts":1798250000000,"broker":1,"headers":["a","1","a",null],"key":"k","payload":"v"}';

it('reads the output of kcat -J', () => {
  expect(parseRecordLine(KCAT)).toMatchObject({
    ...{ topic: 't', partition: 1, timestamp: 1_798_250_000_000, key: 'k', value: 'v' },
    headers: [
      { key: 'a', value: '1' },
      { key: 'a', value: null },
    ],
  });
  expect(parseRecordLine('{"tstype":"unknown","ts":-1,"key":null,"payload":null}')).toMatchObject({
    timestamp: undefined,
    value: null,
  });
});

it('limits the nesting, and does not count brackets in strings', () => {
  const nested = (depth: number) => `${'['.repeat(depth)}${']'.repeat(depth)}`;
  expect(parseRecordLine(`{"value":${nested(MAX_IMPORT_DEPTH - 1)}}`).value).toBe(nested(MAX_IMPORT_DEPTH - 1));
  expect(() => parseRecordLine(`{"key":"\\\\","value":${nested(MAX_IMPORT_DEPTH)}}`)).toThrow(
    'nested more than 1000 levels',
  );
  expect(parseRecordLine(`{"value":"\\"${nested(5_000)}"}`).value).toHaveLength(10_001);
});

it('decodes a large Base64 value', () => {
  const base64 = Buffer.alloc(12 << 20, 0xff).toString('base64');
  expect(parseRecordLine(`{"value":{"base64":"${base64}"}}`).value?.length).toBe(12 << 20);
});

describe(`corrupt lines (KTS_TEST_SEED=${SEED})`, () => {
  const SAMPLES = [
    KCAT,
    '{"topic":"t","partition":0,"offset":3,"timestamp":"2026-01-31T12:00:00.000Z","headers":[{"key":"h","value":{"base64":"/wA="}}],"key":null,"value":"ü","ktsExport":{"version":1,"topics":[{"name":"t","partitions":2,"replicationFactor":1,"configs":{"a":"b"}}]}}',
    '{"key":{"id":1.50},"headers":{"a":[1],"b":null},"timestamp":"31 Jan 2026 12:00 GMT","value":[true,{"n":1e400}]}',
  ];
  const TOKENS = [
    '',
    '"',
    '\\',
    '{',
    '}',
    '[',
    ']',
    ',',
    ':',
    '-',
    '0',
    '9',
    'null',
    '[]',
    '{}',
    '1e999',
    '"__proto__":1,',
    'x'.repeat(999),
  ];

  it('rejects every truncation', () => {
    for (const sample of SAMPLES) {
      for (let length = 0; length < sample.length; length++) {
        expect(() => parseRecordLine(sample.slice(0, length))).toThrow(InvalidLineError);
      }
    }
  });

  it('turns every mutation into a valid record or a short error', () => {
    const random = new Seeded(`${SEED}`);
    for (let i = 0; i < 10_000; i++) {
      let line = random.pick(SAMPLES);
      for (let edits = 1 + random.int(2); edits > 0; edits--) {
        const at = random.int(line.length);
        line = line.slice(0, at) + random.pick(TOKENS) + line.slice(at + random.int(4));
      }
      let isValid: boolean;
      try {
        const { key, value, headers, partition = 0, timestamp = 0 } = parseRecordLine(line);
        const data = [key, value, ...headers.map((header) => header.value)];
        const areBytes = data.every((one) => one === null || typeof one === 'string' || Buffer.isBuffer(one));
        isValid = areBytes && [partition, timestamp].every((number) => Number.isSafeInteger(number) && number >= 0);
      } catch (error) {
        isValid = error instanceof InvalidLineError && error.message.length < 250;
      }
      if (!isValid) expect.fail(line);
    }
  });
});

/** A record survives the way into a line of JSON and back, whatever its bytes are; and what people write is understood. */
import { describe, expect, it } from 'vitest';
import { LineFault, recordOfLine } from '../../../src/commands/import/record-lines.ts';
import { recordData } from '../../../src/console/consumer/record-formats.ts';

const SEED = Number(process.env['KTS_TEST_SEED'] ?? 20_261);
const PIECES = ['', 'text', '{"base64":"AAAA"}', 'ü€😀', '\u0000\n\r\t"\\', '\ufeff', 'null', '\u2028'];

/** Mulberry32: the same numbers for the same seed. */
function randomOf(seed: number): (limit: number) => number {
  let state = seed;
  return (limit) => {
    state = (state + 0x6d2b79f5) | 0;
    let t = Math.imul(state ^ (state >>> 15), 1 | state);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return ((t ^ (t >>> 14)) >>> 0) % limit;
  };
}

function bytesFrom(random: (limit: number) => number): Buffer | null {
  const kind = random(4);
  if (kind === 0) return null;
  if (kind === 1) return Buffer.from(PIECES[random(PIECES.length)] as string);
  const text = Buffer.from(PIECES.join('').repeat(2));
  // A cut in the middle of a character is not UTF-8.
  if (kind === 2) return text.subarray(random(text.length), random(text.length));
  return Buffer.from(Array.from({ length: random(20) }, () => random(256)));
}

const back = (data: Buffer | string | null) => (typeof data === 'string' ? Buffer.from(data) : data);

it(`every record comes back byte for byte (KTS_TEST_SEED=${SEED})`, () => {
  const random = randomOf(SEED);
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
    const read = recordOfLine(JSON.stringify(recordData(record, 3, 'orders')));
    expect(read).toMatchObject({ topic: 'orders', partition: 3, timestamp });
    expect(back(read.key)).toEqual(record.key);
    expect(back(read.value)).toEqual(record.value);
    expect(read.headers.map(({ key, value }) => ({ key, value: back(value as Buffer) }))).toEqual(headers);
  }
});

describe('a line that people write', () => {
  it.each([
    ['{"value": "text"}', 'text'],
    ['{"value": {"id": 12345678901234567890, "price": 1.50}}', '{"id":12345678901234567890,"price":1.50}'],
    ['{"value": [1, null]}', '[1,null]'],
    ['{"value": 1.0}', '1.0'],
    ['{"value": true}', 'true'],
    ['{"value": null}', null],
    ['{"value": {"base64": "AAAA", "more": 1}}', '{"base64":"AAAA","more":1}'],
  ])('%s', (line, value) => {
    expect(recordOfLine(line).value).toBe(value);
  });

  it('may have its numbers as text', () => {
    const read = recordOfLine('{"value":"x","partition":"2","timestamp":"5"}');
    expect(read).toMatchObject({ partition: 2, timestamp: 5 });
  });

  it('may have headers as an object, and the time in ms', () => {
    const read = recordOfLine('{"value":"x","headers":{"a":"b","n":1.0},"timestamp":5}\r');
    expect(read).toMatchObject({ timestamp: 5, topic: undefined });
    expect(read.headers).toEqual([
      { key: 'a', value: 'b' },
      { key: 'n', value: '1.0' },
    ]);
  });

  it.each([
    ['{"value": "x"', 'is not JSON'],
    ['"x"', 'is no record'],
    ['[{"value":"x"}]', "jq -c '.[]'"],
    ['{"key": "x"}', 'has no "value"'],
    ['{"value": "x", "vaule": 1}', 'has "vaule"'],
    ['{"value": {"base64": "A"}}', 'damaged'],
    ['{"value": "x", "timestamp": "soon"}', 'has the timestamp "soon"'],
    ['{"value": "x", "partition": -1}', 'has the partition -1'],
    ['{"value": "x", "headers": ["a"]}', 'has headers'],
    ['{"value": "x", "topic": 7}', 'has no text as its topic'],
  ])('is refused: %s', (line, text) => {
    expect(() => recordOfLine(line)).toThrow(LineFault);
    expect(() => recordOfLine(line)).toThrow(text);
  });
});

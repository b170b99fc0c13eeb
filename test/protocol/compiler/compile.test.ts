import { describe, expect, it } from 'vitest';
import { decodeMessage, encodeMessage } from '../../../src/protocol/codec.ts';
import { array, int32, message, string } from '../../../src/protocol/schema.ts';

/** Each test gets a new message, so that its codec has never been used. */
function freshMessage() {
  return message(
    { name: 'Fresh', kind: 'data', versions: '0', flexible: 'none' },
    { id: int32('0'), names: array('string', '0'), last: string('0') },
  );
}

const VALUE = { id: 5, names: ['a', 'b'], last: 'c' };

/** Reports whether the failing call ran generated code, by looking for the function's name in the stack. */
function isGenerated(run: () => unknown, name: string): boolean {
  try {
    run();
  } catch (error) {
    return (error as Error).stack?.includes(name) ?? false;
  }
  throw new Error('the call was expected to fail');
}

describe('switching codec implementations', () => {
  it('decoding starts with closures and switches to generated code', () => {
    const fresh = freshMessage();
    const bytes = encodeMessage(fresh, 0, VALUE);
    const cut = () => decodeMessage(fresh, 0, bytes, 0, bytes.length - 1);
    expect(isGenerated(cut, 'decodeFreshV0')).toBe(false);
    for (let use = 0; use < 100; use++) expect(decodeMessage(fresh, 0, bytes)).toEqual(VALUE);
    expect(isGenerated(cut, 'decodeFreshV0')).toBe(true);
  });

  it('encoding starts with closures and switches to generated code', () => {
    const fresh = freshMessage();
    const bad = () => encodeMessage(fresh, 0, { ...VALUE, last: null as never });
    expect(isGenerated(bad, 'encodeFreshV0')).toBe(false);
    const bytes = encodeMessage(fresh, 0, VALUE);
    for (let use = 0; use < 100; use++) expect(encodeMessage(fresh, 0, VALUE)).toEqual(bytes);
    expect(isGenerated(bad, 'encodeFreshV0')).toBe(true);
  });

  it('a large message switches decoding and encoding immediately', () => {
    const fresh = freshMessage();
    const large = { ...VALUE, names: Array<string>(5000).fill('abc') };
    expect(isGenerated(() => encodeMessage(fresh, 0, { ...large, last: null as never }), 'encodeFreshV0')).toBe(true);
    const bytes = encodeMessage(fresh, 0, large);
    expect(isGenerated(() => decodeMessage(fresh, 0, bytes, 0, bytes.length - 1), 'decodeFreshV0')).toBe(true);
    expect(decodeMessage(fresh, 0, bytes)).toEqual(large);
  });
});

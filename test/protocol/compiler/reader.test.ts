import { expect, it } from 'vitest';
import { readText } from '../../../src/protocol/compiler/reader.ts';
import { fc } from '../../support/fast-check.ts';

// Few different bytes and lengths make the strings compete for the same place among the recent ones.
const byte = fc.constantFrom(0, 0x61, 0x62, 0xc3, 0xa9, 0xff);
const text = fc
  .tuple(fc.constantFrom(0, 1, 2, 14, 61, 62, 63, 64), fc.array(byte, { maxLength: 3 }))
  .map(([padding, start]) => Buffer.from([...start, ...Buffer.alloc(padding, 'a')]));

it('decodes each string, whichever were decoded before it', async () => {
  await fc.assert(
    fc.property(fc.array(text, { size: 'medium' }), (texts) => {
      const decoded = texts.map((bytes) => readText(Buffer.concat([Buffer.of(1), bytes]), 1, bytes.length));
      expect(decoded).toEqual(texts.map((bytes) => bytes.toString()));
    }),
  );
});

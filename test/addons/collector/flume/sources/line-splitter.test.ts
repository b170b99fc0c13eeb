/** The lines must not depend on how the stream is cut into chunks. */
import { expect, it } from 'vitest';
import { LineSplitter } from '../../../../../src/addons/collector/flume/sources/line-splitter.ts';

const DATA = Buffer.from('a\r\nb\rc\n\n1234\n123456789\r\r\nend');

it.each([
  [true, ['a', 'b', 'c', '', '1234', '1234…', '5678…', '9', '', 'end']],
  [false, ['a\r', 'b\rc', '', '1234', '1234…', '5678…', '9\r\r', 'end']],
])('splits at every chunk size, with endsAtCr %s', (endsAtCr, expected) => {
  for (let size = 1; size <= DATA.length; size++) {
    const splitter = new LineSplitter(4, endsAtCr);
    const lines = [];
    for (let at = 0; at < DATA.length; at += size) lines.push(...splitter.push(DATA.subarray(at, at + size)));
    expect([...lines, ...splitter.end()].map(({ bytes, isCut }) => `${bytes}${isCut ? '…' : ''}`)).toEqual(expected);
  }
});

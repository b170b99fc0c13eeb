import { expect, it } from 'vitest';
import { formatPositions, parsePositions } from '../../../../src/addons/collector/tail/position-file.ts';

const positions = [
  { inode: '9223372036854775807', pos: 12, file: '/var/log/{"中"}.log' },
  { inode: '-2', pos: 0, file: '/b.log' },
];
const text = formatPositions(positions);

it('keeps inodes that exceed the exact range of a number', () => {
  expect(parsePositions(text)).toEqual({ positions, isComplete: true });
});

it('returns only complete entries from every truncation', () => {
  for (let length = 0; length < text.length; length++) {
    const count = length < text.indexOf(',{') ? 0 : length < text.length - 1 ? 1 : 2;
    expect(parsePositions(text.slice(0, length))).toEqual({ positions: positions.slice(0, count), isComplete: false });
  }
});

import { expect, it } from 'vitest';
import { durationText, parseDurationText } from '../../../src/web/server/duration-text.ts';

it.each([
  [0, '0 s', '0 s'],
  [1_250, '1.3 s', '1.25 s'],
  [300_000, '5 min', '5 min'],
  [3_601_000, '1 h', '1 h 1 s'],
  [253_123_000, '2 d 22 h', '2 d 22 h 18 min 43 s'],
])('writes %i ms as %s, and reads the exact text back in both languages', (ms, short, exact) => {
  expect([durationText(ms, 'en'), durationText(ms, 'en', { isExact: true })]).toEqual([short, exact]);
  expect(parseDurationText(exact, 1)).toBe(ms);
  expect(parseDurationText(durationText(ms, 'zh', { isExact: true }), 1)).toBe(ms);
});

it.each([
  ['30', 1_800_000],
  ['1.5 Hours', 5_400_000],
  [' 3 days ', 259_200_000],
  ['10分钟', 600_000],
  ['', undefined],
  ['-5', undefined],
  ['1 2 h', undefined],
  ['2 h 30', undefined],
  ['2 months', undefined],
])("parses '%s'", (text, ms) => {
  expect(parseDurationText(text, 60_000)).toBe(ms);
});

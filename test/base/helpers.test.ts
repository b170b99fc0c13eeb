/** The small helpers for maps, lists and expected failures. */
import { expect, it } from 'vitest';
import { listExcerpt } from '../../src/base/excerpt.ts';
import { appendTo, getOrCreate } from '../../src/base/maps.ts';
import { unicodeEscape } from '../../src/base/printable.ts';
import { bisect, compareNames } from '../../src/base/sorted.ts';
import { succeeds, tryOr } from '../../src/base/try-or.ts';

it.each([0, '', null, 'value'])('creates the map entry %j only once', (value) => {
  const map = new Map<string, unknown>();
  expect(getOrCreate(map, 'key', () => value)).toBe(value);
  expect(getOrCreate(map, 'key', () => 'other')).toBe(value);
});

it('appends to the list of each key in order', () => {
  const lists = new Map<number, number[]>();
  for (const value of [1, 2, 3]) appendTo(lists, value % 2, value);
  expect(Object.fromEntries(lists)).toEqual({ 0: [2], 1: [1, 3] });
});

it('uses the fallback only if the call throws', () => {
  expect(['null', '{'].map((text) => tryOr(() => JSON.parse(text), 'fallback'))).toEqual([null, 'fallback']);
  expect(['false', '{'].map((text) => succeeds(() => JSON.parse(text)))).toEqual([true, false]);
});

it('sorts names by UTF-16 units', () => {
  expect(['\uffff', 'a', '\u{10000}', 'B'].sort(compareNames)).toEqual(['B', 'a', '\u{10000}', '\uffff']);
  expect(compareNames('a', 'a')).toBe(0);
});

it('finds the first item that is not before a value', () => {
  expect([0, 1, 3, 4, 6].map((value) => bisect([1, 3, 3, 5], (item) => item < value))).toEqual([0, 0, 1, 3, 4]);
  expect(bisect([], () => true)).toBe(0);
});

it('counts the names beyond the limit', () => {
  expect([2, 3].map((limit) => listExcerpt(['a', 'b', 'c'], limit))).toEqual(['a, b and 1 more', 'a, b, c']);
});

it('escapes a character with four hex digits', () => {
  expect(['\x1b', '\u2028'].map(unicodeEscape)).toEqual(['\\u001b', '\\u2028']);
});

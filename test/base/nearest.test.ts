import { describe, expect, it } from 'vitest';
import { nearestWord } from '../../src/base/nearest.ts';

describe('nearestWord', () => {
  const known = ['log.retention.hours', 'log.retention.ms', 'node.id', 'listeners'];
  it.each([
    ['log.retention.hour', 'log.retention.hours'],
    ['log.retnetion.hours', 'log.retention.hours'],
    ['nodeid', 'node.id'],
    ['listener', 'listeners'],
    ['x', undefined],
    ['something.else', undefined],
  ])('%s suggests %s', (word, meant) => expect(nearestWord(word, known)).toBe(meant));
});

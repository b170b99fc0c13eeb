import { expect, it } from 'vitest';
import { brokerConfigsIn, MAX_LIST_LENGTH, MAX_TEXT_LENGTH } from '../../../src/config/rules/misplaced-configs.ts';

const LINE = 'num.partitions=3\n';

it.each([
  ['text', MAX_TEXT_LENGTH, (length: number) => LINE.padEnd(length, '#')],
  ['buffer', MAX_TEXT_LENGTH, (length: number) => Buffer.from(LINE.padEnd(length, '#'))],
  ['list', MAX_LIST_LENGTH, (length: number) => [LINE, ...Array(length - 1).fill('')]],
])('searches a %s only up to its limit', (_, limit, optionOf) => {
  expect(brokerConfigsIn('config', optionOf(limit))).toEqual([['num.partitions', '3']]);
  expect(brokerConfigsIn('config', optionOf(limit + 1))).toEqual([]);
});

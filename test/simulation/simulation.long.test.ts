/** Runs one seed for each cluster shape. `.ci/run` and `npm run simulate` run more. */
import { expect, test } from 'vitest';
import { simulate } from './scenario.ts';
import { SHAPES } from './shapes.ts';

test.each(SHAPES)('a cluster of shape %s keeps its guarantees', async (shape) => {
  const { failure, counts } = await simulate('1', { shape, tiered: false });
  expect(failure).toBeNull();
  expect(counts['acked']).toBeGreaterThan(0);
});

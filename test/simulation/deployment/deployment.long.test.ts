/** Services that are deployed while records flow; `npm run simulate -- deployment` has all the other seeds. */
import { expect, test } from 'vitest';
import { simulateDeployment } from './deployment.ts';

test.each(['12', '110'])('a service handles every record under seed %s', { timeout: 120_000 }, async (seed) => {
  const { failure, counts } = await simulateDeployment(seed);
  expect(failure).toBeNull();
  expect(counts['handled']).toBeGreaterThan(1_000);
});

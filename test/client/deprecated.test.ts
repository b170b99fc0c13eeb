/** Deprecated option names have the same effect as their replacements. */
import { expect, it } from 'vitest';
import { connect } from '../../src/entry/client.ts';

it('applies bootstrapPatienceMs as bootstrapTimeoutMs, and prefers the new name', async () => {
  await using old = connect({ bootstrapPatienceMs: 5 });
  await using both = connect({ bootstrapPatienceMs: 5, bootstrapTimeoutMs: 7 });
  expect([old, both].map(({ admin }) => admin.cluster.settings.bootstrapTimeoutMs)).toEqual([5, 7]);
});

it.each([{ isAlone: true }, { exclusive: true }])('reports %j under both names', async (options) => {
  await using client = connect();
  expect(client.consumer(options).settings).toMatchObject({ exclusive: true, isAlone: true });
});

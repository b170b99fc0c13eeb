import { expect, it } from 'vitest';
import { finishSteps } from '../../../src/base/steps.ts';
import { add, type Harness, ID, init, restart, startCoordinator } from './harness.ts';

const LIMITS = { shards: 1, unpackedBytes: 20_000 };
const COUNT = 2000;

async function leakIds(harness: Harness): Promise<void> {
  for (let index = 0; index < COUNT; index++) await init(harness, { id: `sink-${index}` });
}

function list({ coordinator }: Harness, ...states: string[]): string[] {
  const listed = finishSteps(coordinator.list({ states: new Set(states), producerIds: new Set(), durationMs: -1 }));
  return listed.map(({ transactionalId }) => transactionalId);
}

it('packs finished ids, and still lists, describes and fences them after a failover', async () => {
  const first = await startCoordinator(LIMITS);
  await add(first, await init(first));
  await leakIds(first);
  const harness = await restart(first, LIMITS);
  const { count, bytes } = harness.coordinator.size;
  expect(count).toBe(COUNT + 1);
  expect(bytes / count).toBeLessThan(50);
  expect([new Set(list(harness)).size, list(harness, 'Ongoing')]).toEqual([COUNT + 1, [ID]]);
  const { producerId } = harness.coordinator.describe('sink-7');
  expect(await init(harness, { id: 'sink-7' })).toMatchObject({ producerId, producerEpoch: 1 });
  expect(harness.coordinator.size.count).toBe(COUNT + 1);
});

it('expires packed ids', async () => {
  const harness = await startCoordinator({ ...LIMITS, config: { idExpirationMs: 1000, expirationIntervalMs: 2000 } });
  await leakIds(harness);
  await harness.time.advance(2000);
  expect(harness.coordinator.size).toEqual({ count: 0, bytes: 0 });
});

it('deletes the selected ids, but none that has an open transaction or was used meanwhile', async () => {
  const harness = await startCoordinator(LIMITS);
  await add(harness, await init(harness));
  await leakIds(harness);
  await harness.time.advance(1);
  const deleting = harness.coordinator.deleteIdle((id) => id !== 'sink-1');
  await init(harness, { id: 'sink-1900' });
  expect(await deleting).toHaveLength(COUNT - 2);
  expect(list(await restart(harness, LIMITS)).sort()).toEqual(['sink-1', 'sink-1900', ID]);
});

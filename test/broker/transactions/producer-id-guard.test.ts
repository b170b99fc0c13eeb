import { expect, it } from 'vitest';
import { ProducerIdAllocator } from '../../../src/broker/transactions/producer-id-allocator.ts';
import { ProducerIdGuard } from '../../../src/broker/transactions/producer-id-guard.ts';
import { MetadataDelta } from '../../../src/metadata/delta.ts';
import { EMPTY_IMAGE } from '../../../src/metadata/image.ts';
import { LineLogger } from '../../storage/support.ts';

/** Controllers that have granted no id. */
function newCluster({ isKafka = false } = {}) {
  const logger = new LineLogger();
  const guards: ProducerIdGuard[] = [];
  let image = { ...EMPTY_IMAGE, offset: 0 };
  const requestBlock = async (minProducerId = 0) => {
    await Promise.resolve();
    const first = Math.max(image.nextProducerId, isKafka ? 0 : minProducerId);
    const delta = new MetadataDelta(image);
    image = { ...image, nextProducerId: first + 1000 };
    for (const guard of guards) guard.onMetadataUpdate(delta, image);
    return { first, size: 1000 };
  };
  const startBroker = (next: number) => {
    const checkpoint = {
      next,
      advanceTo(to: number) {
        this.next = Math.max(this.next, to);
      },
    };
    const guard = new ProducerIdGuard({ checkpoint, logger, requestBlock });
    guards.push(guard);
    guard.onMetadataUpdate(new MetadataDelta(EMPTY_IMAGE), image);
    return new ProducerIdAllocator(
      () => guard.nextBlock(),
      () => guard.minProducerId,
    );
  };
  return { startBroker, warnings: () => logger.matching(/Skipping/) };
}

it("grants Kafka's ids in a new cluster", async () => {
  const { startBroker, warnings } = newCluster();
  expect(await Promise.all([startBroker(0).next(), startBroker(0).next()])).toEqual([0, 1000]);
  expect(warnings()).toEqual([]);
});

it.each([false, true])('skips the checkpointed ids (Kafka controllers: %s)', async (isKafka) => {
  expect(await newCluster({ isKafka }).startBroker(9000).next()).toBeGreaterThanOrEqual(9000);
});

it('makes a broker without a checkpoint give up its block once another broker notices the rollback', async () => {
  const { startBroker, warnings } = newCluster();
  const unaware = startBroker(0);
  expect(await unaware.next()).toBe(0);
  startBroker(9000);
  await expect.poll(warnings).toHaveLength(1);
  expect(await unaware.next()).toBeGreaterThanOrEqual(9000);
});

import { expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../src/base/logger.ts';
import type { TieredContext } from '../../../src/broker/tiered/context.ts';
import { Problems } from '../../../src/broker/tiered/problems.ts';
import { UploadRemains } from '../../../src/broker/tiered/upload-remains.ts';
import { SegmentState } from '../../../src/protocol/records/remote-log-events.ts';
import { storedSegment } from './stored-segment.ts';

/** The upload is old enough to be removed. */
function setUp(state: number) {
  const { segment, objects, store } = storedSegment(state);
  const world = { nowMs: 0, isRightStore: true, objects };
  const clock = { monotonicMs: () => world.nowMs, nowMs: () => world.nowMs };
  const context = {
    async checkStore() {
      if (!world.isRightStore) throw new Error('the store lacks its marker');
    },
    store,
    metadata: { sync: async () => {} },
    problems: new Problems({ clock, logger: SILENT_LOGGER, isStopped: () => false, onBug: () => {} }),
    services: { runtime: { clock }, config: { 'remote.log.manager.task.interval.ms': 1 } },
  } as unknown as TieredContext;
  const remains = new UploadRemains(context.services);
  remains.add(segment, 0);
  world.nowMs = 10;
  return { world, run: () => remains.run(context) };
}

it('keeps the objects of a segment that is not deleted', async () => {
  const { world, run } = setUp(SegmentState.COPY_FINISHED);
  await run();
  expect(world.objects.size).toBe(1);
});

it('removes the objects of a deleted segment only once the store passes its check', async () => {
  const { world, run } = setUp(SegmentState.DELETE_FINISHED);
  world.isRightStore = false;
  await run();
  expect(world.objects.size).toBe(1);
  world.isRightStore = true;
  await run();
  expect(world.objects.size).toBe(0);
});

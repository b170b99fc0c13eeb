import { expect, it } from 'vitest';
import type { TieredContext } from '../../../src/broker/tiered/context.ts';
import { deleteSegments } from '../../../src/broker/tiered/segment-deletion.ts';
import { SegmentState } from '../../../src/protocol/records/remote-log-events.ts';
import type { RemoteSegment } from '../../../src/storage/remote/remote-segments.ts';
import { LOG_OBJECT, objectKey } from '../../../src/storage/remote/segment-objects.ts';
import { storedSegment } from './stored-segment.ts';

function setUp(state: number) {
  const { segment, objects, store } = storedSegment(state);
  const world = { nowMs: 0, isLeading: true, duringCheck: () => {}, objects };
  const context = {
    checkStore: async () => world.duringCheck(),
    store,
    metadata: {
      write: async (segments: readonly RemoteSegment[], next: number) => {
        for (const each of segments) each.state = next;
      },
    },
    deletions: { run: (work: () => Promise<void>) => work() },
    services: {
      runtime: { clock: { monotonicMs: () => world.nowMs } },
      replicas: { partitionsOf: () => [{ metrics: {} }] },
    },
    logger: { info: () => {} },
  } as unknown as TieredContext;
  return { segment, world, run: () => deleteSegments(context, [segment], () => world.isLeading) };
}

it('deletes a complete copy in one run', async () => {
  const { segment, world, run } = setUp(SegmentState.COPY_FINISHED);
  await run();
  expect([segment.state, world.objects.size]).toEqual([SegmentState.DELETE_FINISHED, 0]);
});

it('removes an object of an abandoned upload that the store creates after the first removal', async () => {
  const { segment, world, run } = setUp(SegmentState.COPY_STARTED);
  await run();
  await run();
  expect([segment.state, world.objects.size]).toEqual([SegmentState.DELETE_STARTED, 0]);
  world.objects.add(objectKey(segment, LOG_OBJECT));
  world.nowMs += 10_000;
  await run();
  expect([segment.state, world.objects.size]).toEqual([SegmentState.DELETE_FINISHED, 0]);
});

it('deletes nothing if the leadership moves while the store is checked', async () => {
  const { segment, world, run } = setUp(SegmentState.COPY_FINISHED);
  world.duringCheck = () => void Object.assign(world, { isLeading: false });
  await run();
  expect([segment.state, world.objects.size]).toEqual([SegmentState.COPY_FINISHED, 1]);
});

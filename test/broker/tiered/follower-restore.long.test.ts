import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { stateAfter } from '../../../src/broker/tiered/follower-restore.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { RETRY_WINDOW_MS, TAIL_BYTES } from '../../../src/storage/producers/producer-history.ts';
import type { RemoteSegment } from '../../../src/storage/remote/remote-segments.ts';
import { LOG_OBJECT } from '../../../src/storage/remote/segment-objects.ts';
import { OffloadedLog } from '../../storage/remote/offloaded-log.ts';
import { batch, openLog } from '../../storage/support.ts';

const numbered = (baseSequence: number) => batch({ producerId: 7, producerEpoch: 0, baseSequence });

/** Offloads `fillers` large batches, and then eight batches of one producer. */
async function offloaded(perSegment: number, fillers = 0) {
  const logs = new OffloadedLog({ segmentBytes: 1 << 30 });
  onTestFinished(() => logs.remove());
  for (let i = 0; i < fillers; i++) logs.append(batch({ valueBytes: 500_000 }));
  for (let sequence = 0; sequence < 8; sequence++) {
    logs.append(numbered(sequence));
    if ((sequence + 1) % perSegment === 0) logs.log.roll();
  }
  await logs.offload();
  return logs;
}

async function restore(logs: OffloadedLog) {
  const { store, segments, log } = logs;
  const warn = vi.fn();
  const tiered = { context: { store, files: logs.reader().files, logger: { warn } }, partition: log, segments };
  const start = await stateAfter(tiered as never, segments.finished.at(-1) as RemoteSegment);
  const open = () => {
    const opened = openLog(logs.context, join(logs.root, 'follower'), { config: log.config });
    onTestFinished(() => opened.abandon());
    return opened;
  };
  const follower = open();
  follower.restartAfterRemote({ ...start, logStartOffset: 0 });
  return { follower, open, warn };
}

it.each([1, 2, 8])('recognizes retries of remote batches, also after a restart (%i per segment)', async (count) => {
  const { follower, open } = await restore(await offloaded(count));
  for (const opened of [() => follower, open]) {
    const log = opened();
    for (let sequence = 3; sequence < 8; sequence++)
      expect(log.appendAsLeader(numbered(sequence), 1)).toMatchObject({ duplicate: true, baseOffset: sequence });
    log.abandon();
  }
});

it('reads only the tail of a large segment', async () => {
  const logs = await offloaded(8, 40);
  const read = vi.spyOn(logs.store, 'read');
  const { follower } = await restore(logs);
  expect(follower.producers.get(7)?.batches).toHaveLength(5);
  expect(read.mock.calls.reduce((sum, [, { length }]) => sum + length, 0)).toBeLessThan(2 * TAIL_BYTES);
});

it('reads no records that are too old to be retried', async () => {
  const logs = await offloaded(8);
  Object.assign(logs.segments.finished[0] as object, { recordedMs: nodeRuntime.clock.nowMs() - 2 * RETRY_WINDOW_MS });
  const { follower } = await restore(logs);
  expect(follower.producers.get(7)?.batches).toHaveLength(1);
});

it('warns and continues if a segment is lost', async () => {
  const logs = await offloaded(2);
  rmSync(logs.pathOf(logs.segments.finished[2] as RemoteSegment, LOG_OBJECT));
  const { follower, warn } = await restore(logs);
  expect(follower.producers.get(7)?.batches).toHaveLength(2);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('may be written again'));
});

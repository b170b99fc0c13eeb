import { describe, expect, it, onTestFinished } from 'vitest';
import { addSequence } from '../../../src/protocol/batch/batch.ts';
import { BatchBuilder } from '../../../src/protocol/batch/batch-builder.ts';
import { CODEC } from '../../../src/protocol/compression/compression.ts';
import { batch, openLog, removeDirectory, temporaryDirectory, testContext } from '../support.ts';

describe.each(Object.entries(CODEC))('a dropped retry with the codec %s', (_name, compression) => {
  it('is reported only if its records differ, and at most once per second', () => {
    const [context, directory] = [testContext(), temporaryDirectory()];
    const log = openLog(context, directory);
    onTestFinished(() => {
      log.abandon();
      removeDirectory(directory);
    });
    const send = (afterMs: number, ...values: string[]) => {
      context.clock.ms += afterMs;
      const builder = new BatchBuilder({ compression, producerId: 9, producerEpoch: 0, baseSequence: 0 });
      for (const value of values) builder.append({ key: null, value: Buffer.from(value), timestamp: context.clock.ms });
      log.appendAsLeader(builder.seal(), 0);
      return context.logger.matching(/^ERROR Dropped a batch .* offset 0\. .* share the id 9,/).length;
    };
    expect([send(0, 'a', 'b'), send(1, 'a', 'b')]).toEqual([0, 0]);
    expect([send(1_000, 'a', 'c'), send(999, 'a', 'c'), send(1, 'a', 'c')]).toEqual([1, 1, 2]);
    expect(log.logEndOffset).toBe(2);
  });
});

it.each([0, 0x7fff_fffc])('warns of a rejected retry whose batch is no longer known, from sequence %i', (first) => {
  const [context, directory] = [testContext(), temporaryDirectory()];
  const log = openLog(context, directory);
  onTestFinished(() => {
    log.abandon();
    removeDirectory(directory);
  });
  const append = (index: number, records = 1) =>
    log.appendAsLeader(batch({ producerId: 9, producerEpoch: 0, baseSequence: addSequence(first, index), records }), 0);
  const warningsAfter = (afterMs: number, index: number, records = 1) => {
    context.clock.ms += afterMs;
    expect(() => append(index, records)).toThrow(/Out of order/);
    return context.logger.matching(/^WARN Rejected a batch .* producer 9 .* duplicates after offset 6/).length;
  };
  for (let index = 0; index < 7; index++) append(index);
  // Neither a gap nor another batch with a known sequence number is a retry.
  expect([warningsAfter(0, 8), warningsAfter(0, 6, 2)]).toEqual([0, 0]);
  expect([warningsAfter(0, 1), warningsAfter(999, 1), warningsAfter(1, 0)]).toEqual([1, 1, 2]);
});

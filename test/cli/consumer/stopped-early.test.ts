/** A stopped console consumer exits immediately and does not skip any record. */
import { expect, it } from 'vitest';
import type { StopReason } from '../../../src/cli/command.ts';
import { BulkOutput } from '../../../src/cli/consumer/bulk-output.ts';
import { consumeTo } from '../../../src/cli/consumer/consume.ts';
import { PrintedOffsets } from '../../../src/cli/consumer/printed-offsets.ts';
import { BatchBuilder } from '../../../src/protocol/batch/batch-builder.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { commandContext, MemoryOutput, runTool } from '../../support/run-tool.ts';

it.each([
  ['SIGINT', 130],
  ['SIGTERM', 143],
] as const)('exits on %s while it is looking for a broker', async (signal, exitCode) => {
  let isOver = false;
  // The signal is repeated because the command installs its handler at an unknown time.
  const press = (stop: (why: StopReason) => void) => {
    stop(signal);
    if (!isOver) setImmediate(press, stop);
  };
  const argv = ['console-consumer', '--bootstrap-server', '127.0.0.1:1', '--topic', 'x'];
  const run = await runTool(argv, { mode: 'strict', onStart: (stop) => setImmediate(press, stop) });
  isOver = true;
  expect(run).toMatchObject({ stdout: '', exitCode, stderr: expect.stringContaining('Processed a total of 0') });
});

it('leaves records that arrive after the stop to the next member of its group', async () => {
  const builder = new BatchBuilder();
  builder.append({ key: null, value: Buffer.from('late'), headers: [], timestamp: 0 });
  const piece = {
    topic: 't',
    partition: 0,
    offset: 0,
    nextOffset: 1,
    records: builder.seal(),
    leaderEpoch: 0,
    aborted: [],
  };
  const progress = { count: 0, stopped: false, quiet: false };
  const marks: number[] = [];
  const consumer = {
    cluster: { runtime: nodeRuntime },
    settings: { checkCrcs: true },
    nextBatches: async (waitMs: number) => {
      if (waitMs === 0) return undefined;
      progress.stopped = true;
      return piece;
    },
    recycle: () => undefined,
    markConsumed: (_place: unknown, offset: number) => marks.push(offset),
  } as never;
  const output = new MemoryOutput({});
  await consumeTo({
    context: commandContext({ output }),
    ...{ consumer, progress, maxMessages: -1, timeoutMs: -1, skipErrors: false },
    formatter: () => undefined,
    printed: new PrintedOffsets(new BulkOutput(output), consumer),
  });
  expect([progress.count, marks]).toEqual([0, [0]]);
});

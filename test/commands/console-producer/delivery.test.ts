/** console-producer counts every unacknowledged record as undelivered, however the command ends. */
import { beforeEach, describe, expect, it } from 'vitest';
import type { Input } from '../../../src/cli/input.ts';
import type { BulkWriter } from '../../../src/client/producer/bulk-writer.ts';
import type { Producer } from '../../../src/client/producer/producer.ts';
import type { BulkResult } from '../../../src/client/producer/record.ts';
import { LineDelivery } from '../../../src/commands/console-producer/delivery.ts';
import { unreadLines } from '../../../src/commands/console-producer/unread-lines.ts';
import { ManualTime } from '../../support/manual-time.ts';
import { commandContext, MemoryOutput } from '../../support/run-tool.ts';

let time: ManualTime;
let output: MemoryOutput;
let acknowledge: (result: Partial<BulkResult>) => void;
/** Resolves the `close` call of the fake producer. */
let idle: PromiseWithResolvers<void>;
let wake: () => void;

/** An input that delivers the chunks one by one, and then blocks until it is stopped. */
function waiting(...chunks: string[]): Input {
  const left = chunks.values();
  const stopped = Promise.withResolvers<number>();
  return {
    isTerminal: false,
    read: (target, at) => {
      const { value } = left.next();
      return value === undefined ? stopped.promise : target.write(value, at);
    },
    stop: () => stopped.resolve(0),
  };
}

/** Creates a delivery whose producer accepts `room` records. */
function delivery(input: Input, { room = 100, mode = 'default' as 'default' | 'strict' } = {}): LineDelivery {
  let aborted: Error | undefined;
  const value = () => room-- > 0;
  const bulk: BulkWriter = {
    tick: () => {},
    value,
    record: value,
    batch: () => false,
    room: () =>
      new Promise((_, reject) => {
        wake = () => reject(aborted);
      }),
  };
  const producer = {
    settings: { maxRequestBytes: 1 << 20 },
    bulk: async (_: string, heard: (result: BulkResult) => void) => {
      acknowledge = (result) => heard({ topic: 't', partition: 0, count: 1, error: null, ...result, baseOffset: 0 });
      return bulk;
    },
    close: () => idle.promise,
    abort: (error: Error) => {
      aborted = error;
      wake();
      idle.resolve();
    },
  } as unknown as Producer;
  const runtime = { clock: time, timers: time };
  const context = commandContext({ mode, output, runtime, input });
  return new LineDelivery({
    context,
    producer,
    topic: 't',
    parser: undefined,
    chunks: undefined,
    inBackground: () => undefined,
    syncError: undefined,
    onFirstFailure: () => {},
  });
}

/** Waits until all pending callbacks have run. */
const settled = () => new Promise((resolve) => setImmediate(resolve));

beforeEach(() => {
  time = new ManualTime();
  output = new MemoryOutput({});
  idle = Promise.withResolvers();
  wake = () => {};
});

describe('a stopped delivery', () => {
  it('reports the records in flight, and counts those that are not acknowledged in time', async () => {
    const given = delivery(waiting('one\ntwo\nthree\n'));
    const running = given.run();
    await settled();
    acknowledge({ count: 1 });
    given.stop();
    time.advance(500);
    expect(output.errors).toMatch(/^kts: 2 records not acknowledged yet/);
    time.advance(5_000);
    await running;
    expect(given).toMatchObject({ delivered: 1, undelivered: 2 });
    expect(given.firstError?.message).toBe('no broker acknowledged the records in time');
  });

  it('counts lines that were read but did not fit into the buffer', async () => {
    const given = delivery(waiting('one\ntwo\nthree\nfour\n'), { room: 1, mode: 'strict' });
    const running = given.run();
    await settled();
    given.stop();
    time.advance(5_000);
    await settled();
    time.advance(500);
    await running;
    expect([given.delivered, given.undelivered]).toEqual([0, 4]);
    expect(output.errors).toMatch(/^WARN 4 records/);
  });

  it('prints nothing if every record was delivered', async () => {
    const given = delivery(waiting('one\n'));
    const running = given.run();
    await settled();
    acknowledge({ count: 1 });
    given.stop();
    idle.resolve();
    await running;
    time.advance(6_000);
    expect([given.undelivered, output.errors]).toEqual([0, '']);
  });
});

it('reports a rejection once while the input is still open', async () => {
  const given = delivery(waiting('one\ntwo\n'));
  const running = given.run();
  await settled();
  const error = new Error('Topic authorization failed.');
  acknowledge({ error });
  acknowledge({ error });
  expect(output.errors).toBe('');
  time.advance(1_000);
  expect(output.errors).toBe('kts: delivery is failing: Topic authorization failed.\n');
  given.stop();
  idle.resolve();
  await running;
});

it('fails the records already read when it gives up on an address', async () => {
  const given = delivery(waiting('one\n'));
  expect(given.giveUp(new Error('early'))).toBe(false);
  const running = given.run();
  await settled();
  expect(given.giveUp(new Error('unknown host'))).toBe(true);
  time.advance(1_000);
  await running;
  expect(given.undelivered).toBe(1);
  expect(given.firstError?.message).toBe('unknown host');
});

describe('unread lines', () => {
  const timers = { timers: { after: (_: number, run: () => void) => setImmediate(run) } };
  const count = (input: Input) => unreadLines(input, timers as unknown as Parameters<typeof unreadLines>[1]);

  it('are counted to the end of the input', async () => {
    const chunks = ['one\ntw', 'o\nthree', ''].values();
    const read = (target: Buffer, at: number) => target.write(chunks.next().value ?? '', at);
    expect(await count({ isTerminal: false, read, stop: () => {} })).toEqual({ lines: 3, isCut: false });
  });

  it('are not waited for', async () => {
    expect(await count(waiting('one\ntwo\n'))).toEqual({ lines: 2, isCut: true });
  });
});

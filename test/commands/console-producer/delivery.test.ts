/** What console-producer knows of its records at the end: what no broker has acknowledged is counted, however it ended. */
import { beforeEach, describe, expect, it } from 'vitest';
import type { BulkWriter, Producer } from '../../../src/client/producer/producer.ts';
import type { BulkResult } from '../../../src/client/producer/record.ts';
import { Delivery } from '../../../src/commands/console-producer/delivery.ts';
import { unreadLines } from '../../../src/commands/console-producer/unread-lines.ts';
import type { Input } from '../../../src/console/input.ts';
import { ManualTime } from '../../support/manual-time.ts';
import { commandContext, MemoryOutput } from '../../support/run-tool.ts';

let time: ManualTime;
let output: MemoryOutput;
let acknowledge: (result: Partial<BulkResult>) => void;
/** Ends the waiting of a producer that is closed. */
let idle: PromiseWithResolvers<void>;
let wake: () => void;

/** Chunks come one by one; then nothing, until it is stopped. */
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

/** Takes `room` records. */
function delivery(input: Input, { room = 100, mode = 'default' as 'default' | 'strict' } = {}): Delivery {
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
    bulk: async (_: string, heard: (result: BulkResult) => void) => {
      acknowledge = (result) => heard({ topic: 't', partition: 0, count: 1, error: null, ...result });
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
  return new Delivery({
    context,
    producer,
    topic: 't',
    parser: undefined,
    pieces: undefined,
    inBackground: () => undefined,
    syncError: undefined,
    onFirstFailure: () => {},
  });
}

/** Everything that is ready has run. */
const settled = () => new Promise((resolve) => setImmediate(resolve));

beforeEach(() => {
  time = new ManualTime();
  output = new MemoryOutput({});
  idle = Promise.withResolvers();
  wake = () => {};
});

describe('a producer that is stopped', () => {
  it('tells what is under way, and counts what no broker has acknowledged in time', async () => {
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

  it('counts lines that were read and found no room', async () => {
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

  it('says nothing when everything has arrived', async () => {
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

it('is told of a refusal while the input goes on, and once', async () => {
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

it('an address that is given up ends the records that were read', async () => {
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

describe('lines that nobody will send', () => {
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

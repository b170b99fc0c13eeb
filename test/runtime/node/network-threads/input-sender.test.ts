import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { newRingMemory } from '../../../../src/runtime/node/network-threads/byte-ring.ts';
import {
  BULK_BYTES,
  FLUSH_BYTES,
  INCOMPLETE_MS,
  InputSender,
} from '../../../../src/runtime/node/network-threads/input-sender.ts';
import { Mailbox } from '../../../../src/runtime/node/network-threads/mailbox.ts';
import type { Command, Report } from '../../../../src/runtime/node/network-threads/messages.ts';
import { nodeTimers } from '../../../../src/runtime/node/node-timers.ts';

let nextTurn: (() => void)[];
let timers: [delayMs: number, run: () => void][];

beforeEach(() => {
  [nextTurn, timers] = [[], []];
  vi.spyOn(nodeTimers, 'soon').mockImplementation((run) => void nextTurn.push(run));
  vi.spyOn(nodeTimers, 'after').mockImplementation((delayMs, run) => {
    timers.push([delayMs, run]);
    return { cancel() {} };
  });
});

afterEach(() => {
  vi.restoreAllMocks();
});

function endTurn(): void {
  for (const run of nextTurn.splice(0)) run();
}

/** `batches` has the messages that the event loop has been sent, with the length of their bytes. */
function thread() {
  const batches: string[][] = [];
  const textOf = (report: Report) =>
    report[0] === 'data' ? `${report[1]}: ${mailbox.outgoing.view(report[2]).length}` : report[0];
  const port = { on() {}, postMessage: ([, reports]: [number, Report[]]) => batches.push(reports.map(textOf)) };
  const memory = { outgoing: newRingMemory(), incoming: newRingMemory() };
  const mailbox = new Mailbox<Report, Command>({ port: port as never, ...memory, receive() {} });
  return { batches, mailbox, sender: new InputSender(mailbox) };
}

it('sends small frames at the end of their turn', () => {
  const { batches, sender } = thread();
  sender.send(1, Buffer.alloc(10), true);
  sender.send(2, Buffer.alloc(20), true);
  endTurn();
  expect(batches).toEqual([['1: 10', '2: 20']]);
});

it('holds the parts of a frame until the last one has arrived', () => {
  const { batches, sender } = thread();
  for (const isLast of [false, false, true]) {
    sender.send(1, Buffer.alloc(100), isLast);
    endTurn();
  }
  expect(batches).toEqual([['1: 300']]);
});

it('sends a frame that stays incomplete after a delay, each time', () => {
  const { batches, sender } = thread();
  for (const size of [4, 5]) {
    sender.send(1, Buffer.alloc(size), false);
    expect(timers).toEqual([[INCOMPLETE_MS, expect.any(Function)]]);
    timers.pop()?.[1]();
  }
  expect(batches).toEqual([['1: 4'], ['1: 5']]);
});

it('collects large frames until a turn reads little', () => {
  const { batches, sender } = thread();
  for (const id of [1, 2]) {
    sender.send(id, Buffer.alloc(BULK_BYTES), true);
    endTurn();
  }
  expect(batches).toEqual([]);
  endTurn();
  expect(batches).toEqual([[`1: ${BULK_BYTES}`, `2: ${BULK_BYTES}`]]);
  expect(nextTurn).toEqual([]);
});

it('holds only a limited number of bytes', () => {
  const { batches, sender } = thread();
  for (let sent = 0; sent < 2 * FLUSH_BYTES; sent += BULK_BYTES) sender.send(1, Buffer.alloc(BULK_BYTES), false);
  expect(batches).toEqual([[`1: ${FLUSH_BYTES}`], [`1: ${FLUSH_BYTES}`]]);
});

it('sends held bytes before the end of their connection', () => {
  const { batches, mailbox, sender } = thread();
  sender.send(1, Buffer.alloc(10), false);
  mailbox.post(['peer-end', 1]);
  endTurn();
  expect(batches).toEqual([['1: 10', 'peer-end']]);
});

/** Responses that are built and encoded in slices, tested over connections. */

import { beforeEach, expect, it, vi } from 'vitest';
import { oneStep, type Steps } from '../../../src/base/steps.ts';
import { SlicedResponse } from '../../../src/network/server/handler.ts';
import { RejectionLog } from '../../../src/network/server/rejection-log.ts';
import { SharedResponses } from '../../../src/network/server/shared-responses.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { decodeResponseFrame, encodeResponseFrame } from '../../../src/protocol/frames.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import { listGroupsResponse } from '../../../src/protocol/messages/list-groups.ts';
import { produceResponse } from '../../../src/protocol/messages/produce.ts';
import {
  idsOf,
  type ListAnswer,
  listFrame,
  type ProduceAnswer,
  produceFrame,
  ServerHarness,
  settled,
} from './server-harness.ts';

let h: ServerHarness;
/** The steps that each request has taken, by correlation id. */
let progress: number[];

/** Each step takes a quarter of a slice. */
async function serve(count: number, end: () => Steps<void> = function* () {}): Promise<void> {
  function* build(id: number): Steps<ProduceAnswer> {
    for (let step = 1; step <= count; step++) {
      progress[id] = step;
      h.time.sleep(0.25);
      yield;
    }
    yield* end();
    return { responses: [{ name: 'built', partitionResponses: [] }] };
  }
  h.behaviour.produce = ({ correlationId }) => new SlicedResponse(() => build(correlationId));
  await h.serve();
}

function send(frame: Buffer) {
  const client = h.dial();
  client.send(frame);
  return client;
}

const topicsOf = (frames: Buffer[]) =>
  frames.map((frame) => decodeResponseFrame(produceResponse, 7, frame).body.responses.length);

beforeEach(() => {
  h = new ServerHarness();
  progress = [];
});

it('sends a short response at once', async () => {
  await serve(2);
  expect(topicsOf(send(produceFrame(0)).frames())).toEqual([1]);
});

it('serves other clients between the slices of a long response', async () => {
  await serve(100);
  const heavy = send(produceFrame(0));
  expect([idsOf(send(listFrame(1)).frames()), progress]).toEqual([[1], [4]]);
  await settled();
  expect(topicsOf(heavy.frames())).toEqual([1]);
});

it('builds only four long responses at a time', async () => {
  let whenFirstEnded: number[] | undefined;
  await serve(100, function* () {
    whenFirstEnded ??= [...progress];
    yield;
  });
  const clients = [0, 1, 2, 3, 4, 5].map((id) => send(produceFrame(id)));
  await settled();
  expect(whenFirstEnded?.map((steps) => steps > 4)).toEqual([true, true, true, true, false, false]);
  expect(clients.flatMap((client) => idsOf(client.frames()))).toEqual([0, 1, 2, 3, 4, 5]);
});

it('keeps nothing of a response that must wait, and lets applications take turns', async () => {
  const started: number[] = [];
  const inProgress = new Set<number>();
  function* build(id: number): Steps<ProduceAnswer> {
    inProgress.add(id);
    started.push(id);
    try {
      for (let step = 0; step < 20; step++) yield void h.time.sleep(0.25);
    } finally {
      inProgress.delete(id);
    }
    return { responses: [] };
  }
  h.behaviour.produce = ({ correlationId }) => new SlicedResponse(() => build(correlationId));
  await h.serve();
  const clients = Array.from({ length: 11 }, (_, id) => send(produceFrame(id, 0, id < 10 ? `flood-${id}` : 'quiet')));
  expect([...inProgress]).toEqual([0, 1, 2, 3]);
  started.length = 0;
  await settled();
  expect(started).toEqual([4, 10, 5, 6, 7, 8, 9]);
  expect(clients.map((client) => client.frames().length)).toEqual(clients.map(() => 1));
});

it('does not queue a short response behind long ones after it has awaited a promise', async () => {
  await serve(100);
  for (const id of [0, 1, 2, 3]) send(produceFrame(id));
  let whenResumed = 0;
  function* short(): Steps<ProduceAnswer> {
    yield Promise.resolve();
    whenResumed = Math.max(...progress);
    return { responses: [] };
  }
  h.behaviour.produce = () => new SlicedResponse(() => short());
  const client = send(produceFrame(4));
  await settled();
  expect(idsOf(client.frames())).toEqual([4]);
  expect(whenResumed).toBeLessThan(100);
});

it('sends the error response if a later slice throws', async () => {
  await serve(100, () => {
    throw new KafkaError(42, 'invalid');
  });
  const client = send(produceFrame(0));
  await settled();
  expect(topicsOf(client.frames())).toEqual([0]);
});

it('abandons the response of a client that has disconnected', async () => {
  await serve(1000);
  send(produceFrame(0)).server.destroy();
  await settled();
  expect(progress[0]).toBeLessThan(1000);
});

it('encodes the large response of an ordinary handler in slices, in order, and records its error', async () => {
  const groups = Array.from({ length: 2000 }, (_, i) => ({ groupId: `g${i}`, protocolType: '' }));
  const errorCode = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
  h.behaviour.list = ({ correlationId }) =>
    correlationId === 0 ? { errorCode, groups } : { errorCode: 0, groups: [] };
  const rejections = new RejectionLog(h.time);
  const responded = vi.spyOn(rejections, 'responded');
  await h.serve({ rejections });
  const heavy = send(Buffer.concat([listFrame(0), listFrame(1)]));
  expect([idsOf(send(listFrame(2)).frames()), heavy.frames()]).toEqual([[2], []]);
  groups.length = 0;
  await settled();
  const responses = heavy.frames().map((frame) => decodeResponseFrame(listGroupsResponse, 0, frame).body);
  expect(responses.map((response) => response.groups.length)).toEqual([2000, 0]);
  expect(responded).toHaveBeenCalledOnce();
});

it('keeps only four large responses in memory, and sends further ones at once', async () => {
  h.behaviour.list = () => ({ errorCode: 0, groups: new Array(2000).fill({ groupId: 'g', protocolType: '' }) });
  await h.serve();
  const sentAtOnce = () => Array.from({ length: 6 }, (_, id) => idsOf(send(listFrame(id)).frames())).flat();
  expect(sentAtOnce()).toEqual([4, 5]);
  await settled();
  expect(sentAtOnce()).toEqual([4, 5]);
});

it('builds a shared response once, and gives each client its own correlation id', async () => {
  const groups = Array.from({ length: 5000 }, (_, i) => ({ groupId: `g${i}`, protocolType: '' }));
  const build = vi.fn(() => oneStep(() => ({ errorCode: 0, groups })));
  const shared = new SharedResponses<ListAnswer>({ clock: h.time, timers: h.time }, listGroupsResponse);
  h.behaviour.list = ({ apiVersion }) => new SlicedResponse(() => shared.get('all', apiVersion, build));
  await h.serve();
  const versions = [0, 0, 3, 3, 0];
  const clients = versions.map((version, id) => send(listFrame(id, version)));
  clients.shift()?.own.destroy();
  await settled();
  for (const [index, client] of clients.entries()) {
    const expected = encodeResponseFrame(listGroupsResponse, versions[index + 1] as number, index + 1, {
      errorCode: 0,
      groups,
    });
    expect(client.frames().map((frame) => frame.equals(expected.subarray(4)))).toEqual([true]);
  }
  expect(build).toHaveBeenCalledTimes(2);
});

it('keeps sharing its responses when more kinds are asked for than it keeps', async () => {
  const shared = new SharedResponses<ListAnswer>({ clock: h.time, timers: h.time }, listGroupsResponse);
  const built: string[] = [];
  for (const key of [...'abcdefghi'.repeat(2)]) {
    shared.get(key, 0, () => {
      built.push(key);
      return oneStep(() => ({ errorCode: 0, groups: [] }));
    });
  }
  expect(built.join('')).toBe('abcdefghii');
  await settled();
});

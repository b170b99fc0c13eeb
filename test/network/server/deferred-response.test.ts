/** Responses that become ready at the end of an event loop turn, tested over connections. */
import v8 from 'node:v8';
import vm from 'node:vm';
import { beforeEach, expect, it } from 'vitest';
import { AssertionFailure } from '../../../src/base/assert.ts';
import { DeferredResponse, type HandlerResult } from '../../../src/network/server/handler.ts';
import { idsOf, listFrame, type ProduceAnswer, produceFrame, ServerHarness, settled } from './server-harness.ts';

let h: ServerHarness;
let later: DeferredResponse<ProduceAnswer>[];
/** The buffers that hold the request frames. */
let memories: ArrayBufferLike[];
let compute: () => HandlerResult<ProduceAnswer> | Promise<HandlerResult<ProduceAnswer>>;

beforeEach(async () => {
  h = new ServerHarness();
  later = [];
  memories = [];
  compute = () => ({ responses: [] });
  h.behaviour.produce = ({ frame }) => {
    memories.push(frame.buffer);
    const answer = new DeferredResponse(() => compute());
    later.push(answer);
    return answer;
  };
  await h.serve();
});

function endTurn(): void {
  for (const answer of later.splice(0)) answer.due();
}

it('are sent together and in order, and unblock later requests', async () => {
  const client = h.dial();
  client.send(Buffer.concat([produceFrame(1), produceFrame(2), listFrame(3), produceFrame(4)]));
  expect(later).toHaveLength(2);
  const [first, second] = later.splice(0);
  second?.due();
  await settled();
  expect(client.server.writes).toBe(0);
  first?.due();
  await settled();
  expect([idsOf(client.frames()), client.server.writes]).toEqual([[1, 2, 3], 1]);
  endTurn();
  await settled();
  expect(idsOf(client.frames())).toEqual([4]);
  expect(h.server.memory.requests.bytes).toBe(0);
});

it('are sent before a closing server closes the connection', async () => {
  const client = h.dial();
  client.send(Buffer.concat([produceFrame(1), produceFrame(2)]));
  endTurn();
  const closed = h.server.close(1000);
  await settled();
  expect([idsOf(client.frames()), client.isClosed]).toEqual([[1, 2], true]);
  await closed;
});

it("keep the request's buffer if the client disconnects first", async () => {
  const [gone, other] = [h.dial(), h.dial()];
  gone.send(produceFrame(1, 5000));
  gone.server.close();
  await settled();
  other.send(produceFrame(2, 5000));
  expect(new Set(memories).size).toBe(2);
  endTurn();
  await settled();
  expect([idsOf(other.frames()), h.server.memory.requests.bytes]).toEqual([[2], 0]);
  // The buffers of completed requests are reused.
  other.send(produceFrame(3, 5000));
  expect(memories[2]).toBe(memories[1]);
});

it.each([
  [
    'is thrown',
    () => {
      throw new AssertionFailure('planted');
    },
  ],
  ['rejects', () => Promise.reject(new AssertionFailure('planted'))],
])('become an error response if one %s, without blocking others', async (_, fail) => {
  const client = h.dial();
  client.send(Buffer.concat([produceFrame(1), produceFrame(2)]));
  const good = compute;
  compute = () => {
    compute = good;
    return fail();
  };
  endTurn();
  await settled();
  expect([idsOf(client.frames()), h.bugs]).toMatchObject([[1, 2], [{ message: 'planted' }]]);
});

it('are freed by the next minor garbage collection after they are sent', async () => {
  v8.setFlagsFromString('--expose-gc');
  const collectYoung = vm.runInNewContext('() => gc({ type: "minor" })');
  const client = h.dial();
  const bytesOfOne = 100_000;
  h.behaviour.produce = () => {
    const memory = new ArrayBuffer(bytesOfOne);
    const answer = new DeferredResponse(() => ({ responses: [], throttleTimeMs: memory.byteLength }));
    later.push(answer);
    return answer;
  };
  const before = process.memoryUsage().arrayBuffers;
  for (let sent = 0; sent < 200; sent++) {
    client.send(produceFrame(sent));
    endTurn();
    await settled();
    // They are freed by the collection after the one that finds them.
    if (sent % 20 === 19) collectYoung();
  }
  expect(client.frames()).toHaveLength(200);
  expect((process.memoryUsage().arrayBuffers - before) / bytesOfOne).toBeLessThan(100);
});

/** The channel to the active controller, over links that the test controls. */
import v8 from 'node:v8';
import vm from 'node:vm';
import { describe, expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../src/base/logger.ts';
import { PLAINTEXT } from '../../../src/network/client/channel-security.ts';
import { type Link, LinkError, type LinkOptions } from '../../../src/network/client/link.ts';
import { handlerTable, type RequestContext } from '../../../src/network/server/handler.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { encodeResponseFrame } from '../../../src/protocol/frames.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import {
  allocateProducerIdsRequest,
  allocateProducerIdsResponse,
} from '../../../src/protocol/messages/allocate-producer-ids.ts';
import { createTopicsResponse } from '../../../src/protocol/messages/create-topics.ts';
import type { EnvelopeRequest } from '../../../src/protocol/messages/envelope.ts';
import { LocalControllerChannel } from '../../../src/server/channel/local-controller-channel.ts';
import {
  type ControllerAddress,
  RemoteControllerChannel,
} from '../../../src/server/channel/remote-controller-channel.ts';
import { ManualTime } from '../../support/manual-time.ts';

v8.setFlagsFromString('--expose-gc');
const collectGarbage = vm.runInNewContext('gc') as () => void;

type Answer = (value: unknown, api: number, version: number) => unknown;

const GONE = new LinkError('the broker closed the connection');
const OK = { throttleTimeMs: 0, errorCode: 0, producerIdStart: 1000, producerIdLen: 1000 };
const NOT_ME = { ...OK, errorCode: ErrorCode.NOT_CONTROLLER };

/** Nodes by port. Each one responds, refuses connections (if absent) or stays silent until its links are closed. */
class World {
  readonly time = new ManualTime();
  readonly nodes = new Map<number, Answer>();
  /** Nodes that accept connections and never respond. */
  readonly hung = new Set<number>();
  readonly opened: number[] = [];
  readonly closed: number[] = [];
  readonly asked: string[] = [];
  /** The highest API version that the nodes support. */
  maxVersion = Number.POSITIVE_INFINITY;
  active: ControllerAddress | null = null;
  readonly channel: RemoteControllerChannel;

  constructor(local: LocalControllerChannel | null = null, repeatsInEachEpoch = false) {
    this.channel = new RemoteControllerChannel({
      nodeId: 7,
      locate: () => this.active,
      local,
      runtime: { clock: this.time, timers: this.time } as never,
      security: PLAINTEXT,
      openLink: (options) => this.#open(options),
      logger: SILENT_LOGGER,
      retryTimeoutMs: 1000,
      requestTimeoutMs: 300,
      connectTimeoutMs: 100,
      repeatsInEachEpoch,
    });
  }

  leads(id: number): void {
    this.active = { id, host: 'localhost', port: id };
    this.channel.controllerChanged();
  }

  async #open({ address: { host, port }, onClosed }: LinkOptions): Promise<Link> {
    this.opened.push(port);
    if (!this.nodes.has(port)) throw Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
    if (this.hung.has(port)) await new Promise(() => {});
    let isOpen = true;
    const lost = Promise.withResolvers<never>();
    lost.promise.catch(() => {});
    const close = (): void => {
      if (!isOpen) return;
      isOpen = false;
      this.closed.push(port);
      lost.reject(GONE);
      onClosed?.(GONE);
    };
    return {
      address: { host, port },
      isOpen: true,
      version: (which, limit = 0) =>
        this.maxVersion < 0 ? undefined : Math.min(limit, which.request.validVersions?.max ?? 0),
      send: (which, version, value) => {
        this.asked.push(`${port} ${which.request.name}`);
        const reply = this.nodes.get(port) as Answer;
        const given = Promise.resolve(reply(value, which.request.apiKey, version)) as Promise<never>;
        return Promise.race([given, lost.promise]).catch((error: unknown) => {
          if (error === GONE) close();
          throw error;
        });
      },
      range: (apiKey) => (apiKey === 19 ? { min: 2, max: 7 } : undefined),
      sendPrepared: () => Promise.reject(GONE),
      sendPreparedWithoutResponse: () => Promise.reject(GONE),
      close,
    };
  }

  allocate(isWanted?: () => boolean) {
    const value = { brokerId: 7, brokerEpoch: 5 };
    return this.channel.send(allocateProducerIdsRequest, allocateProducerIdsResponse, 0, value, isWanted);
  }

  /** Runs pending promises and advances time in steps. */
  async pass(ms: number): Promise<void> {
    for (let left = ms; left >= 0; left -= 10) {
      await new Promise<void>((resolve) => setImmediate(resolve));
      if (left > 0) this.time.advance(Math.min(10, left));
    }
  }
}

describe('a request', () => {
  it('goes to the leader over a single connection', async () => {
    const world = new World();
    world.nodes.set(1, () => OK);
    world.leads(1);
    expect(await world.allocate()).toEqual(OK);
    await world.allocate();
    expect(world.opened).toEqual([1]);
    expect(world.asked).toEqual(['1 AllocateProducerIdsRequest', '1 AllocateProducerIdsRequest']);
  });

  it('waits for a leader and is sent as soon as one is known', async () => {
    const world = new World();
    world.nodes.set(1, () => OK);
    const reply = world.allocate();
    await world.pass(200);
    expect(world.opened).toEqual([]);
    world.leads(1);
    expect(await reply).toEqual(OK);
  });

  it('can be cancelled at any stage', async () => {
    for (const stage of ['between two tries', 'while the connection opens']) {
      const world = new World();
      world.nodes.set(1, () => NOT_ME).set(2, () => OK);
      world.leads(1);
      let isWanted = true;
      const reply = world.allocate(() => isWanted);
      const rejected = expect(reply).rejects.toMatchObject({ code: ErrorCode.REQUEST_TIMED_OUT });
      if (stage === 'between two tries') await world.pass(0);
      isWanted = false;
      const asked = world.asked.length;
      world.leads(2);
      await world.pass(50);
      await rejected;
      expect(world.asked).toHaveLength(asked);
    }
  });

  it('is resent to the new controller after NOT_CONTROLLER', async () => {
    const world = new World();
    world.nodes.set(1, () => NOT_ME).set(2, () => OK);
    world.leads(1);
    const reply = world.allocate();
    await world.pass(0);
    world.leads(2);
    expect(await reply).toEqual(OK);
    expect(world.opened).toEqual([1, 2]);
  });

  it('is resent when the connection is lost or cannot be opened', async () => {
    const world = new World();
    let left = 2;
    world.nodes.set(1, () => (left-- > 0 ? Promise.reject(GONE) : OK));
    world.leads(1);
    const reply = world.allocate();
    await world.pass(0);
    const node = world.nodes.get(1) as Answer;
    world.nodes.delete(1);
    await world.pass(100);
    world.nodes.set(1, node);
    await world.pass(200);
    expect(await reply).toEqual(OK);
    expect(world.asked).toHaveLength(3);
  });

  it('does not wait for a previous leader whose connection is still open', async () => {
    const world = new World();
    world.nodes.set(1, () => new Promise(() => {})).set(2, () => OK);
    world.leads(1);
    const reply = world.allocate();
    await world.pass(0);
    world.leads(2);
    await world.pass(100);
    expect(await reply).toEqual(OK);
    expect(world.closed).toEqual([1]);
  });

  it('that reports state does not wait on a stale connection to a re-elected controller', async () => {
    for (const repeatsInEachEpoch of [true, false]) {
      const world = new World(null, repeatsInEachEpoch);
      world.nodes.set(1, () => new Promise(() => {}));
      world.leads(1);
      const reply = world.allocate();
      await world.pass(0);
      world.nodes.set(1, () => OK);
      world.leads(1);
      await world.pass(50);
      expect(world.asked).toHaveLength(repeatsInEachEpoch ? 2 : 1);
      if (repeatsInEachEpoch) expect(await reply).toEqual(OK);
      else reply.catch(() => {});
    }
  });

  it("does not wait for such a node's ApiVersions response either", async () => {
    const world = new World();
    world.nodes.set(1, () => OK).set(2, () => OK);
    world.hung.add(1);
    world.leads(1);
    const reply = world.allocate();
    await world.pass(0);
    world.leads(2);
    await world.pass(50);
    expect(await reply).toEqual(OK);
    expect(world.opened).toEqual([1, 2]);
  });

  it('fails with REQUEST_TIMED_OUT and the reason when it times out', async () => {
    const world = new World();
    world.leads(1);
    const failure = world.allocate().catch((error: unknown) => error);
    await world.pass(1200);
    expect(await failure).toMatchObject({
      code: ErrorCode.REQUEST_TIMED_OUT,
      message: expect.stringContaining('refused'),
    });
  });

  it('fails immediately when the node stops', async () => {
    const world = new World();
    const failure = world.allocate().catch((error: unknown) => error);
    await world.pass(0);
    world.channel.close();
    expect(await failure).toMatchObject({ code: ErrorCode.NOT_CONTROLLER });
    await expect(world.allocate()).rejects.toMatchObject({ code: ErrorCode.NOT_CONTROLLER });
  });

  it('is rejected if the controller does not support it', async () => {
    const world = new World();
    world.nodes.set(1, () => OK);
    world.maxVersion = -1;
    world.leads(1);
    await expect(world.allocate()).rejects.toMatchObject({ code: ErrorCode.UNSUPPORTED_VERSION });
  });

  it('stays in process while the local controller leads, and uses the network otherwise', async () => {
    let responses = 0;
    const row = {
      apiKey: 67,
      name: 'AllocateProducerIds',
      request: allocateProducerIdsRequest,
      response: allocateProducerIdsResponse,
      minVersion: 0,
      maxVersion: 0,
      ordering: 'serial' as const,
      isLookup: false,
      handle: () => {
        if (responses++ > 0) throw new KafkaError(ErrorCode.NOT_CONTROLLER, 'not any more');
        return OK;
      },
      errorResponse: (_request: unknown, errorCode: number) => ({ ...OK, errorCode }),
    };
    const local = new LocalControllerChannel({ table: handlerTable([row as never]), listenerName: 'C', nodeId: 7 });
    const world = new World(local);
    world.nodes.set(2, () => ({ ...OK, producerIdStart: 5000 }));
    world.leads(7);
    expect(await world.allocate()).toEqual(OK);
    const reply = world.allocate();
    await world.pass(0);
    world.leads(2);
    expect(await reply).toMatchObject({ producerIdStart: 5000 });
    expect(world.opened).toEqual([2]);
  });

  it('does not leak responses from the local controller, which is called every two seconds', async () => {
    const world = new World({ send: async () => OK } as never);
    world.leads(7);
    const heapAfter = async (requests: number): Promise<number> => {
      for (let i = 0; i < requests; i++) await world.allocate();
      collectGarbage();
      return process.memoryUsage().heapUsed;
    };
    const before = await heapAfter(1_000);
    expect((await heapAfter(20_000)) - before).toBeLessThan(2_000_000);
  });

  it('to the local controller is aborted when the node stops', async () => {
    const world = new World({ send: () => new Promise(() => {}) } as never);
    world.leads(7);
    const reply = world.allocate();
    world.channel.close();
    await expect(reply).rejects.toThrow('the node is stopping');
  });
});

describe("the controller's supported versions", () => {
  it('are known after the first request and reset when the leader changes', async () => {
    const world = new World();
    world.nodes.set(1, () => OK);
    expect(world.channel.versionsOf(19)).toBe(null);
    world.leads(1);
    await world.allocate();
    expect(world.channel.versionsOf(19)).toEqual({ min: 2, max: 7 });
    expect(world.channel.versionsOf(99)).toBe(undefined);
    world.leads(2);
    expect(world.channel.versionsOf(19)).toBe(null);
  });
});

describe('a forwarded request', () => {
  const frame = Buffer.from('a request with its header');
  const context = {
    apiVersion: 7,
    correlationId: 12,
    frame,
    principal: { type: 'User', name: 'alice' },
    clientAddress: '10.0.0.9',
  } as unknown as RequestContext;

  it("is sent unchanged with principal and address, and returns the controller's response", async () => {
    const world = new World();
    const seen: EnvelopeRequest[] = [];
    const topics = [{ name: 't', errorCode: ErrorCode.TOPIC_ALREADY_EXISTS, errorMessage: 'there', configs: [] }];
    const inner = encodeResponseFrame(createTopicsResponse, 7, 12, { throttleTimeMs: 0, topics });
    world.nodes.set(1, (value) => {
      seen.push(value as EnvelopeRequest);
      return { responseData: inner.subarray(4), errorCode: 0 };
    });
    world.leads(1);
    const reply = await world.channel.forward(context, createTopicsResponse);
    expect(reply.topics[0]).toMatchObject({ name: 't', errorCode: ErrorCode.TOPIC_ALREADY_EXISTS });
    expect(seen[0]?.requestData).toEqual(frame);
    expect([...(seen[0]?.clientHostAddress ?? [])]).toEqual([10, 0, 0, 9]);
    expect(String(seen[0]?.requestPrincipal)).toContain('alice');
  });

  it('finds the next controller when the envelope returns NOT_CONTROLLER', async () => {
    const world = new World();
    const inner = encodeResponseFrame(createTopicsResponse, 7, 12, { throttleTimeMs: 0, topics: [] });
    world.nodes.set(1, () => ({ responseData: null, errorCode: ErrorCode.NOT_CONTROLLER }));
    world.nodes.set(2, () => ({ responseData: inner.subarray(4), errorCode: 0 }));
    world.leads(1);
    const reply = world.channel.forward(context, createTopicsResponse);
    await world.pass(0);
    world.leads(2);
    expect(await reply).toMatchObject({ topics: [] });
  });

  it('hides inter-node errors from the client', async () => {
    const world = new World();
    world.nodes.set(1, () => ({ responseData: null, errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED }));
    world.leads(1);
    await expect(world.channel.forward(context, createTopicsResponse)).rejects.toMatchObject({
      code: ErrorCode.UNKNOWN_SERVER_ERROR,
    });
  });
});

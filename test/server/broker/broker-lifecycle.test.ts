/** The broker lifecycle against a scripted controller. */
import { describe, expect, it } from 'vitest';
import { createLogger } from '../../../src/base/logger.ts';
import type { ControllerChannel } from '../../../src/broker/services.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import { brokerHeartbeatRequest } from '../../../src/protocol/messages/broker-heartbeat.ts';
import { BrokerLifecycle } from '../../../src/server/broker/broker-lifecycle.ts';
import { ManualTime } from '../../support/manual-time.ts';

interface Heartbeat {
  readonly brokerEpoch: number;
  readonly currentMetadataOffset: number;
  readonly wantFence: boolean;
  readonly wantShutDown: boolean;
  readonly cordonedLogDirs: readonly string[] | null;
}

const FENCED = { errorCode: 0, isCaughtUp: false, isFenced: true, shouldShutDown: false };
const CAUGHT_UP = { ...FENCED, isCaughtUp: true };
const UNFENCED = { ...CAUGHT_UP, isFenced: false };

class World {
  readonly time = new ManualTime();
  readonly heartbeats: Heartbeat[] = [];
  /** Whether each request is still wanted. */
  readonly wanted: (() => boolean)[] = [];
  readonly lines: string[] = [];
  registrations = 0;
  appliedOffset = 5;
  metadataVersion = 30;
  isQuorumGone = false;
  /** The controller's response. An error is thrown, and no value means that it never responds. */
  register: () => unknown = () => ({ errorCode: 0, brokerEpoch: 10 + this.registrations });
  heartbeat: (request: Heartbeat) => unknown = () => UNFENCED;
  readonly lifecycle: BrokerLifecycle;

  constructor() {
    const send = async (
      request: { apiKey: number },
      _response: unknown,
      _version: number,
      value: unknown,
      isWanted: () => boolean = () => true,
    ) => {
      if (request.apiKey !== brokerHeartbeatRequest.apiKey) {
        this.registrations++;
        return this.register();
      }
      this.heartbeats.push(value as Heartbeat);
      this.wanted.push(isWanted);
      return this.heartbeat(value as Heartbeat);
    };
    this.lifecycle = new BrokerLifecycle({
      runtime: { clock: this.time, timers: this.time } as never,
      logger: createLogger({ name: 'x', nowMs: () => this.time.nowMs(), write: (line) => this.lines.push(line) }),
      channel: { send, forward: () => Promise.reject(new Error('not here')) } as unknown as ControllerChannel,
      registration: {
        brokerId: 1,
        clusterId: 'c',
        incarnationId: 'i',
        listeners: [],
        features: [],
        rack: null,
        logDirs: [],
        previousBrokerEpoch: -1,
      },
      heartbeatIntervalMs: 2000,
      heartbeatTimeoutMs: 3000,
      registrationTimeoutMs: 60_000,
      shutdownTimeoutMs: 300_000,
      onClusterTime: () => {},
      appliedOffset: () => this.appliedOffset,
      offlineLogDirs: () => [],
      replicaLogs: () => [],
      cordonedLogDirs: () => ['JEXY6aqzQY-32P5TStzaFg'],
      metadataVersion: () => this.metadataVersion,
      describeQuorum: () => 'no leader is known (1@host:9093)',
      whenRejected: new Promise(() => {}),
      isQuorumGone: async () => this.isQuorumGone,
    });
  }

  async pass(ms: number): Promise<void> {
    for (let left = ms; left >= 0; left -= 10) {
      for (let i = 0; i < 3; i++) await new Promise<void>((resolve) => setImmediate(resolve));
      if (left > 0) this.time.advance(10);
    }
  }

  async running(): Promise<void> {
    const started = this.lifecycle.start().then(() => this.lifecycle.unfence());
    await this.pass(50);
    await started;
    this.heartbeats.length = 0;
  }
}

describe('startup', () => {
  it('registers, heartbeats quickly until caught up, then asks to be unfenced', async () => {
    const world = new World();
    const responses = [FENCED, FENCED, CAUGHT_UP, { ...CAUGHT_UP }, UNFENCED];
    world.heartbeat = () => responses.shift() ?? UNFENCED;
    const started = world.lifecycle.start();
    await world.pass(30);
    await started;
    expect(world.heartbeats.map(({ wantFence }) => wantFence)).toEqual([true, true, true]);
    const unfenced = world.lifecycle.unfence();
    await world.pass(20);
    await unfenced;
    expect(world.heartbeats.slice(3).map(({ wantFence }) => wantFence)).toEqual([false, false]);
    expect(world.heartbeats.at(-1)).toMatchObject({ brokerEpoch: 11, currentMetadataOffset: 5 });
  });

  it('retries a rejected registration and logs each reason once', async () => {
    const world = new World();
    world.register = () => {
      if (world.registrations < 4) return { errorCode: ErrorCode.DUPLICATE_BROKER_REGISTRATION, brokerEpoch: -1 };
      if (world.registrations < 6) throw new KafkaError(ErrorCode.REQUEST_TIMED_OUT, 'nobody leads');
      return { errorCode: 0, brokerEpoch: 44 };
    };
    world.heartbeat = () => CAUGHT_UP;
    const started = world.lifecycle.start();
    await world.pass(3000);
    await started;
    expect(world.lifecycle.brokerEpoch).toBe(44);
    const rejections = world.lines.filter((line) => line.includes('Unable to register'));
    expect(rejections.map((line) => line.replace(/.*because (.*) \(.*\n?/, '$1').trim())).toEqual([
      'the controller returned error DUPLICATE_BROKER_REGISTRATION',
      'nobody leads',
    ]);
  });

  it('periodically logs what it is waiting for', async () => {
    const world = new World();
    world.register = () => new Promise(() => {});
    void world.lifecycle.start();
    await world.pass(11_000);
    const told = world.lines.filter((line) => line.includes('Waiting to be registered: no leader is known'));
    expect(told).toHaveLength(2);
    world.lifecycle.stop();
  });

  it.each([
    [
      'immediately on a fatal error',
      ErrorCode.INCONSISTENT_CLUSTER_ID,
      50,
      'INCONSISTENT_CLUSTER_ID; its log.dirs belong to cluster c',
    ],
    ['after the registration timeout', ErrorCode.DUPLICATE_BROKER_REGISTRATION, 62_000, 'could not be registered'],
  ])('fails %s', async (_what, errorCode, ms, text) => {
    const world = new World();
    world.register = () => ({ errorCode, brokerEpoch: -1 });
    const failure = world.lifecycle.start().catch((error: unknown) => error as Error);
    await world.pass(ms);
    expect(String(((await failure) as Error).message)).toContain(text);
  });

  it('stops waiting once it has failed', async () => {
    const world = new World();
    world.register = () => ({ errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID, brokerEpoch: -1 });
    await expect(world.lifecycle.start()).rejects.toThrow(/INCONSISTENT_CLUSTER_ID/);
    expect(world.time.timerCount).toBe(0);
  });

  it('ends when the node is stopped', async () => {
    const world = new World();
    world.heartbeat = () => FENCED;
    const failure = world.lifecycle.start().catch((error: unknown) => error);
    await world.pass(20);
    world.lifecycle.stop();
    await world.pass(20);
    expect(await failure).toMatchObject({ code: ErrorCode.BROKER_NOT_AVAILABLE });
  });
});

describe('a running broker', () => {
  it('heartbeats at its interval, sooner after a failure and immediately after a change', async () => {
    const world = new World();
    await world.running();
    await world.pass(4000);
    expect(world.heartbeats).toHaveLength(2);
    world.heartbeat = () => {
      throw new KafkaError(ErrorCode.REQUEST_TIMED_OUT, 'nobody leads');
    };
    world.lifecycle.sendHeartbeatNow();
    await world.pass(300);
    expect(world.heartbeats.length).toBeGreaterThan(4);
    world.lifecycle.stop();
  });

  it('reports cordoned directories once all controllers support them', async () => {
    const world = new World();
    world.metadataVersion = 29;
    await world.running();
    await world.pass(2500);
    expect(world.heartbeats.at(-1)?.cordonedLogDirs).toBeNull();
    world.metadataVersion = 30;
    await world.pass(2500);
    expect(world.heartbeats.at(-1)?.cordonedLogDirs).toHaveLength(1);
  });

  it('registers again when the controller no longer knows it', async () => {
    const world = new World();
    await world.running();
    world.heartbeat = ({ brokerEpoch }) =>
      brokerEpoch === 11 ? { ...FENCED, errorCode: ErrorCode.STALE_BROKER_EPOCH } : UNFENCED;
    await world.pass(2500);
    expect(world.registrations).toBe(2);
    expect(world.lifecycle.brokerEpoch).toBe(12);
    expect(world.heartbeats.at(-1)).toMatchObject({ brokerEpoch: 12, wantFence: false });
    world.lifecycle.stop();
  });
});

describe('a controlled shutdown', () => {
  it('heartbeats until the controller allows it', async () => {
    const world = new World();
    await world.running();
    let asked = 0;
    world.heartbeat = () => ({ ...UNFENCED, shouldShutDown: ++asked === 3 });
    const released = world.lifecycle.controlledShutdown();
    await world.pass(200);
    await released;
    expect(world.heartbeats.map(({ wantShutDown }) => wantShutDown)).toEqual([true, true, true]);
  });

  it('sends no other heartbeats during or after it, which would unfence the broker', async () => {
    const world = new World();
    await world.running();
    const responses = [Promise.withResolvers<unknown>(), Promise.withResolvers<unknown>()];
    let asked = 0;
    world.heartbeat = () => responses[asked++]?.promise ?? { ...UNFENCED, shouldShutDown: asked > 3 };
    world.lifecycle.sendHeartbeatNow();
    const released = world.lifecycle.controlledShutdown();
    // The request in flight completes, and new metadata arrives that includes this broker's shutdown.
    world.lifecycle.sendHeartbeatNow();
    responses[0]?.resolve(UNFENCED);
    await world.pass(2500);
    world.lifecycle.sendHeartbeatNow();
    responses[1]?.resolve(UNFENCED);
    await world.pass(100);
    await released;
    world.lifecycle.sendHeartbeatNow();
    await world.pass(5000);
    expect(world.heartbeats.map(({ wantShutDown }) => wantShutDown)).toEqual([false, true, true, true]);
  });

  it('cancels the previous heartbeat, which may be waiting for another controller', async () => {
    const world = new World();
    await world.running();
    world.heartbeat = ({ wantShutDown }) =>
      wantShutDown ? { ...UNFENCED, shouldShutDown: true } : new Promise(() => {});
    world.lifecycle.sendHeartbeatNow();
    const earlier = world.wanted.at(-1) as () => boolean;
    expect(earlier()).toBe(true);
    const released = world.lifecycle.controlledShutdown();
    expect(earlier()).toBe(false);
    expect(world.wanted.at(-1)?.()).toBe(true);
    await world.pass(100);
    await released;
  });

  it('cancels a pending request to be unfenced', async () => {
    const world = new World();
    world.heartbeat = ({ wantShutDown }) => (wantShutDown ? FENCED : CAUGHT_UP);
    const starting = world.lifecycle.start();
    await world.pass(20);
    await starting;
    world.heartbeat = () => FENCED;
    const unfenced = expect(world.lifecycle.unfence()).rejects.toMatchObject({
      code: ErrorCode.BROKER_NOT_AVAILABLE,
    });
    await world.pass(50);
    world.heartbeats.length = 0;
    const released = world.lifecycle.controlledShutdown();
    await world.pass(100);
    expect(new Set(world.heartbeats.map(({ wantShutDown }) => wantShutDown))).toEqual(new Set([true]));
    world.heartbeat = () => ({ ...FENCED, shouldShutDown: true });
    await world.pass(100);
    await Promise.all([released, unfenced]);
  });

  it('does not register again because of an earlier heartbeat', async () => {
    const world = new World();
    await world.running();
    const before = Promise.withResolvers<unknown>();
    world.heartbeat = ({ wantShutDown }) => (wantShutDown ? UNFENCED : before.promise);
    world.lifecycle.sendHeartbeatNow();
    const { registrations } = world;
    const released = world.lifecycle.controlledShutdown();
    before.resolve({ ...FENCED, errorCode: ErrorCode.STALE_BROKER_EPOCH });
    await world.pass(100);
    expect(world.registrations).toBe(registrations);
    world.heartbeat = () => ({ ...UNFENCED, shouldShutDown: true });
    await world.pass(100);
    await released;
  });

  it('ends when no controller responds for a few seconds', async () => {
    const world = new World();
    await world.running();
    world.heartbeat = () => {
      throw new KafkaError(ErrorCode.REQUEST_TIMED_OUT, 'nobody leads');
    };
    const ended = world.lifecycle.controlledShutdown();
    await world.pass(6000);
    await ended;
    expect(world.lines.some((line) => line.includes('Skipping the controlled shutdown'))).toBe(true);
  });

  it('ends immediately when too many controllers are down to elect a leader', async () => {
    const world = new World();
    await world.running();
    world.isQuorumGone = true;
    world.heartbeat = () => new Promise(() => {});
    const ended = world.lifecycle.controlledShutdown();
    await world.pass(600);
    await ended;
    expect(world.lines.some((line) => line.includes('The controllers are unreachable'))).toBe(true);
  });
});

import { describe, expect, it } from 'vitest';
import { BrokerConfig } from '../../src/config/broker-config.ts';
import {
  describeBudget,
  memoryShares,
  memoryWarnings,
  planMemory,
  poolAdvice,
} from '../../src/config/memory-budget.ts';

const MIB = 2 ** 20;
const NODE = {
  'process.roles': 'broker,controller',
  'node.id': '1',
  listeners: 'PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093',
  'controller.listener.names': 'CONTROLLER',
  'controller.quorum.voters': '1@localhost:9093',
};

function plan(limitMib: number | null, keys: Readonly<Record<string, number | string>> = {}, services = 0) {
  const given = Object.entries({ ...NODE, ...keys }).map(([name, value]) => [name, String(value)] as const);
  const config = BrokerConfig.from(new Map(given));
  const limitBytes = limitMib === null ? null : limitMib * MIB;
  const budget = planMemory(config, { limitBytes, services });
  const warnings = memoryWarnings(budget, config, limitBytes);
  return { budget, config, warnings, shares: memoryShares(budget, config), line: describeBudget(budget, config) };
}

describe('the memory budget', () => {
  it('comes from the key, the container or the default, in that order', () => {
    const lines = [plan(1024, { 'kts.memory.bytes': 300 * MIB }), plan(256), plan(null)].map(({ line }) => line);
    expect(lines.map((line) => line.split('). ')[0])).toEqual([
      'The memory budget is 300 MiB (kts.memory.bytes',
      "The memory budget is 256 MiB (the container's limit",
      'The memory budget is 512 MiB (the default; see kts.memory.bytes',
    ]);
  });

  it("is divided between the node's brokers and services", () => {
    const { budget, warnings } = plan(1024, { 'kts.brokers': 3 }, 2);
    const usedBytes = 3 * budget.brokerBytes + 2 * budget.serviceBytes;
    expect([Math.ceil(usedBytes / MIB), warnings]).toEqual([1024, []]);
  });

  it("keeps Kafka's defaults in a large container, and its largest request without one", () => {
    expect(plan(8192).shares).toMatchObject({ compactionBytes: 128 * MIB, largestRequestBytes: 100 * MIB });
    expect(plan(null).shares.largestRequestBytes).toBe(100 * MIB);
  });

  it.each(
    [192, 256, 512, 1024, 4096, 65_536].flatMap(
      (mib) =>
        [
          [mib, false],
          [mib, true],
        ] as const,
    ),
  )('divides %d MiB into shares that add up (tiered storage: %s)', (mib, isTiered) => {
    const { shares } = plan(mib, { 'remote.log.storage.system.enable': String(isTiered) });
    const buffers = [
      2 * shares.requestBytes,
      shares.responseBytes,
      shares.listingBytes,
      shares.socketBytes,
      shares.replicationBytes,
      shares.compactionBytes,
      isTiered ? shares.remoteCacheBytes : 0,
    ];
    expect(buffers.reduce((sum, bytes) => sum + bytes, shares.stateBytes)).toBe((mib - 96) * MIB);
    const borrowed = [shares.largestRequestBytes, shares.pendingWriteBytes, shares.connections * 16 * 1024];
    expect(Math.max(...borrowed)).toBeLessThan(shares.stateBytes);
  });

  it('lets one key raise or remove the limit of the pool', () => {
    const pools: Record<string, number>[] = [
      {},
      { 'kts.memory.state.bytes': 100 * MIB },
      { 'kts.memory.state.bytes': -1 },
    ];
    expect(pools.map((keys) => plan(256, keys).shares.stateBytes)).toEqual([
      70 * MIB,
      100 * MIB,
      Number.POSITIVE_INFINITY,
    ]);
    expect(() => plan(256, { 'kts.memory.state.bytes': 100 })).toThrow('kts.memory.state.bytes');
  });

  it.each([
    [128, 0],
    [256, 0],
    [512, 3],
    [2048, 1],
  ])('advises a limit that gives %d MiB with %d services a larger pool', (mib, services) => {
    const { budget, config, shares } = plan(mib, {}, services);
    const wantedBytes = 3 * shares.stateBytes;
    const advisedMib = Number(
      /container's memory limit to (\d+) MiB/.exec(poolAdvice(budget, config, wantedBytes))?.[1],
    );
    expect(plan(advisedMib, {}, services).shares.stateBytes).toBeGreaterThanOrEqual(wantedBytes - 16);
  });

  it('rejects a key that is too small', () => {
    expect(() => plan(null, { 'kts.memory.bytes': 256 })).toThrow('kts.memory.bytes=256 is too small for this node');
  });

  it('warns of a container that is too small, and uses the smallest shares', () => {
    const { warnings, shares } = plan(128, {}, 1);
    expect(warnings).toEqual([expect.stringMatching(/limit of 128 MiB is too small.* at least 240 MiB$/)]);
    expect(shares).toEqual(plan(192).shares);
  });

  it("warns of a key above the container's limit", () => {
    expect(plan(256, { 'kts.memory.bytes': 512 * MIB }).warnings).toEqual([
      expect.stringContaining('limit of 256 MiB'),
    ]);
  });

  it("follows an explicit key, even with Kafka's default value, and warns if it cannot fit", () => {
    const { shares, warnings } = plan(256, { 'log.cleaner.dedupe.buffer.size': 128 * MIB });
    expect(shares.compactionBytes).toBe(128 * MIB);
    expect(warnings).toEqual([expect.stringContaining('no room for log.cleaner.dedupe.buffer.size=134217728')]);
    expect(plan(256, { 'log.cleaner.dedupe.buffer.size': 32 * MIB }).warnings).toEqual([]);
  });

  it("has room by default for the request limit in Kafka's sample configuration", () => {
    const { shares, warnings } = plan(null, { 'socket.request.max.bytes': 100 * MIB });
    expect([shares.largestRequestBytes, warnings]).toEqual([100 * MIB, []]);
  });

  it('lets a permitted batch fit into a request, and warns if that needs too much', () => {
    const { shares, warnings } = plan(256, { 'message.max.bytes': 80 * MIB });
    expect([shares.largestRequestBytes, warnings]).toEqual([81 * MIB, [expect.stringContaining('message.max.bytes')]]);
  });

  it('lets one service take what the others do not need', () => {
    expect(plan(512, {}, 3).budget.maxServiceBytes).toBe(224 * MIB);
  });

  it.each([-1, 0])('chooses the request memory if queued.max.request.bytes is %d', (bytes) => {
    expect(plan(256, { 'queued.max.request.bytes': bytes }).shares.requestBytes).toBe(10 * MIB);
  });
});

import { promises } from 'node:dns';
import { describe, expect, it, vi } from 'vitest';
import { BrokerConfig } from '../../../src/config/broker-config.ts';
import { memoryShares, planMemory } from '../../../src/config/memory-budget.ts';
import type { RequestServer } from '../../../src/network/server/request-server.ts';
import { canonicalHostName } from '../../../src/runtime/net/host-names.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import type { Sockets } from '../../../src/runtime/runtime.ts';
import { NodeListeners } from '../../../src/server/listeners/node-listeners.ts';
import { NODE } from '../../config/node-properties.ts';
import { LineLogger } from '../../storage/support.ts';
import { certificatePath, PASSWORD } from '../../support/certificates/certificates.ts';
import { ManualTime } from '../../support/manual-time.ts';
import { MemorySockets } from '../../support/memory-sockets.ts';

async function bound(more: Readonly<Record<string, string>> = {}, onListen = (): unknown => null) {
  const logger = new LineLogger();
  const asked: Parameters<Sockets['listen']>[0][] = [];
  const time = new ManualTime();
  const sockets = new MemorySockets();
  const listen: Sockets['listen'] = (options, accept) => {
    asked.push(options);
    onListen();
    return sockets.listen(options, accept);
  };
  const runtime = {
    clock: time,
    timers: time,
    sockets: { listen, connect: sockets.connect },
    files: nodeRuntime.files,
  };
  const config = BrokerConfig.from(new Map([...NODE, ...Object.entries(more)]));
  const listeners = new NodeListeners({
    config,
    memory: memoryShares(planMemory(config, { limitBytes: null, services: 0 }), config),
    runtime: runtime as never,
    logger,
    hostname: 'localhost',
    features: () => ({ supported: [], finalizedEpoch: -1, finalized: [] }),
    versionsOfController: () => null,
    clusterId: () => 'c',
    quorum: () => ({}) as never,
    isServing: () => true,
    loadController: () => {},
    onBug: (failure) => {
      throw failure;
    },
  });
  await listeners.bind();
  return { listeners, asked, warnings: logger.lines.filter((line) => line.startsWith('WARN')) };
}

describe('the listeners of a node', () => {
  it('use the largest backlog unless one is configured', async () => {
    expect((await bound()).asked.map(({ backlog }) => backlog)).toEqual([65_535, 65_535]);
    const few = await bound({ 'socket.listen.backlog.size': '7' });
    expect(few.asked.map(({ backlog }) => backlog)).toEqual([7, 7]);
  });

  it('open in one turn, so that no client arrives before the node has its APIs', async () => {
    let turns = 0;
    const opened = await bound(
      {
        listeners: 'PLAINTEXT://:9092,TLS://:9094,CONTROLLER://:9093',
        'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,TLS:SSL,CONTROLLER:SSL',
        'ssl.keystore.location': certificatePath('node.jks'),
        'ssl.keystore.password': PASSWORD,
      },
      () => setImmediate(() => turns++),
    );
    expect(opened.asked).toHaveLength(3);
    expect(turns).toBe(0);
  });

  it("advertise the machine's full name if they have no host", async () => {
    const { listeners } = await bound({ listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093' });
    const host = await canonicalHostName('localhost');
    expect(listeners.advertised()).toEqual([{ name: 'PLAINTEXT', host, port: 9092, securityProtocol: 0 }]);
  });

  it('warn once if other machines can reach them unprotected', async () => {
    const listeners = 'PLAINTEXT://10.0.0.1:9092,LOCAL://127.0.0.1:9094,CONTROLLER://:9093';
    const map = 'PLAINTEXT:PLAINTEXT,LOCAL:PLAINTEXT,CONTROLLER:PLAINTEXT';
    const open = await bound({ listeners, 'listener.security.protocol.map': map });
    expect(open.warnings).toEqual([
      expect.stringMatching(
        /Every client that reaches PLAINTEXT \(10\.0\.0\.1:9092\) and CONTROLLER \(.*:9093\) from another/,
      ),
    ]);
    expect((await bound({ listeners: 'PLAINTEXT://localhost:9092,CONTROLLER://[::1]:9093' })).warnings).toEqual([]);
  });

  it('do not open with a limit for an unresolvable host', async () => {
    await expect(bound({ 'max.connections.per.ip.overrides': 'no.such.invalid:5' })).rejects.toThrow(
      'max.connections.per.ip.overrides: cannot resolve no.such.invalid',
    );
  });

  it('keep the newest limits, however long earlier names take to resolve', async () => {
    const { listeners } = await bound();
    const limits = vi.spyOn(listeners.servers[0] as RequestServer, 'limits', 'set');
    const limited = (more: Readonly<Record<string, string>>) =>
      listeners.reconfigure(BrokerConfig.from(new Map([...NODE, ...Object.entries(more)])));
    await Promise.all([
      limited({ 'max.connections.per.ip.overrides': '127.0.0.2:5', 'max.connections': '1' }),
      limited({ 'max.connections': '1000' }),
    ]);
    expect(limits.mock.lastCall).toMatchObject([{ maxConnections: 1000, perIpOverrides: new Map() }]);
  });

  it("keep a host's limit while its name cannot be resolved", async () => {
    const lookup = vi.spyOn(promises, 'lookup').mockResolvedValue([{ address: '10.0.0.7', family: 4 }] as never);
    const overrides = { 'max.connections.per.ip.overrides': 'monitor.test:500' };
    const { listeners } = await bound(overrides);
    const limits = vi.spyOn(listeners.servers[0] as RequestServer, 'limits', 'set');
    lookup.mockRejectedValue(new Error('EAI_AGAIN'));
    await listeners.reconfigure(BrokerConfig.from(new Map([...NODE, ...Object.entries(overrides)])));
    lookup.mockRestore();
    expect(limits.mock.lastCall?.[0].perIpOverrides).toEqual(new Map([['10.0.0.7', 500]]));
  });
});

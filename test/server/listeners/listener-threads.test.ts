import { describe, expect, it, vi } from 'vitest';
import { createLogger } from '../../../src/base/logger.ts';
import { BrokerConfig } from '../../../src/config/broker-config.ts';
import { isIneffective } from '../../../src/config/keys/ineffective-keys.ts';
import type { NetworkThreadOptions } from '../../../src/runtime/runtime.ts';
import { openListenerThreads } from '../../../src/server/listeners/listener-threads.ts';

function configOf(more: Record<string, string> = {}): BrokerConfig {
  const properties = {
    'process.roles': 'broker,controller',
    'node.id': '1',
    listeners: 'PLAINTEXT://localhost:9092,SSL://localhost:9094,CONTROLLER://localhost:9093',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:SSL',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': '1@localhost:9093',
    ...more,
  };
  return BrokerConfig.from(new Map(Object.entries(properties)));
}

async function open(cores: number, more: Record<string, string> = {}, obstacle?: string) {
  const lines: string[] = [];
  const state = { config: configOf(more) };
  const openNetworkThreads = vi.fn(async (_: NetworkThreadOptions) => obstacle ?? { count: 0, close: () => {} });
  const result = await openListenerThreads({
    runtime: { coreCount: () => cores, openNetworkThreads },
    logger: createLogger({ name: 'test', nowMs: () => 0, write: (line) => lines.push(line) }),
    config: () => state.config,
    maxDefaultThreads: 3,
  });
  return { listeners: result?.listeners, options: openNetworkThreads.mock.calls[0]?.[0], lines, state };
}

describe('openListenerThreads', () => {
  it("uses threads for the broker's TLS listeners on four cores, and leaves one core to the event loop", async () => {
    const { listeners, options, lines } = await open(4, { 'num.network.threads': '8' });
    expect([listeners, options?.maxThreads()]).toEqual([['SSL'], 3]);
    expect(lines).toEqual([expect.stringContaining('INFO Using network threads for SSL')]);
  });

  it('uses none on three cores, and says why', async () => {
    const { listeners, lines } = await open(3);
    expect([listeners, lines]).toEqual([undefined, [expect.stringContaining('at least 4 cores')]]);
  });

  it('follows the mode, whatever the number of cores', async () => {
    const always = await open(1, { 'kts.network.threads.mode': 'always' });
    expect([always.listeners, always.options?.maxThreads()]).toEqual([['PLAINTEXT', 'SSL', 'CONTROLLER'], 1]);
    expect((await open(16, { 'kts.network.threads.mode': 'never' })).listeners).toBeUndefined();
  });

  it('follows a change of num.network.threads', async () => {
    const { options, state } = await open(16);
    state.config = configOf({ 'num.network.threads': '6' });
    expect(options?.maxThreads()).toBe(6);
  });

  it('warns if the threads were asked for but are not available, and logs their failures', async () => {
    const { listeners, lines } = await open(8, { 'kts.network.threads.mode': 'always' }, 'they need Node.js');
    expect([listeners, lines]).toEqual([undefined, [expect.stringMatching(/WARN .* not used: they need Node.js/)]]);
    const running = await open(8);
    running.options?.onFailure(new Error('out of memory'), 2);
    expect(running.lines.at(-1)).toContain(
      'ERROR A network thread has failed, which closed 2 connections: out of memory',
    );
  });

  it('counts num.network.threads as ineffective only if no listener may use threads', () => {
    const configs = [configOf(), configOf({ 'kts.network.threads.mode': 'never' })];
    expect(configs.map((config) => isIneffective('num.network.threads', '8', config))).toEqual([false, true]);
  });
});

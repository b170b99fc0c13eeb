import { describe, expect, it } from 'vitest';
import { Handshakes } from '../../../src/network/server/handshakes.ts';
import type { Connection, ServerTls } from '../../../src/runtime/runtime.ts';
import { ManualTime } from '../../support/manual-time.ts';
import { MemoryConnection } from '../../support/memory-sockets.ts';
import { Recorder, settled } from './server-harness.ts';

const TLS: ServerTls = { clientAuth: 'none' };

/** A client whose handshake ends on the test's command, or when its connection closes. */
class Client extends MemoryConnection {
  state: 'waiting' | 'underway' | 'done' | 'failed' = 'waiting';
  finish = (): void => {};
  #fail = (_: Error): void => {};

  constructor() {
    super('10.0.0.1', 1, 2);
    this.peer = new MemoryConnection('10.0.0.2', 2, 1);
  }

  readonly startTls = (): Promise<Connection> => {
    this.state = 'underway';
    return new Promise((resolve, reject) => {
      this.finish = () => resolve(this);
      this.#fail = reject;
    });
  };

  override destroy(): void {
    super.destroy();
    this.#fail(Object.assign(new Error('the connection has ended'), { code: 'ECONNRESET' }));
  }
}

function start(count: number, shutOut = 0) {
  const time = new ManualTime();
  const logger = new Recorder();
  const handshakes = new Handshakes({ clock: time, timers: time }, logger, () => shutOut);
  const come = (): Client => {
    const client = new Client();
    handshakes.start({
      connection: client,
      listenerName: 'SSL',
      tls: () => TLS,
      done: () => {
        client.state = 'done';
      },
      failed: () => {
        client.state = 'failed';
      },
    });
    return client;
  };
  return { time, logger, handshakes, come, clients: Array.from({ length: count }, come) };
}

const states = (clients: readonly Client[]) => clients.map(({ state }) => state);

describe('Handshakes', () => {
  it('time out after thirty seconds, and log a rejection in one line', async () => {
    const { time, logger, clients } = start(2);
    clients[0]?.finish();
    await settled();
    time.advance(29_000);
    await settled();
    expect(states(clients)).toEqual(['done', 'underway']);
    time.advance(2_000);
    await settled();
    expect(states(clients)).toEqual(['done', 'failed']);
    expect(logger.lines).toEqual([
      'INFO Failed authentication with /10.0.0.1 on listener SSL (SSL handshake failed: timed out)',
    ]);
    time.advance(1_000);
    expect(time.timerCount).toBe(0);
  });

  it('queue beyond a thousand, and abort stalled ones to make room', async () => {
    const { time, clients, come } = start(1000);
    const [next, leaving, last] = [come(), come(), come()];
    expect(states([next, leaving, last])).toEqual(['waiting', 'waiting', 'waiting']);
    leaving.close();
    clients[999]?.finish();
    await settled();
    expect(states([next, leaving, last])).toEqual(['underway', 'failed', 'waiting']);
    time.advance(2_500);
    await settled();
    // Only as many are aborted as are waiting.
    expect(states([clients[0] as Client, clients[1] as Client, last])).toEqual(['failed', 'underway', 'underway']);
  });

  it('abort stalled ones for connections that wait at max.connections', async () => {
    const { time, clients } = start(3, 2);
    time.advance(2_500);
    await settled();
    expect(states(clients)).toEqual(['failed', 'failed', 'underway']);
  });

  it('are all aborted when the node stops', async () => {
    const { handshakes, clients, come, time } = start(1000);
    const waiting = come();
    handshakes.close();
    await settled();
    expect(new Set(states([...clients, waiting]))).toEqual(new Set(['failed']));
    expect(time.timerCount).toBe(0);
  });
});

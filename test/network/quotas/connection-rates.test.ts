/** `max.connection.creation.rate` and the quota of an address, through a request server. */
import { beforeEach, expect, it } from 'vitest';
import { ClientQuotas } from '../../../src/network/quotas/client-quotas.ts';
import { ConnectionRates } from '../../../src/network/quotas/connection-rates.ts';
import { idsOf, listFrame, ServerHarness } from '../server/server-harness.ts';

const WINDOWS = { samples: 2, windowMs: 1000 };
const UNLIMITED = 2 ** 31 - 1;

let h: ServerHarness;
let quotas: ClientQuotas;
let rates: ConnectionRates;

beforeEach(async () => {
  h = new ServerHarness();
  quotas = new ClientQuotas({ clock: h.time, windows: WINDOWS, controllerWindows: WINDOWS });
  rates = new ConnectionRates(quotas, h.time);
  await h.serve({ connectionRates: rates });
});

/** Connects, and sends a request at once. */
function connect(address?: string, port?: number) {
  const client = h.dial(address, port);
  client.send(listFrame(1));
  return client;
}

const served = (clients: readonly ReturnType<typeof connect>[]) =>
  clients.filter((client) => idsOf(client.frames()).length > 0).length;

it('connections over the rate wait, and their requests are served afterwards', () => {
  rates.limits = { total: 10, perListener: new Map() };
  const clients = Array.from({ length: 30 }, () => connect());
  const perSecond = [served(clients)];
  expect(perSecond[0]).toBe(10);
  for (let second = 0; second < 3; second++) {
    h.time.advance(1000);
    perSecond.push(served(clients));
  }
  expect(perSecond.reduce((sum, count) => sum + count)).toBe(30);
  expect(Math.max(...perSecond)).toBeLessThanOrEqual(12);
});

it('a listener has its own rate, and clients do not delay brokers', async () => {
  await h.listen({ name: 'BROKERS', port: 9093, isProtected: true });
  rates.limits = { total: 1, perListener: new Map([['BROKERS', UNLIMITED]]) };
  const clients = Array.from({ length: 5 }, () => connect());
  expect(served(clients)).toBeLessThan(5);
  expect(served(Array.from({ length: 5 }, () => connect(undefined, 9093)))).toBe(5);
});

it('an address over its quota is rejected after a delay, while others are served', () => {
  quotas.connection.setLimit('10.0.0.1', undefined, 2);
  const greedy = Array.from({ length: 5 }, () => connect('10.0.0.1'));
  expect(served(greedy)).toBe(2);
  expect(served([connect('10.0.0.2')])).toBe(1);
  expect(greedy.filter(({ isClosed }) => isClosed)).toHaveLength(0);
  h.time.advance(1000);
  expect(greedy.filter(({ isClosed }) => isClosed)).toHaveLength(3);
  expect(h.logger.lines.join('\n')).toContain('/10.0.0.1, address has reached its connection_creation_rate');
  h.time.advance(1000);
  expect(served([connect('10.0.0.1')])).toBe(1);
});

it('new connections are served promptly after an overload', () => {
  rates.limits = { total: 10, perListener: new Map() };
  const clients = Array.from({ length: 500 }, () => connect());
  for (let second = 0; second < 6; second++) h.time.advance(1000);
  expect(clients.filter(({ isClosed }) => isClosed).length).toBeGreaterThan(400);
  const late = connect();
  h.time.advance(1000);
  expect(served([late])).toBe(1);
});

it('a client that disconnects while waiting uses no slot', () => {
  rates.limits = { total: 1, perListener: new Map() };
  const clients = Array.from({ length: 4 }, () => connect());
  for (const client of clients) client.own.destroy();
  h.time.advance(10_000);
  expect(h.server.connections.size).toBe(0);
});

it('an address just over its quota waits half a second before it can reconnect', () => {
  quotas.connection.setLimit('10.0.0.1', undefined, 10);
  const rejected = Array.from({ length: 11 }, () => connect('10.0.0.1')).at(-1);
  h.time.advance(499);
  expect(rejected?.isClosed).toBe(false);
  h.time.advance(1);
  expect(rejected?.isClosed).toBe(true);
});

import { beforeEach, expect, it } from 'vitest';
import { MAX_EXTRA_CONNECTIONS } from '../../../src/network/server/connection-budget.ts';
import { ApiKey } from '../../../src/protocol/apis.ts';
import { ANONYMOUS } from '../../../src/security/principal.ts';
import type { MemoryClient } from '../../support/memory-sockets.ts';
import { idsOf, listFrame, produceFrame, ServerHarness, settled } from './server-harness.ts';

const LIMIT = 100;
const FETCHER = 'broker-2-fetcher-0';

let h: ServerHarness;

beforeEach(async () => {
  h = new ServerHarness();
  h.behaviour.produce = () => new Promise(() => {});
  await h.serve({ budgetedConnections: LIMIT, isFromNode: ({ clientId }) => clientId === FETCHER });
});

function connect(clientId: string, address?: string): MemoryClient {
  const client = h.dial(address);
  client.send(listFrame(0, 0, clientId));
  return client;
}

const times = (count: number, open: (index: number) => MemoryClient) =>
  Array.from({ length: count }, (_, at) => open(at));
const devices = (count: number, clientId = 'rdkafka') => times(count, (index) => connect(clientId, `device-${index}`));
const isServed = ({ received }: MemoryClient): boolean => received.length > 0;
const closedOf = (clients: readonly MemoryClient[]): number => clients.filter(({ isClosed }) => isClosed).length;

it('lets new clients wait, and neither closes nor blames anybody, if nobody has most connections', () => {
  const open = [...times(6, () => connect('checkout')), ...devices(LIMIT - 6)];
  const late = devices(2);
  h.time.advance(60_000);
  expect([closedOf([...open, ...late]), late.map(isServed)]).toEqual([0, [false, false]]);
  expect(h.logger.lines.join()).toMatch(/room for 100 connections, so new clients wait/);
  expect(h.logger.lines.join()).not.toMatch(/checkout|rdkafka/);
  open[0]?.own.destroy();
  expect(late.map(isServed)).toEqual([true, false]);
});

it.each([
  ['one client id', (index: number) => connect('sensor', `device-${index}`), 'client id "sensor"'],
  ['one application', (index: number) => connect(`producer-${index}`), 'with client id "producer-*"'],
])('closes the longest-idle connections if most have %s, and spares its neighbour', (_, open, name) => {
  const neighbour = connect('orders');
  const leaked = times(LIMIT - 1, open);
  h.time.advance(10_000);
  expect(isServed(connect('billing'))).toBe(true);
  expect([neighbour.isClosed, leaked[0]?.isClosed, leaked.at(-1)?.isClosed]).toEqual([false, true, false]);
  expect(h.logger.lines).toEqual([expect.stringContaining(name)]);
});

it('closes only idle connections of the address that has most, and never those of a node', () => {
  const [fetcher, waiting, uploading, active] = [connect(FETCHER), connect('a'), connect('b'), connect('c')];
  waiting.send(produceFrame(1, 0, 'a'));
  uploading.send(produceFrame(1, 1000, 'b').subarray(0, 100));
  const idle = times(LIMIT - 4, (index) => connect('x'.repeat(index)));
  const late = connect('billing');
  h.time.advance(9000);
  active.send(listFrame(1, 0, 'c'));
  expect([isServed(late), closedOf(idle)]).toEqual([false, 0]);
  h.time.advance(1000);
  expect([isServed(late), closedOf(idle), closedOf([fetcher, waiting, uploading, active])]).toEqual([true, 2, 0]);
});

it('keeps a connection that is still downloading a response', () => {
  const downloading = connect('sensor');
  const { list } = h.behaviour;
  h.behaviour.list = () => ({
    errorCode: 0,
    groups: Array(2000).fill({ groupId: 'g'.repeat(1000), protocolType: '' }),
  });
  downloading.server.stalled = true;
  downloading.send(listFrame(1, 0, 'sensor'));
  h.behaviour.list = list;
  const idle = devices(LIMIT - 1, 'sensor');
  h.time.advance(10_000);
  connect('billing');
  expect([downloading.isClosed, closedOf(idle)]).toEqual([false, 2]);
});

it('lets a connection identify itself, however many clients arrive meanwhile', () => {
  devices(LIMIT);
  const fetcher = h.dial();
  devices(2 * MAX_EXTRA_CONNECTIONS);
  fetcher.send(listFrame(0, 0, FETCHER));
  expect(isServed(fetcher)).toBe(true);
});

it('admits a node at once, however many clients are waiting', () => {
  const open = devices(LIMIT);
  const late = devices(2 * MAX_EXTRA_CONNECTIONS);
  const fetcher = connect(FETCHER);
  devices(2 * MAX_EXTRA_CONNECTIONS);
  expect([isServed(fetcher), fetcher.isClosed, closedOf(open), late.some(isServed)]).toEqual([true, false, 0, false]);
  expect(h.server.connections.size).toBe(LIMIT + MAX_EXTRA_CONNECTIONS);
});

it('decides about a connection that authenticates once it has done so', async () => {
  const open = () => {
    const login = {
      maxReceiveBytes: 1000,
      isComplete: false,
      claims: (frame: Buffer) => !login.isComplete && frame.readInt16BE(0) === ApiKey.Produce,
      async receive() {
        login.isComplete = true;
        return { response: null, principal: ANONYMOUS };
      },
      close() {},
    };
    return login;
  };
  await h.listen({ name: 'SASL', port: 9094, authenticator: { open } });
  devices(LIMIT);
  const peers = [FETCHER, 'orders'].map((clientId) => {
    const peer = h.dial(undefined, 9094);
    // The Produce frame stands for the credentials.
    peer.send(Buffer.concat([listFrame(1, 0, clientId), produceFrame(2), listFrame(3, 0, clientId)]));
    return peer;
  });
  await settled();
  expect(peers.map((peer) => idsOf(peer.frames()))).toEqual([[1, 3], [1]]);
});

it('bounds the connections that claim to come from a node', () => {
  devices(LIMIT);
  times(2 * MAX_EXTRA_CONNECTIONS, () => connect(FETCHER));
  expect(h.server.connections.size).toBe(LIMIT + MAX_EXTRA_CONNECTIONS);
});

it('keeps the connection of a node when max.connections is lowered', () => {
  const [fetcher, client] = [connect(FETCHER), connect('orders')];
  h.server.limits = { maxConnections: 1, maxConnectionsPerIp: LIMIT, perIpOverrides: new Map() };
  expect([fetcher.isClosed, client.isClosed]).toEqual([false, true]);
});

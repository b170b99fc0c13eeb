import { beforeEach, describe, expect, it } from 'vitest';
import { oneStep } from '../../../src/base/steps.ts';
import { listInParts } from '../../../src/network/server/request-parts.ts';
import type { MemoryClient } from '../../support/memory-sockets.ts';
import { EMPTY_LIST, idsOf, listFrame, ServerHarness, settled } from './server-harness.ts';

const LIMIT_BYTES = 1_000_000;
/** Their list takes 200 KB. */
const GROUPS = Array.from({ length: 200 }, (_, index) => ({ groupId: `${index}`.padEnd(1000), protocolType: '' }));

let h: ServerHarness;

beforeEach(() => {
  h = new ServerHarness();
});

async function pass(ms: number) {
  await settled();
  h.time.advance(ms);
  await settled();
}

function frozenClients(count: number) {
  return Array.from({ length: count }, (_, id) => {
    const client = h.dial();
    client.server.stalled = true;
    client.send(listFrame(id, 0, 'monitor'));
    return client;
  });
}

describe.each([
  ['at once', () => ({ errorCode: 0, groups: GROUPS })],
  ['later', async () => ({ errorCode: 0, groups: GROUPS })],
  [
    'in parts',
    () =>
      listInParts(
        () => oneStep(() => GROUPS),
        'groups',
        (groups) => ({ errorCode: 0, groups }),
      ),
  ],
])('large responses that are built %s', (_, list) => {
  beforeEach(async () => {
    h.behaviour.list = list;
    await h.serve({ listingBytes: LIMIT_BYTES });
  });

  it('stay within their memory, and all arrive once the clients read', async () => {
    const clients = frozenClients(50);
    await pass(1000);
    expect(h.server.responseBytes).toBeGreaterThan(0);
    expect(h.server.responseBytes).toBeLessThan(LIMIT_BYTES);
    for (const client of clients) client.server.release();
    for (let round = 0; round < 50; round++) await pass(1);
    expect(clients.map((client) => idsOf(client.frames()))).toEqual(clients.map((_, id) => [id]));
    expect(h.server.responseBytes).toBe(0);
  });

  it('delay neither another application nor a small response', async () => {
    frozenClients(50);
    await pass(1000);
    const other = h.dial();
    other.send(listFrame(1, 0, 'admin'));
    await pass(1);
    h.behaviour.list = () => EMPTY_LIST;
    const sibling = h.dial();
    sibling.send(listFrame(2, 0, 'monitor'));
    expect([idsOf(other.frames()), idsOf(sibling.frames())]).toEqual([[1], [2]]);
  });

  it('cost a client that does not read its connection only while others wait', async () => {
    const first = frozenClients(1)[0] as MemoryClient;
    await pass(100_000);
    expect(first.isClosed).toBe(false);
    const last = frozenClients(5).at(-1) as MemoryClient;
    last.server.release();
    await pass(1);
    expect(last.frames()).toEqual([]);
    for (let second = 0; second < 62; second++) await pass(1000);
    expect(first.isClosed).toBe(true);
    expect(idsOf(last.frames())).toEqual([4]);
  });

  it('free their memory when their clients disconnect', async () => {
    const clients = frozenClients(50);
    await pass(1);
    for (const client of clients.toReversed()) client.server.destroy();
    await pass(1);
    const next = frozenClients(2);
    await pass(1);
    expect(next.map(({ server }) => server.bufferedBytes > 0)).toEqual([true, true]);
  });
});

/** Derives a node's state from its process and the cluster's responses, and lists the APIs of all brokers. */

import { once } from 'node:events';
import net from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { shownApis } from '../../../src/cli/cluster/api-listing.ts';
import { csvText } from '../../../src/cli/show/csv.ts';
import type { Sheet } from '../../../src/cli/show/shown.ts';
import { type ClusterReport, stateOf, statusOf, withHungNodes } from '../../../src/commands/cluster/status.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import type { Runtime } from '../../../src/runtime/runtime.ts';
import { freePort } from '../../support/free-port.ts';

const NOW_MS = 100_000;
const node = { id: 4, roles: 'both', file: '/4/server.properties' } as Parameters<typeof stateOf>[0];

/** A loaded machine may exceed the probe's connect timeout. */
const longTimeoutRuntime: Runtime = {
  ...nodeRuntime,
  sockets: {
    ...nodeRuntime.sockets,
    connect: (options) => nodeRuntime.sockets.connect({ ...options, timeoutMs: 60_000 }),
  },
};

const follower = (replicaId: number, lastFetchTimestamp: number) => ({ replicaId, lastFetchTimestamp });

function report(observers: readonly object[], voters: readonly object[] = []): ClusterReport {
  return {
    cluster: { nodes: [{ id: 4, isFenced: false }] },
    quorum: { leaderId: 1, voters: [follower(1, NOW_MS), ...voters], observers },
  } as unknown as ClusterReport;
}

it('reports a non-voting controller as ready once it follows the quorum', () => {
  expect(stateOf(node, 77, report([follower(4, NOW_MS - 500)]), NOW_MS)).toBe('ready');
  expect(stateOf(node, 77, report([follower(4, NOW_MS - 500)], [follower(4, 0)]), NOW_MS)).toBe('ready');
  expect(stateOf(node, 77, report([follower(4, NOW_MS - 20_000)]), NOW_MS)).toBe('starting');
  expect(stateOf(node, 77, report([]), NOW_MS)).toBe('starting');
});

it("includes a node's added brokers in its state and its leaders", () => {
  const status = (isFenced: boolean, brokerCount?: number) => {
    const cluster = { nodes: [{ id: 4 }, { id: 7_010_004, isFenced }] };
    const reported = { cluster, led: new Map(cluster.nodes.map(({ id }) => [id, 3])) } as unknown as ClusterReport;
    return statusOf([{ ...node, roles: 'broker', brokerCount }], new Map([[4, 77]]), reported, NOW_MS).nodes[0];
  };
  expect(status(false)).toMatchObject({ state: 'ready', leads: 6 });
  expect(status(true)?.state).toBe('fenced');
  expect(status(false, 3)?.state).toBe('starting');
});

it('reports a controller as unreached if it accepts connections but never responds', async () => {
  const silent = net.createServer((socket) => socket.on('error', () => {}).resume());
  await once(silent.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void silent.close());
  const stateAt = async (port: number) => {
    const status = statusOf(
      [{ ...node, controllerAddress: `127.0.0.1:${port}` }],
      new Map([[4, 77]]),
      report([]),
      NOW_MS,
    );
    return (await withHungNodes(longTimeoutRuntime, status)).nodes[0]?.state;
  };
  expect(await stateAt((silent.address() as net.AddressInfo).port)).toBe('unreached');
  expect(await stateAt(await freePort())).toBe('starting');
});

it('lists the APIs of every broker as CSV', () => {
  const apis = [{ key: 3, name: 'Metadata', range: { min: 0, max: 13 }, usable: 13 }];
  const nodes = [1, 2].map((id) => ({ broker: { id, host: 'h', port: id, rack: null }, apis }));
  const { csv } = shownApis(nodes, 'broker');
  expect(
    csvText(csv as Sheet)
      .split('\n')
      .slice(1, 3),
  ).toEqual(['Metadata,3,0 to 13,13,1', 'Metadata,3,0 to 13,13,2']);
});

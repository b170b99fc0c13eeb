import { expect, it } from 'vitest';
import { probeAddress } from '../../../../src/addons/diagnosis/cluster/address-probe.ts';
import type { ClusterClient } from '../../../../src/client/cluster/cluster-client.ts';
import { LinkError } from '../../../../src/network/client/link.ts';
import { nodeTimers } from '../../../../src/runtime/node/node-timers.ts';
import { broker } from '../../dashboard/server/samples.ts';

/** Broker 3 is not fenced, but refuses connections. Its fetch time advances by `stepMs` with each DescribeQuorum. */
function clientWith(stepMs: number): ClusterClient {
  let lastFetchTimestamp = 1_000;
  return {
    runtime: { timers: { after: (_: number, run: () => void) => nodeTimers.after(0, run) } },
    metadata: { broker: () => ({}) },
    deadline: () => undefined,
    refresh: async () => undefined,
    async call(_api: unknown, _request: unknown, { node }: { node?: number }) {
      if (node === 3) throw new LinkError('connection refused');
      lastFetchTimestamp += stepMs;
      const partition = { errorCode: 0, currentVoters: [{ replicaId: 3, lastFetchTimestamp }], observers: [] };
      return { errorCode: 0, topics: [{ partitions: [partition] }] };
    },
  } as unknown as ClusterClient;
}

it.each([
  ['silent', 1],
  ['running', 1_000],
])('calls a broker %s if its fetch time advances by %d ms', async (outcome, stepMs) => {
  expect(await probeAddress(clientWith(stepMs), broker(3, false))).toMatchObject({ outcome });
});

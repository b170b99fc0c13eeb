/** Other programs keep running while the lab replaces its cluster. */
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { Lab } from '../../../src/addons/lab/lab.ts';
import { Cluster } from '../../../src/addons/testing/cluster.ts';
import { createTopics } from '../../../src/client/admin/topics.ts';
import { nodeRuntime as runtime } from '../../../src/runtime/node/node-runtime.ts';

const { start } = Cluster;
let lab: Lab;

beforeAll(async () => {
  lab = await Lab.start({ runtime, onFatal: (cause) => expect.unreachable(String(cause)) });
});
afterEach(() => void vi.restoreAllMocks());
afterAll(() => lab.stop());

it('adopts an internal topic that a client has caused to be created first', async () => {
  const topic = '__consumer_offsets';
  vi.spyOn(Cluster, 'start').mockImplementationOnce(async (options, host) => {
    const cluster = await start(options, host);
    await cluster.nodes.withClient((client) => createTopics(client, [{ name: topic }]));
    return cluster;
  });
  await lab.act({ type: 'reset' });
  expect(lab.inspector.replicas({ topic, partition: 0 })?.minInsyncReplicas).toBe(1);
});

it('starts again if a port is taken just before a node listens on it', async () => {
  const before = lab.bootstrapServer;
  vi.spyOn(Cluster, 'start').mockImplementationOnce(async (options, host) => {
    const address = { host: '127.0.0.1', port: host.brokerPorts?.[0] ?? 0 };
    const squatter = await runtime.sockets.listen(address, (connection) => connection.destroy());
    onTestFinished(() => squatter.close());
    return start(options, host);
  });
  await lab.act({ type: 'reset' });
  expect(lab.bootstrapServer).not.toBe(before);
});

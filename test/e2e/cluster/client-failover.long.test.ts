/** Three real nodes are killed in turn while an admin client keeps working. */
import process from 'node:process';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Client, connect } from '../../../src/entry/client.ts';
import { KTS_SOURCE } from '../../support/kts-source.ts';
import { TestCluster } from './support/nodes.ts';

let cluster: TestCluster;
let client: Client;

beforeAll(async () => {
  process.env['KTS_SOURCE'] = KTS_SOURCE;
  cluster = await TestCluster.start({ nodes: [1, 2, 3].map((id) => ({ id, engine: 'kts' as const })) });
  const bootstrapServers = cluster.nodes.map(({ brokerAddress }) => brokerAddress).join(',');
  client = connect({ bootstrapServers, apiTimeoutMs: 20_000 });
}, 60_000);

afterAll(async () => {
  await client?.close();
  await cluster?.close();
});

it('retries controller operations when the chosen broker is killed', { timeout: 120_000 }, async () => {
  const { admin } = client;
  await client.createTopics([{ name: 'moved', partitions: 3, replicationFactor: 3 }]);
  for (let round = 0; round < 3; round++) {
    // The client treats the broker that it sends elections to as the controller.
    await admin.electLeaders('preferred', null);
    const victim = cluster.nodes.find(({ id }) => id === admin.cluster.metadata.controllerId);
    if (victim === undefined) throw new Error(`no node ${admin.cluster.metadata.controllerId}`);
    await victim.kill();
    await admin.electLeaders('preferred', null);
    expect(await admin.listPartitionReassignments()).toEqual([]);
    await client.createTopics([{ name: `behind-${round}` }]);
    const names = async () => (await client.listTopics()).map(({ name }) => name);
    await expect.poll(names, { timeout: 30_000 }).toContain(`behind-${round}`);
    victim.start();
    await victim.untilReady();
  }
});

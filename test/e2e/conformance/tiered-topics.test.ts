/** In a cluster whose Apache Kafka controller allows tiered storage, kts brokers without a store host no tiered replica. */
import fs from 'node:fs';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { TestCluster } from '../cluster/support/nodes.ts';
import { kts } from './support/node.ts';
import { KAFKA_JARS } from './support/tools.ts';

it.skipIf(KAFKA_JARS === undefined)('declines new replicas and hands over existing ones', async () => {
  const brokers = [1, 2].map((id) => ({ id, engine: 'kts', roles: 'broker' }) as const);
  const cluster = await TestCluster.make({
    nodes: [...brokers, { id: 3, engine: 'kafka', roles: 'controller' }],
  });
  onTestFinished(() => cluster.close());
  cluster.writeProperties(cluster.node(3), { 'remote.log.storage.system.enable': 'true' });
  await cluster.startAll();
  const { probe } = cluster;
  const until = (topic: string, leader: number, isr: string) =>
    probe.until(`${topic} is led by ${leader}`, ([one]) => one?.leader === leader && String(one.isr) === isr, [topic]);
  const warnings = () =>
    cluster
      .node(1)
      .log()
      .match(/Topic old now uses tiered storage, which is not enabled on this broker/g);
  const untilWithdrawn = (times: number) => expect.poll(warnings, { timeout: 60_000 }).toHaveLength(times);
  const alter = async (configs: string) => {
    const target = ['--bootstrap-server', cluster.bootstrap().join(','), '--topic', 'old'];
    expect(await kts(['configs', '--alter', ...target, '--add-config', configs])).toMatchObject({ code: 0 });
  };
  await probe.createTopics([
    { name: 'new', assignments: [[1]], configs: { 'remote.storage.enable': 'true' } },
    { name: 'old', assignments: [[1, 2]] },
  ]);
  await probe.until('new is offline', ([one]) => one?.leader === -1, ['new']);
  expect(fs.existsSync(path.join(cluster.node(1).data, 'new-0'))).toBe(false);
  // A broker that learns of the topic and of the change together would decline the replica instead.
  await until('old', 1, '1,2');
  await expect.poll(() => fs.existsSync(path.join(cluster.node(1).data, 'old-0')), { timeout: 60_000 }).toBe(true);
  await alter('remote.storage.enable=true');
  await untilWithdrawn(1);
  await until('old', 2, '2');
  await cluster.node(1).stop();
  await cluster.startAll();
  await untilWithdrawn(2);
  await until('old', 2, '2');
  await alter('remote.storage.enable=false,remote.log.delete.on.disable=true');
  await until('old', 2, '2,1');
});

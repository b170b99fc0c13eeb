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
  const warnings = (id: number) =>
    cluster
      .node(id)
      .log()
      .match(/Topic old now uses tiered storage, which is not enabled on this broker/g) ?? [];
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
  const hasLog = ({ id }: { id: number }) => fs.existsSync(path.join(cluster.node(id).data, 'old-0'));
  await expect.poll(() => brokers.every(hasLog), { timeout: 60_000 }).toBe(true);
  await alter('remote.storage.enable=true');
  // The leader goes first, unless it learns of the change much later than its follower.
  let last = -1;
  await probe.until(
    'one replica of old has left',
    ([one]) => {
      last = one?.leader ?? -1;
      return last !== -1 && one?.isr.length === 1;
    },
    ['old'],
  );
  const gone = 3 - last;
  await cluster.node(gone).stop();
  expect(warnings(gone)).toHaveLength(1);
  await cluster.startAll();
  await expect.poll(() => warnings(gone), { timeout: 60_000 }).toHaveLength(2);
  await until('old', last, `${last}`);
  await alter('remote.storage.enable=false,remote.log.delete.on.disable=true');
  await probe.until('old has both replicas again', ([one]) => one?.isr.length === 2, ['old']);
});

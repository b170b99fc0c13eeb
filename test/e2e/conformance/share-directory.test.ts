/** Both engines take turns on one directory with a share group, and each continues from the other's state. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { alterConfigs, ResourceType } from '../../../src/client/admin/configs.ts';
import { describeShareGroup, shareGroupOffsets } from '../../../src/client/admin/share-groups.ts';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Coordinators } from '../../../src/client/cluster/coordinator.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { ShareConsumer } from '../../../src/client/share-consumer/share-consumer.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { type Engine, type Home, makeHome, startNode } from './support/node.ts';
import { KAFKA_JARS } from './support/tools.ts';

const TURNS: readonly Engine[] = ['kts', 'kafka', 'kts'];
const EACH = 3;
const SET = 0;

describe.skipIf(KAFKA_JARS === undefined)('a share group in a directory', () => {
  let home: Home;

  beforeAll(async () => {
    home = await makeHome();
  });

  afterAll(() => home?.remove());

  async function prepare(cluster: ClusterClient): Promise<void> {
    const resource = { type: ResourceType.group, name: 'workers' };
    await alterConfigs(cluster, [{ resource, name: 'share.auto.offset.reset', operation: SET, value: 'earliest' }]);
    const producer = new Producer(cluster, { lingerMs: 0 });
    const values = Array.from({ length: EACH * TURNS.length }, (_, i) => ({ value: `${i}` }));
    await producer.sendAll('jobs', values);
    await producer.close();
  }

  /** Accepts the next records and releases the others that were fetched with them. */
  async function work(cluster: ClusterClient): Promise<number[]> {
    const consumer = new ShareConsumer(cluster, { groupId: 'workers', acknowledgement: 'explicit' });
    consumer.subscribe(['jobs']);
    const done: number[] = [];
    while (done.length < EACH) {
      for (const record of await consumer.poll(1_000)) {
        const isMine = done.length < EACH;
        if (isMine) done.push(record.offset);
        consumer.acknowledge(record, isMine ? 'accept' : 'release');
      }
    }
    await consumer.close();
    return done;
  }

  it.each(TURNS.map((engine, turn) => [engine, turn] as const))('%s continues it (turn %i)', async (engine, turn) => {
    const node = await startNode(home, engine);
    const cluster = new ClusterClient({ runtime: nodeRuntime, settings: { bootstrapServers: home.bootstrap } });
    const coordinators = new Coordinators(cluster, 'group');
    const lag = async () => (await shareGroupOffsets(coordinators, 'workers'))[0]?.lag;
    try {
      if (turn === 0) await prepare(cluster);
      else {
        const { state, groupEpoch } = await describeShareGroup(cluster, coordinators, 'workers');
        expect(state).toBe('Empty');
        expect(groupEpoch).toBeGreaterThan(turn);
        await expect.poll(lag, { timeout: 30_000 }).toBe(EACH * (TURNS.length - turn));
      }
      expect(await work(cluster)).toEqual(Array.from({ length: EACH }, (_, i) => EACH * turn + i));
      await expect.poll(lag, { timeout: 30_000 }).toBe(EACH * (TURNS.length - turn - 1));
    } finally {
      cluster.close();
      await node.stop();
    }
  });
});

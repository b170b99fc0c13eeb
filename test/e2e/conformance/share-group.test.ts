/** A share group of five Java consumers, two of which are killed while processing. */
import { type ChildProcess, spawn } from 'node:child_process';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { alterConfigs, ResourceType } from '../../../src/client/admin/configs.ts';
import { shareGroupOffsets } from '../../../src/client/admin/share-groups.ts';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Coordinators } from '../../../src/client/cluster/coordinator.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { makeHome, startNode, TARGET } from './support/node.ts';
import { javaArguments, KAFKA_JARS } from './support/tools.ts';

const MEMBERS = path.join(import.meta.dirname, 'kafka/ShareMembers.java');
const SET = 0;
const BATCH = 50;

interface Processed {
  readonly offset: number;
  readonly deliveryCount: number;
}

/** Some members in one process, and what they have printed. */
class Members {
  readonly processed: Processed[] = [];
  readonly #closed: Promise<void>;
  readonly child: ChildProcess;

  constructor(bootstrap: string, topic: string, count: number) {
    const words = javaArguments(MEMBERS, [bootstrap, topic, `${count}`]);
    this.child = spawn('java', words, { stdio: ['ignore', 'pipe', 'inherit'] });
    this.#closed = new Promise((resolve) => this.child.once('close', () => resolve()));
    let text = '';
    this.child.stdout?.on('data', (bytes) => {
      const lines = `${text}${bytes}`.split('\n');
      text = lines.pop() as string;
      for (const line of lines) {
        const [offset, deliveryCount] = line.split(' ').map(Number) as [number, number];
        this.processed.push({ offset, deliveryCount });
      }
    });
  }

  kill(): Promise<void> {
    this.child.kill('SIGKILL');
    return this.#closed;
  }
}

describe.runIf(KAFKA_JARS !== undefined)('a share group of Java consumers', () => {
  let home: Awaited<ReturnType<typeof makeHome>>;
  let node: Awaited<ReturnType<typeof startNode>>;
  let cluster: ClusterClient;
  let producer: Producer;
  const members: Members[] = [];

  beforeAll(async () => {
    home = await makeHome({}, TARGET);
    node = await startNode(home);
    cluster = new ClusterClient({ runtime: nodeRuntime, settings: { bootstrapServers: home.bootstrap } });
    producer = new Producer(cluster, { lingerMs: 0 });
  });

  afterAll(async () => {
    await Promise.all(members.map((one) => one.kill()));
    await producer?.close();
    cluster?.close();
    await node?.stop();
    home?.remove();
  });

  it('processes every record despite crashes, and archives records that always fail', async () => {
    const topic = 'work';
    const resource = { type: ResourceType.group, name: topic };
    await alterConfigs(cluster, [{ resource, name: 'share.auto.offset.reset', operation: SET, value: 'earliest' }]);
    const doomed = [new Members(home.bootstrap, topic, 1), new Members(home.bootstrap, topic, 1)];
    members.push(...doomed, new Members(home.bootstrap, topic, 3));
    let sent = 0;
    const send = async (first = 'work') => {
      sent += BATCH;
      const values = [first, ...Array.from({ length: BATCH - 1 }, () => 'work')];
      await producer.sendAll(
        topic,
        values.map((value) => ({ value })),
      );
    };
    const processed = () => members.reduce((sum, one) => sum + one.processed.length, 0);
    // Each member must be processing when it is killed.
    while (!doomed.every((one) => one.processed.length > 0)) {
      await send();
      await expect.poll(processed, { timeout: 60_000 }).toBeGreaterThanOrEqual(sent);
    }
    await send();
    await Promise.all(doomed.map((one) => one.kill()));
    // A killed member's last fetch can still acquire records until the broker notices the disconnect.
    await send();
    await expect.poll(() => lag(topic), { timeout: 60_000 }).toBe(0);
    // Send the poison record only now, because a killed member would use up its deliveries.
    const poisoned = sent;
    await send('poison');
    for (let more = 0; more < 10; more++) await send();
    await expect.poll(() => lag(topic), { timeout: 60_000 }).toBe(0);

    const deliveries = () => {
      const counts = new Map<number, number[]>();
      for (const { offset, deliveryCount } of members.flatMap(({ processed }) => processed)) {
        counts.set(offset, [...(counts.get(offset) ?? []), deliveryCount].sort());
      }
      return counts;
    };
    // The members' output can arrive after the broker's response.
    await expect.poll(() => deliveries().size, { timeout: 30_000 }).toBe(sent);
    await expect.poll(() => deliveries().get(poisoned), { timeout: 30_000 }).toEqual([1, 2, 3, 4, 5]);
    // No delivery count appears twice. Some may be missing because of killed members.
    for (const of of deliveries().values()) expect(new Set(of).size).toBe(of.length);
  });

  async function lag(topic: string): Promise<number | undefined> {
    const [partition] = await shareGroupOffsets(new Coordinators(cluster, 'group'), topic);
    return partition?.lag;
  }
});

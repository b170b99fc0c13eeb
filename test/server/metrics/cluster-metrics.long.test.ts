/** Metrics that a cluster's nodes report about each other. */
import { afterEach, describe, expect, it, vi } from 'vitest';
import { TestCluster } from '../cluster-harness.ts';
import { scrape } from './scrape.ts';

let cluster: TestCluster | null = null;

afterEach(async () => {
  await cluster?.remove();
});

const WAIT = { timeout: 30_000, interval: 50 };

describe('cluster metrics', () => {
  it('include group lag for partitions on any broker and report missing replicas', async () => {
    const properties = { 'kts.metrics.port': '0', 'offsets.topic.num.partitions': '1' };
    cluster = await TestCluster.of({ 1: ['broker'], 2: ['broker'], 3: ['broker'], 100: ['controller'] }, properties);
    await cluster.start();
    const client = cluster.client();
    await client.admin.createTopics([
      { name: 'spread', partitions: 3, replicationFactor: 1 },
      { name: 'safe', partitions: 1, replicationFactor: 3 },
    ]);
    const producer = client.producer();
    for (const partition of [0, 1, 2]) {
      for (let i = 0; i <= partition; i++) await producer.send({ topic: 'spread', partition, value: 'v' });
    }
    const offsets = [0, 1, 2].map((partition) => ({ topic: 'spread', partition, offset: 1 }));
    await client.admin.alterGroupOffsets('readers', offsets);

    const all = async () => {
      const members = cluster?.members.filter(({ running }) => running !== null) ?? [];
      return (await Promise.all(members.map(({ lines }) => scrape(lines)))).flatMap((series) => [...series]);
    };
    const lags = (await all()).filter(([name]) => name.startsWith('kafka_consumergroup_lag{'));
    expect(new Map(lags)).toEqual(
      new Map(
        [0, 1, 2].map((partition) => [
          `kafka_consumergroup_lag{consumergroup="readers",topic="spread",partition="${partition}"}`,
          partition,
        ]),
      ),
    );

    const observer = await scrape(cluster.member(2).lines);
    expect(observer.get('kafka_server_raftmetrics_current_state{current_state="observer"}')).toBe(1);
    expect(observer.get('kafka_server_raftmetrics_fetch_records_rate')).toBeGreaterThan(0);
    for (const what of ['request', 'response', 'incoming_byte', 'outgoing_byte']) {
      expect(observer.get(`kafka_server_raftchannelmetrics_${what}_total`)).toBeGreaterThan(0);
    }

    const controller = await scrape(cluster.member(100).lines);
    expect(controller.get('kafka_controller_kafkacontroller_activecontrollercount')).toBe(1);
    expect(controller.get('kafka_log_log_size{topic="__cluster_metadata",partition="0"}')).toBeGreaterThan(0);
    expect(controller.has('kafka_server_replicamanager_leadercount')).toBe(false);

    await cluster.member(3).stop();
    await vi.waitFor(async () => {
      const of = async (name: string) => {
        const found = (await all()).filter(([series]) => series === name);
        return found.reduce((sum, [, value]) => sum + value, 0);
      };
      expect(await of('kafka_server_replicamanager_underreplicatedpartitions')).toBe(1);
      expect(await of('kafka_controller_kafkacontroller_activebrokercount')).toBe(2);
      expect(await of('kafka_controller_kafkacontroller_offlinepartitionscount')).toBeGreaterThanOrEqual(1);
      expect(await of('kafka_server_replicamanager_isrshrinks_total')).toBeGreaterThanOrEqual(1);
    }, WAIT);
  });
});

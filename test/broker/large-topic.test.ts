/** The logs of a large topic are created before the topic is published, and clients are served meanwhile. */
import { expect, it } from 'vitest';
import { MetadataDelta } from '../../src/metadata/delta.ts';
import { BrokerHarness, topicId, topicRecords } from './harness.ts';

it('a large topic is created over several event loop turns', async () => {
  const broker = await BrokerHarness.start();
  try {
    const delta = new MetadataDelta(broker.image);
    for (const record of topicRecords('large', { id: topicId(0), partitions: 100 })) delta.replay(record);
    const image = delta.apply({ offset: 1, epoch: 1, timestampMs: 1 });
    let turns = 0;
    const { time } = broker;
    const soon = time.soon.bind(time);
    time.soon = (run) => {
      turns++;
      soon(run);
    };
    await broker.metadataPublisher.prepare(delta, image);
    expect([turns, broker.logs.getLog('large', 99)?.name, broker.replicas.get('large', 0)]).toEqual([
      2,
      'large-99',
      undefined,
    ]);
    broker.metadataPublisher.onMetadataUpdate(delta, image);
    expect(broker.replicas.partitionsOf('large')).toHaveLength(100);
    expect(broker.metadataPublisher.prepare(delta, image)).toBe(undefined);
  } finally {
    broker.remove();
  }
});

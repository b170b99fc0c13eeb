/** Fills a node with many topics of one partition and a few records, and with groups that are behind in their share of them. */
import { chunksOf } from '../../src/base/lists.ts';
import { mapConcurrently } from '../../src/base/map-concurrently.ts';
import { connect } from '../../src/entry/client.ts';
import type { Broker } from './broker.ts';
import { range } from './offsets.ts';

const RECORDS_PER_TOPIC = 10;
const TOPICS_PER_REQUEST = 500;

export async function fillTopics(broker: Broker, topics: readonly string[], groupCount: number): Promise<void> {
  for (const some of chunksOf(topics, TOPICS_PER_REQUEST))
    await broker.createTopics(some.map((name) => ({ name, partitions: 1 })));
  await using client = connect({ bootstrapServers: broker.bootstrap });
  const producer = client.producer();
  const records = range(RECORDS_PER_TOPIC).map((index) => ({ value: `record ${index}` }));
  await mapConcurrently(topics, (topic) => producer.sendAll(topic, records), TOPICS_PER_REQUEST);
  await mapConcurrently(range(groupCount), (group) => {
    const own = topics.filter((_, index) => index % groupCount === group);
    const offsets = own.map((topic) => ({ topic, partition: 0, offset: group % RECORDS_PER_TOPIC }));
    return client.admin.alterGroupOffsets(`group-${group}`, offsets);
  });
}

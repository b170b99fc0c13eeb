/** Traffic by topic. Dashboards sum the series of all topics. Kafka's own series without a topic exists too. */
import type { TopicMetrics } from '../../broker/partition/topic-metrics.ts';
import type { BrokerParts } from '../broker/broker-node.ts';
import { type Metric, metricsOf, type Sample } from './metric.ts';

const { counter } = metricsOf<BrokerParts>();

type Field = Exclude<keyof TopicMetrics, 'add'>;

const PREFIX = 'kafka.server:type=BrokerTopicMetrics,name=';

function* byTopic({ services }: BrokerParts, field: Field): Generator<Sample> {
  for (const [topic, metrics] of services.replicas.topicMetrics.topics()) yield [metrics[field], topic];
}

function* ofAll({ services }: BrokerParts, field: Field): Generator<Sample> {
  yield [services.replicas.topicMetrics.total()[field], ''];
}

/** An empty label is left out, which gives the series without a topic. */
const perTopic = (name: string, help: string, field: Field): Metric<BrokerParts> =>
  counter(`${PREFIX}${name},topic=*`, `${help}, by topic and (without one) in all.`, function* (parts) {
    yield* ofAll(parts, field);
    yield* byTopic(parts, field);
  });

const inAll = (name: string, help: string, field: Field): Metric<BrokerParts> =>
  counter(`${PREFIX}${name}`, `${help}.`, ({ services }) => services.replicas.topicMetrics.total()[field]);

export const TOPIC_ROWS: readonly Metric<BrokerParts>[] = [
  perTopic('MessagesInPerSec', 'Records that were written', 'messagesIn'),
  perTopic('BytesInPerSec', 'Bytes that were written', 'bytesIn'),
  perTopic('BytesOutPerSec', 'Bytes that consumers have read', 'bytesOut'),
  perTopic('BytesRejectedPerSec', 'Bytes of batches that were larger than allowed', 'bytesRejected'),
  perTopic('TotalProduceRequestsPerSec', 'Produce requests, one for each partition in them', 'produceRequests'),
  perTopic('TotalFetchRequestsPerSec', 'Fetch requests, one for each partition in them', 'fetchRequests'),
  perTopic(
    'FailedProduceRequestsPerSec',
    'Partitions of Produce requests that failed for a reason other than a wrong leader, a size or a disk',
    'failedProduceRequests',
  ),
  perTopic(
    'FailedFetchRequestsPerSec',
    'Partitions of Fetch requests that failed by damage or a bug',
    'failedFetchRequests',
  ),
  perTopic(
    'ProduceMessageConversionsPerSec',
    'Records that were compressed anew, as their topic is configured',
    'produceConversions',
  ),
  inAll('ReplicationBytesInPerSec', 'Bytes that this broker has taken over as a follower', 'replicationBytesIn'),
  inAll('ReplicationBytesOutPerSec', 'Bytes that followers have read here', 'replicationBytesOut'),
];

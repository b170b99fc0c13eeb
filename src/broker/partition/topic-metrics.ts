/**
 * Counts what goes into and out of the topics of this broker (Kafka's BrokerTopicStats). A topic's counters are fields
 * of one object that its partitions share, so that an event costs one addition. They exist as long as the broker hosts
 * the topic. The broker's totals keep their values afterwards and never fall.
 */
export class TopicMetrics {
  messagesIn = 0;
  bytesIn = 0;
  bytesOut = 0;
  /** The bytes of batches that are larger than the topic allows. */
  bytesRejected = 0;
  /** Counts each partition that a request names. */
  produceRequests = 0;
  fetchRequests = 0;
  failedProduceRequests = 0;
  failedFetchRequests = 0;
  /** Records that had to be compressed anew, as their topic is configured. */
  produceConversions = 0;
  replicationBytesIn = 0;
  replicationBytesOut = 0;
  /** The broker that leads the partition after the change counts it, even when a former leader proposed it. */
  isrShrinks = 0;
  isrExpands = 0;

  add(other: TopicMetrics): void {
    for (const name of COUNTERS) this[name] += other[name];
  }
}

type Counter = Exclude<keyof TopicMetrics, 'add'>;

const COUNTERS = Object.keys(new TopicMetrics()) as readonly Counter[];

export class BrokerTopicMetrics {
  readonly #topics = new Map<string, TopicMetrics>();
  /** The counters of topics that are no longer hosted here, and of requests for topics that never were. */
  readonly elsewhere = new TopicMetrics();

  of(topic: string): TopicMetrics {
    let metrics = this.#topics.get(topic);
    if (metrics === undefined) {
      metrics = new TopicMetrics();
      this.#topics.set(topic, metrics);
    }
    return metrics;
  }

  /** The last partition of the topic has left this broker. */
  forget(topic: string): void {
    const metrics = this.#topics.get(topic);
    if (metrics === undefined) return;
    this.#topics.delete(topic);
    this.elsewhere.add(metrics);
  }

  topics(): IterableIterator<[string, TopicMetrics]> {
    return this.#topics.entries();
  }

  total(): TopicMetrics {
    const total = new TopicMetrics();
    total.add(this.elsewhere);
    for (const metrics of this.#topics.values()) total.add(metrics);
    return total;
  }
}

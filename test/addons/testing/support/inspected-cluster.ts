/** A cluster with an inspector, which the tests of one file share, and kafkajs as an outside client. */
import { Kafka, logLevel, Partitioners, type ProducerConfig } from 'kafkajs';
import { afterAll, onTestFinished } from 'vitest';
import { TestCluster } from '../../../../src/addons/testing/api/test-cluster.ts';
import { Cluster } from '../../../../src/addons/testing/cluster.ts';
import { Inspector } from '../../../../src/addons/testing/inspection/inspector.ts';
import { nodeRuntime } from '../../../../src/runtime/node/node-runtime.ts';
import { TIMEOUT_MS } from './shared-cluster.ts';

export async function inspectedCluster(controllers = 1) {
  const onFatal = (cause: unknown): never => {
    throw cause;
  };
  const inner = await Cluster.start(
    { brokers: 3, timeoutMs: TIMEOUT_MS },
    { runtime: nodeRuntime, onFatal, controllers },
  );
  const cluster = new TestCluster(inner);
  afterAll(() => cluster.stop());
  const retry = { initialRetryTime: 20, maxRetryTime: 200, retries: 100 };
  const kafka = (clientId: string) =>
    new Kafka({ ...cluster.clientSettings().kafkajs, clientId, logLevel: logLevel.NOTHING, retry });

  async function producer(config: ProducerConfig = {}) {
    const own = kafka('app').producer({ createPartitioner: Partitioners.DefaultPartitioner, retry, ...config });
    onTestFinished(() => own.disconnect());
    await own.connect();
    return own;
  }

  /** Resolves once the consumer has joined the group that has the topic's name. */
  async function consumer(clientId: string, topic: string) {
    const own = kafka(clientId).consumer({ groupId: topic, heartbeatInterval: 50, maxWaitTimeInMs: 50, retry });
    onTestFinished(() => own.disconnect());
    await own.subscribe({ topics: [topic], fromBeginning: true });
    await own.run({ eachMessage: async () => {} });
    return own;
  }

  return { cluster, nodes: inner.nodes, views: new Inspector(inner), producer, consumer };
}

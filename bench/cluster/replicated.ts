/** Measures producing to three replicas: in plaintext, and with TLS from the client, between brokers and in the quorum. */
import type { ClusterNode, TestCluster } from '../../test/e2e/cluster/support/nodes.ts';
import { certificatePath, PASSWORD } from '../../test/support/certificates/certificates.ts';
import { freePort } from '../../test/support/free-port.ts';
import { checkRecordCount, sum } from '../harness/offsets.ts';
import { produceFirst, produceFrame, produceTimes } from '../harness/producing.ts';
import { cpuSeconds, GIGABYTE, MEGABYTE } from '../harness/programs.ts';
import { COST } from '../harness/rows.ts';
import { KEYSTORE } from '../harness/security-setup.ts';
import { WireConnection } from '../harness/wire.ts';
import type { ClusterBench, ClusterLoad } from './loads.ts';

const SHAPE = { records: 62, recordBytes: 1024 };
const MEGABYTES = 400;
const tlsPorts = new WeakMap<ClusterNode, number>();

/** Adds a TLS listener for clients and replication. The plaintext listener remains for preparing topics. */
async function configure(cluster: TestCluster): Promise<void> {
  for (const node of cluster.nodes) {
    const port = await freePort();
    tlsPorts.set(node, port);
    cluster.writeProperties(node, {
      ...KEYSTORE,
      listeners: `PLAINTEXT://${node.brokerAddress},SSL://127.0.0.1:${port},CONTROLLER://${node.controllerAddress}`,
      'listener.security.protocol.map': 'CONTROLLER:SSL,PLAINTEXT:PLAINTEXT,SSL:SSL',
      'inter.broker.listener.name': 'SSL',
      'ssl.truststore.location': certificatePath('trust.p12'),
      'ssl.truststore.type': 'PKCS12',
      'ssl.truststore.password': PASSWORD,
    });
  }
}

interface Route {
  /** The nodes that lead one partition each. */
  readonly leaders: readonly ClusterNode[];
  readonly connect: (node: ClusterNode) => Promise<WireConnection>;
}

const plaintextPort = ({ brokerAddress }: ClusterNode) => Number(brokerAddress.split(':')[1]);

/** Returns the MB/s, and the leaders' CPU seconds per GB. */
async function produce({ cluster, isQuick, topicName }: ClusterBench, { leaders, connect }: Route) {
  const { nodes, probe } = cluster;
  const topic = topicName();
  const ids = nodes.map(({ id }) => id);
  const assignments = leaders.map(({ id }) => [id, ...ids.filter((other) => other !== id)]);
  // With all three replicas required, a follower that falls behind fails the run instead of speeding it up.
  await probe.createTopics([{ name: topic, assignments, configs: { 'min.insync.replicas': '3' } }]);
  await probe.until(
    `${topic} is fully replicated`,
    (all) => all.length === leaders.length && all.every(({ isr }) => isr.length === ids.length),
    [topic],
  );
  const producers = await Promise.all(
    leaders.map(async (node, partition) => ({
      connection: await connect(node),
      frame: produceFrame({ ...SHAPE, topic, partition }),
    })),
  );
  try {
    for (const { connection, frame } of producers) await produceFirst(connection, frame);
    const batchBytes = SHAPE.records * SHAPE.recordBytes;
    const count = Math.ceil(((isQuick ? MEGABYTES / 5 : MEGABYTES) * MEGABYTE) / batchBytes / leaders.length);
    const cpu = () => sum(leaders.map(({ pid }) => cpuSeconds(pid)));
    const cpuBefore = cpu();
    const startedMs = performance.now();
    await Promise.all(
      producers.map(({ connection, frame }) => produceTimes(connection, frame, { count, inFlight: 5 })),
    );
    const seconds = (performance.now() - startedMs) / 1000;
    const cpuUsed = cpu() - cpuBefore;
    for (const [partition, node] of leaders.entries()) {
      await checkRecordCount(plaintextPort(node), [{ topic, partitions: [partition] }], (count + 1) * SHAPE.records);
    }
    const bytes = leaders.length * count * batchBytes;
    return { rate: bytes / MEGABYTE / seconds, cpu: cpuUsed / (bytes / GIGABYTE) };
  } finally {
    for (const { connection } of producers) connection.close();
    await probe.deleteTopic(topic);
  }
}

export const replicatedPlaintext: ClusterLoad = {
  runs: 3,
  warmUps: 8,
  rows: [
    {
      key: 'leader',
      title: 'produce to one leader, RF=3, 1 KB, acks=all, MB/s',
      better: 'more',
      ratio: 'times',
      digits: 1,
    },
    { key: 'leader-cpu', title: "  the leader's CPU seconds per GB", ...COST },
  ],
  timeoutMs: 120_000,
  run: async (bench) => {
    const connect = (node: ClusterNode) => WireConnection.connect(plaintextPort(node));
    const { rate, cpu } = await produce(bench, { leaders: bench.cluster.nodes.slice(0, 1), connect });
    bench.record('leader', rate);
    bench.record('leader-cpu', cpu);
  },
};

export const replicatedTls: ClusterLoad = {
  runs: 3,
  warmUps: 8,
  rows: [
    {
      key: 'tls',
      title: 'produce over TLS, RF=3, 1 KB, acks=all, MB/s',
      better: 'more',
      ratio: 'times',
      digits: 1,
      must: { ratio: 1 },
    },
    { key: 'tls-cpu', title: '  CPU seconds of the three nodes per GB', ...COST },
  ],
  timeoutMs: 120_000,
  configure,
  run: async (bench) => {
    const connect = (node: ClusterNode) => WireConnection.connectTls(tlsPorts.get(node) as number);
    const { rate, cpu } = await produce(bench, { leaders: bench.cluster.nodes, connect });
    bench.record('tls', rate);
    bench.record('tls-cpu', cpu);
  },
};

/**
 * A rolling upgrade of a mixed cluster: nodes of Apache Kafka 4.3.1 and of kts, formatted for 4.3, are restarted one after
 * the other, Kafka's with its next version, under producers, consumers and groups. Then Kafka's own tool raises the features.
 */
import { spawnSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { KAFKA_VERSION } from '../../../scripts/foreign-programs.ts';
import { AckedProducers } from './support/acked-producer.ts';
import { GroupLedgers } from './support/group-ledger.ts';
import { kafkaJars, TestCluster } from './support/nodes.ts';
import { verifyAcknowledged } from './support/read-back.ts';
import { TailReaders } from './support/tail-reader.ts';
import { verifyBytes } from './support/verify.ts';

type AcknowledgeType = (line: string) => void;

const FROM = { version: '4.3.1', release: '4.3', level: '4.3-IV0' } as const;
const TO = { version: KAFKA_VERSION, release: '4.4', level: '4.4-IV2' } as const;
const TOPICS = [{ name: 'upgraded', partitions: 4 }];
const PROPERTIES = { 'min.insync.replicas': '2', 'replica.lag.time.max.ms': '10000' };
const TIMEOUT_MS = 60_000;

function features(cluster: TestCluster, ...words: readonly string[]): string {
  const main = ['-Xmx128M', '-cp', `${kafkaJars(TO.version)}/*`, 'org.apache.kafka.tools.FeatureCommand'];
  const args = [...main, '--bootstrap-server', cluster.bootstrap().join(','), ...words];
  const { status, stdout, stderr } = spawnSync('java', args, { encoding: 'utf8', timeout: TIMEOUT_MS });
  if (status !== 0) throw new Error(`features ${words.join(' ')} ended with ${status}: ${stdout}${stderr}`);
  return stdout.trim();
}

/** Waits until all nodes have reported their new feature ranges, which happens after they register. */
async function expectLevel(cluster: TestCluster, level: string): Promise<void> {
  const deadline = Date.now() + TIMEOUT_MS;
  for (;;) {
    const text = features(cluster, 'describe');
    if (text.includes(`FinalizedVersionLevel: ${level}`)) return;
    if (Date.now() > deadline) throw new Error(`metadata.version is not ${level}:\n${text}`);
    await sleep(500);
  }
}

async function restartAll(cluster: TestCluster, producers: AckedProducers, say: AcknowledgeType): Promise<void> {
  for (const node of cluster.nodes) {
    producers.forgetGaps();
    const before = node.name;
    if (!(await node.stop())) throw new Error(`${before} did not stop in time: ${node.story()}`);
    if (node.engine === 'kafka') node.kafkaVersion = TO.version;
    node.start();
    await node.untilReady();
    await cluster.probe.untilHealthy(cluster.brokers.length, 90_000);
    await producers.progress();
    say(`${before} is back as ${node.name}; longest wait of a producer ${Math.round(producers.longestGapMs)} ms`);
  }
}

export async function upgrade(say: AcknowledgeType): Promise<void> {
  const cluster = await TestCluster.start({
    properties: PROPERTIES,
    format: ['--release-version', FROM.release],
    nodes: [
      { id: 1, engine: 'kafka', kafkaVersion: FROM.version },
      { id: 2, engine: 'kts' },
      { id: 3, engine: 'kafka', kafkaVersion: FROM.version },
    ],
  });
  try {
    const { probe } = cluster;
    await probe.createTopics(TOPICS.map((topic) => ({ ...topic, replicas: 3 })));
    await probe.untilHealthy(cluster.brokers.length);
    await expectLevel(cluster, FROM.level);
    const producers = new AckedProducers({ probe, topics: TOPICS, pauseMs: 20, recordBytes: 200 });
    const readers = new TailReaders(probe, TOPICS);
    const groups = new GroupLedgers(probe, 'upgraded', 3);
    await producers.progress();
    await restartAll(cluster, producers, say);
    await expectLevel(cluster, FROM.level);
    say(features(cluster, 'upgrade', '--release-version', TO.release));
    await expectLevel(cluster, TO.level);
    await restartAll(cluster, producers, say);
    await producers.stop();
    await groups.stop();
    const records = await verifyAcknowledged(probe, producers);
    await readers.stop();
    const { partitions, batches } = await verifyBytes(cluster);
    say(
      `${records} records acknowledged, all there once and in order; ${groups.commits} commits of groups, none lost; ` +
        `${partitions} partitions with ${batches} batches identical on all nodes`,
    );
  } catch (error) {
    for (const node of cluster.nodes) say(`${node.name}: ${node.story()}`);
    throw error;
  } finally {
    await cluster.close();
  }
}

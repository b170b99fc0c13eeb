/** kts and Apache Kafka with Aiven's plugin read, continue and delete each other's remote segments. */
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFailed, onTestFinished } from 'vitest';
import { AIVEN_KAFKA_VERSION } from '../../../scripts/foreign-programs.ts';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { SegmentState } from '../../../src/protocol/records/remote-log-events.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { TransactionClient } from '../../support/transaction-client.ts';
import { type NodePlan, TestCluster } from '../cluster/support/nodes.ts';
import {
  eventually,
  listOffset,
  readLog,
  recordedSegments,
  Timestamp,
  untilOffloaded,
} from '../cluster/support/remote-records.ts';
import { aivenProperties, PROMPT_OFFLOADING } from '../cluster/support/tiered-properties.ts';
import { kts } from './support/node.ts';
import { KAFKA_JARS } from './support/tools.ts';

const CONFIGS = { 'remote.storage.enable': 'true', 'segment.bytes': '1048576', 'local.retention.ms': '1000' };
const RECORD_BYTES = 20_000;

function filesIn(directory: string): string[] {
  const entries = fs.readdirSync(directory, { recursive: true, withFileTypes: true });
  return entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => path.join(parentPath, name));
}

/** A partition, and the labels of the records that were written to it. */
class TieredTopic {
  readonly topic: string;
  readonly partition = 0;
  readonly #cluster: TestCluster;
  readonly #written: { readonly label: string; readonly isCommitted: boolean }[] = [];

  constructor(cluster: TestCluster, topic: string) {
    this.#cluster = cluster;
    this.topic = topic;
  }

  static async create(cluster: TestCluster, name: string, broker: number): Promise<TieredTopic> {
    await cluster.probe.createTopics([{ name, assignments: [[broker]], configs: CONFIGS }]);
    return new TieredTopic(cluster, name);
  }

  /** Offloads about 3 MB of short transactions, and an aborted one whose marker is segments after its first record. */
  async offload(): Promise<void> {
    const settings = { bootstrapServers: this.#cluster.bootstrap().join(',') };
    const cluster = new ClusterClient({ runtime: nodeRuntime, settings });
    onTestFinished(() => cluster.close());
    const clientOf = (name: string) =>
      new TransactionClient({ cluster, transactionalId: `${this.topic}-${name}`, timeoutMs: 300_000, protocol: 2 });
    const [long, short] = [clientOf('long'), clientOf('short')];
    await Promise.all([long.init(), short.init()]);
    for (let i = 0; i < 12; i++) {
      if (i % 4 === 1) await this.#send(long, false);
      await this.#send(short, i % 3 !== 0);
      await short.end(i % 3 !== 0);
    }
    await long.end(false);
    // EndTxn responds before the markers are written, and InitProducerId only afterwards.
    await Promise.all([long.init(), short.init()]);
    cluster.close();
    await untilOffloaded(this.#cluster.probe, this);
  }

  /** Checks the records, and returns the results of ListOffsets for a comparison between the engines. */
  async verify() {
    const { probe } = this.#cluster;
    const labelOf = ({ value }: { readonly value: Buffer }) => String(value).trim();
    const records = await readLog(probe, this, 'uncommitted');
    expect(records.map(labelOf)).toEqual(this.#written.map(({ label }) => label));
    const committed = this.#written.filter(({ isCommitted }) => isCommitted).map(({ label }) => label);
    expect((await readLog(probe, this, 'committed')).map(labelOf)).toEqual(committed);
    // Kafka reports the last tiered offset only after its first round of copying.
    const { offset: end } = await listOffset(probe, this, Timestamp.LATEST);
    await eventually('the last tiered offset is known', async () => {
      return (await listOffset(probe, this, Timestamp.LATEST_TIERED)).offset === end - 1;
    });
    const times = records.filter((_, i) => i % 37 === 0).flatMap(({ timestamp }) => [timestamp, timestamp + 1]);
    const results: Record<string, unknown> = {};
    // Kafka looks for the largest timestamp only in local segments.
    const { MAX, ...variants } = Timestamp;
    const [{ leader = -1 } = {}] = await probe.partitions([this.topic]);
    if (this.#cluster.node(leader).engine === 'kts') {
      expect((await listOffset(probe, this, MAX)).timestamp).toBeGreaterThanOrEqual(Math.max(...times) - 1);
    }
    for (const [name, timestamp] of [...Object.entries(variants), ...[0, ...times].entries()]) {
      const found = await listOffset(probe, this, timestamp);
      // The end of the log has the epoch of the current leader.
      results[name] = found.offset === end ? end : found;
    }
    return results;
  }

  async #send(client: TransactionClient, isCommitted: boolean): Promise<void> {
    const labels = Array.from({ length: 10 }, (_, i) => `${this.topic} ${this.#written.length + i}`);
    this.#written.push(...labels.map((label) => ({ label, isCommitted })));
    const records = labels.map((label) => ({ key: null, value: label.padEnd(RECORD_BYTES) }));
    await client.send(this.topic, this.partition, records);
  }
}

async function makeCluster(nodes: readonly NodePlan[]): Promise<{ cluster: TestCluster; root: string }> {
  const root = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-remote-'));
  onTestFinished(() => fs.rmSync(root, { recursive: true, force: true }));
  const cluster = await TestCluster.make({
    nodes: nodes.map((node) => ({ ...node, kafkaVersion: AIVEN_KAFKA_VERSION })),
    format: ['--release-version', AIVEN_KAFKA_VERSION.replace(/\.\d+$/, '')],
    properties: {
      ...aivenProperties(root),
      ...PROMPT_OFFLOADING,
      'rsm.config.key.prefix': 'tiered/',
      'transaction.state.log.num.partitions': '1',
    },
  });
  let stories = '';
  onTestFailed(() => console.error(stories));
  onTestFinished(() => {
    stories = cluster.nodes.map((node) => `${node.name}: ${node.story()}`).join('\n');
    return cluster.close();
  });
  return { cluster, root };
}

describe.skipIf(KAFKA_JARS === undefined)("Apache Kafka with Aiven's plugin", { timeout: 600_000 }, () => {
  it('takes turns with kts on one directory and one properties file', async () => {
    const { cluster, root } = await makeCluster([{ id: 1, engine: 'kafka' }]);
    const { probe } = cluster;
    const node = cluster.node(1);
    const untilRemoved = ({ topic }: TieredTopic) =>
      eventually(`${node.engine} has deleted the segments of ${topic}`, async () => {
        const segments = (await recordedSegments(probe)).filter((segment) => segment.topic === topic);
        const hasObjects = filesIn(root).some((file) => file.includes(`/${topic}-`));
        return (
          segments.length > 1 && segments.every(({ state }) => state === SegmentState.DELETE_FINISHED) && !hasObjects
        );
      });
    let kept: TieredTopic | undefined;
    let previous: { offsets: unknown; expired: TieredTopic; deleted: TieredTopic } | undefined;
    const engines = ['kafka', 'kts', 'kafka', 'kts'] as const;
    for (const [turn, engine] of engines.entries()) {
      node.engine = engine;
      await cluster.startAll();
      kept ??= await TieredTopic.create(cluster, 'kept', 1);
      if (previous !== undefined) {
        const { offsets, expired, deleted } = previous;
        expect(await kept.verify(), `${engine} in turn ${turn}`).toEqual(offsets);
        // Kafka deletes the segments of a deleted topic only if it has loaded their metadata.
        await deleted.verify();
        await probe.deleteTopic(deleted.topic);
        await probe.configureTopic(expired.topic, { 'retention.ms': '1000' });
        await Promise.all([untilRemoved(deleted), untilRemoved(expired)]);
        const { offset: end } = await listOffset(probe, expired, Timestamp.LATEST);
        expect(await listOffset(probe, expired, Timestamp.EARLIEST)).toMatchObject({ offset: end });
      }
      if (turn === engines.length - 1) break;
      const expired = await TieredTopic.create(cluster, `expired${turn}`, 1);
      const deleted = await TieredTopic.create(cluster, `deleted${turn}`, 1);
      await Promise.all([kept, expired, deleted].map((topic) => topic.offload()));
      previous = { offsets: await kept.verify(), expired, deleted };
      expect(await node.stop()).toBe(true);
    }
  });

  it("shares a cluster with kts, in which new followers start from the other's remote segments", async () => {
    const { cluster } = await makeCluster([
      { id: 1, engine: 'kts' },
      { id: 2, engine: 'kafka', roles: 'broker' },
    ]);
    await cluster.startAll();
    const move = async (from: number, to: number) => {
      const topic = await TieredTopic.create(cluster, `from-${cluster.node(from).engine}`, from);
      await topic.offload();
      const offsets = await topic.verify();
      await cluster.probe.reassign(topic.topic, [from, to]);
      await cluster.probe.reassign(topic.topic, [to]);
      // The partition's leader is read from either broker's metadata.
      await eventually(
        'the old replica is gone',
        async () => !fs.existsSync(`${cluster.node(from).data}/${topic.topic}-0`),
      );
      expect(await topic.verify()).toEqual(offsets);
      await topic.offload();
      await topic.verify();
    };
    await Promise.all([move(1, 2), move(2, 1)]);
    expect(cluster.node(1).log()).toMatch(/from-kafka-0 continues at offset \d+, after the records in remote storage/);
  });

  it('writes compressed segments, on which kts refuses to start', async () => {
    const { cluster, root } = await makeCluster([{ id: 1, engine: 'kafka' }]);
    const node = cluster.node(1);
    cluster.writeProperties(node, { 'rsm.config.compression.enabled': 'true' });
    await cluster.startAll();
    await (await TieredTopic.create(cluster, 'compressed', 1)).offload();
    await node.stop();
    const hashOf = (file: string) => `${file} ${createHash('sha256').update(fs.readFileSync(file)).digest('hex')}`;
    const hashes = () => [node.data, root].flatMap(filesIn).map(hashOf);
    const before = hashes();
    const expectRefusal = async (exitCode: number, message: string) => {
      const { code, stdout, stderr } = await kts(['server-start', node.file]);
      expect({ code, output: stdout + stderr }).toEqual({ code: exitCode, output: expect.stringContaining(message) });
      expect(hashes()).toEqual(before);
    };
    await expectRefusal(2, 'rsm.config.compression.enabled is true');
    cluster.writeProperties(node);
    await expectRefusal(1, 'was written with compression.enabled, which kts cannot read');
  });
});

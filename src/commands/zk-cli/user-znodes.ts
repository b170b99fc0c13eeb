/**
 * Znodes that users create, such as `/zk_test`. Each znode is a record in a compacted single-partition topic, with the
 * path as its key. A tombstone deletes the znode.
 */
import type { Admin } from '../../client/admin/admin.ts';
import { Consumer } from '../../client/consumer/consumer.ts';
import { Producer } from '../../client/producer/producer.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { createZnode, type Znode } from './znode.ts';

export const USER_ZNODES_TOPIC = '__zookeeper_nodes';
const PARTITION = { topic: USER_ZNODES_TOPIC, partition: 0 };
const READ_MS = 1_000;

/** The nodes by path; empty while the topic does not exist. */
export async function readUserZnodes(admin: Admin): Promise<Map<string, Znode>> {
  const nodes = new Map<string, Znode>();
  if ((await admin.describeTopics([USER_ZNODES_TOPIC])).get(USER_ZNODES_TOPIC) instanceof KafkaError) return nodes;
  const consumer = new Consumer<Buffer, Buffer>(admin.cluster, { offsetReset: 'earliest' });
  try {
    const key = `${USER_ZNODES_TOPIC}-0`;
    const [starts, ends] = await Promise.all([
      consumer.beginningOffsets([PARTITION]),
      consumer.endOffsets([PARTITION]),
    ]);
    const end = ends.get(key)?.offset ?? 0;
    consumer.assign([{ ...PARTITION, offset: starts.get(key)?.offset ?? 0 }]);
    // Compaction and deleted records leave gaps, even just before the end.
    while ((await consumer.position(USER_ZNODES_TOPIC, 0)) < end) {
      for (const record of await consumer.poll(READ_MS)) take(nodes, record.key, record.value);
    }
  } finally {
    await consumer.close();
  }
  return nodes;
}

function take(nodes: Map<string, Znode>, key: Buffer | null, value: Buffer | null): void {
  if (key === null) return;
  if (value === null) nodes.delete(key.toString());
  else nodes.set(key.toString(), nodeOf(value.toString()));
}

/** Records of other programs are shown as nodes with their data. */
function nodeOf(text: string): Znode {
  try {
    const node = JSON.parse(text) as Znode | null;
    if (node !== null && typeof node.version === 'number') return node;
  } catch {
    // The record was not written by this shell.
  }
  return createZnode(text);
}

/** Null deletes the node. */
export async function writeUserZnodes(
  admin: Admin,
  changes: readonly (readonly [string, Znode | null])[],
): Promise<void> {
  await createTopic(admin);
  const producer = new Producer(admin.cluster, {});
  try {
    const sent = changes.map(([path, node]) =>
      producer.send({
        topic: USER_ZNODES_TOPIC,
        partition: 0,
        key: path,
        value: node === null ? null : JSON.stringify(node),
      }),
    );
    await Promise.all(sent);
  } finally {
    await producer.close();
  }
}

/** The topic has a replica on each broker, but at most three. */
async function createTopic(admin: Admin): Promise<void> {
  const { nodes } = await admin.describeCluster();
  const replicationFactor = Math.max(1, Math.min(3, nodes.length));
  const topic = { name: USER_ZNODES_TOPIC, partitions: 1, replicationFactor, configs: { 'cleanup.policy': 'compact' } };
  const rejected = (await admin.createTopics([topic])).get(USER_ZNODES_TOPIC);
  if (rejected instanceof KafkaError && rejected.code !== ErrorCode.TOPIC_ALREADY_EXISTS) throw rejected;
}

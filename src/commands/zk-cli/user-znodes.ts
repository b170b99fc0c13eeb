/**
 * Znodes that users create, such as `/zk_test`. Each znode is a record in a compacted single-partition topic, with the
 * path as its key. A tombstone deletes the znode.
 */
import { prepareStateTopic } from '../../admin/state-topic/prepare.ts';
import { readCommitted, stateEnds } from '../../admin/state-topic/read.ts';
import type { Admin } from '../../client/admin/admin.ts';
import { Producer } from '../../client/producer/producer.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { createZnode, type Znode } from './znode.ts';

export const USER_ZNODES_TOPIC = '__zookeeper_nodes';

/** The nodes by path; empty while the topic does not exist. */
export async function readUserZnodes(admin: Admin): Promise<Map<string, Znode>> {
  const nodes = new Map<string, Znode>();
  if ((await admin.describeTopics([USER_ZNODES_TOPIC])).get(USER_ZNODES_TOPIC) instanceof KafkaError) return nodes;
  const ends = await stateEnds(admin.cluster, USER_ZNODES_TOPIC);
  for await (const records of readCommitted(admin.cluster, USER_ZNODES_TOPIC, ends)) {
    for (const { key, value, partition } of records) if (partition === 0) take(nodes, key, value);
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
  warn: (message: string) => void,
): Promise<void> {
  await prepareStateTopic(admin.cluster, { name: USER_ZNODES_TOPIC, partitions: 1, content: 'znodes', warn });
  await using producer = new Producer(admin.cluster, { allowAutoCreate: false });
  const records = changes.map(([key, node]) => ({ partition: 0, key, value: node && JSON.stringify(node) }));
  await producer.sendAll(USER_ZNODES_TOPIC, records);
}

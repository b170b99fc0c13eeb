/** Creates a test's topics, and writes its records. */
import { expandUnit } from '../../../base/config-units.ts';
import { randomHex } from '../../../base/random-hex.ts';
import { createTopics as create } from '../../../client/admin/topics.ts';
import { Producer } from '../../../client/producer/producer.ts';
import type { Data, TopicRecord } from '../../../client/producer/record.ts';
import type {
  ClusterOptions,
  InputRecord,
  ProduceOptions,
  RecordData,
  RecordPosition,
  TopicOptions,
} from '../api/cluster-types.ts';
import { invalidError, stateError } from '../errors.ts';
import { NotYet, type TestNodes } from '../nodes/test-nodes.ts';
import { coordinatorPartition, runningLeader } from './leaders.ts';

/** The longest that a broker allows by default, so that an open transaction lasts for the whole test. */
const TRANSACTION_TIMEOUT_MS = 900_000;
const TRANSACTION_PREFIX = 'kts-testing-';
const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;

/** Whether `produce` has chosen this id. */
export const isKitTransaction = (id: string): boolean => id.startsWith(TRANSACTION_PREFIX);

export async function createTopics(nodes: TestNodes, given: ClusterOptions['topics'] = []): Promise<void> {
  const topics: [string, TopicOptions][] = Array.isArray(given)
    ? given.map((name) => [name, {}])
    : Object.entries(given);
  if (topics.length === 0) return;
  const wanted = topics.map(([name, { partitions, replicationFactor, configs = {} }]) => {
    const texts = Object.entries(configs).map(([key, value]) => [key, expandUnit(key, String(value))]);
    return { name, partitions, replicationFactor, configs: Object.fromEntries(texts) };
  });
  for (const [name, error] of await nodes.withClient((client) => create(client, wanted, {}))) {
    if (error !== null) throw stateError(`cannot create topic '${name}': ${error.message}`, error);
  }
  await nodes.published();
  await Promise.all(topics.map(([name, { records = [] }]) => records.length > 0 && produce(nodes, name, records, {})));
}

function toRecord(input: InputRecord, encoding: ProduceOptions['encoding']): TopicRecord {
  const bytesOf = (data: RecordData | undefined = null): Data => {
    if (data === null || data instanceof Uint8Array) return data;
    if (typeof data !== 'string') return JSON.stringify(data);
    if (encoding !== 'base64') return data;
    if (!BASE64.test(data)) throw invalidError('a key, value or header is not Base64; encode it, or omit the encoding');
    return Buffer.from(data, 'base64');
  };
  const { key, value, headers = {}, ...rest } = typeof input === 'string' ? { value: input } : input;
  const list = Object.entries(headers).map(([name, data]) => ({ key: name, value: bytesOf(data) }));
  return { ...rest, key: bytesOf(key), value: bytesOf(value), headers: list };
}

export async function produce(
  nodes: TestNodes,
  topic: string,
  inputs: readonly InputRecord[],
  options: ProduceOptions,
): Promise<RecordPosition[]> {
  const { transaction, encoding } = options;
  const records = inputs.map((input) => toRecord(input, encoding));
  nodes.topic(topic);
  for (const { partition = 0 } of records) nodes.partition(topic, partition);
  const newId = () => `${TRANSACTION_PREFIX}${randomHex(nodes.runtime.random, 4)}`;
  const transactionalId = transaction && (options.transactionalId ?? newId());
  const { timeoutMs } = nodes;
  const limits = { deliveryTimeoutMs: timeoutMs, requestTimeoutMs: timeoutMs, maxBlockMs: timeoutMs, lingerMs: 0 };
  const positions = await nodes.withClient(async (client) => {
    const producer = new Producer(client, { ...limits, transactionalId, transactionTimeoutMs: TRANSACTION_TIMEOUT_MS });
    try {
      if (transaction !== undefined) {
        await producer.initTransactions();
        producer.beginTransaction();
      }
      const stored = await Promise.all(records.map((record) => producer.send({ topic, ...record })));
      if (transaction === 'commit') await producer.commitTransaction();
      if (transaction === 'abort') await producer.abortTransaction();
      return stored.map(({ partition, offset }) => ({ partition, offset }));
    } catch (error) {
      throw stateError(`cannot write to topic '${topic}': ${(error as Error).message}`, error);
    } finally {
      producer.abort(new Error('the records have been written'));
    }
  });
  if (transactionalId !== undefined && transaction !== 'open') await markersWritten(nodes, transactionalId);
  return positions;
}

async function markersWritten(nodes: TestNodes, transactionalId: string): Promise<void> {
  const partition = await coordinatorPartition(nodes, { transactionalId });
  await nodes.until(`the transaction of '${transactionalId}' to end`, () => {
    const node = runningLeader(nodes, partition);
    if (node instanceof NotYet) return node;
    const { state } = node.broker.transactions.describe(transactionalId);
    return /^(?:Complete|Empty)/.test(state) || new NotYet('its markers are not written yet');
  });
}

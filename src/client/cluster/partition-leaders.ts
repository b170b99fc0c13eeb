/**
 * Sends partition-level requests to the partitions' leaders. Leaders that have moved are looked up again until the
 * deadline.
 */
import { ErrorCode, errorRow } from '../../protocol/error-codes.ts';
import type { KafkaError } from '../../protocol/kafka-error.ts';
import { toKafkaError } from '../error-text.ts';
import { partitionKey, type TopicPartition } from '../offsets.ts';
import { isUnreachable } from '../unreachable-error.ts';
import type { CallOptions, ClusterClient } from './cluster-client.ts';

export interface PartitionResult<Result> extends TopicPartition {
  readonly errorCode: number;
  readonly errorMessage?: string | null;
  readonly result: Result;
}

export type AskLeader<Wanted, Result> = (
  list: readonly Wanted[],
  options: CallOptions,
) => Promise<readonly PartitionResult<Result>[]>;

interface Round<Result> {
  readonly found: Map<string, Result | KafkaError>;
  readonly again: Set<string>;
}

/**
 * Returns each leader's result or error, keyed by `topic-partition`. With `node`, that broker is asked about its
 * replicas instead.
 */
export async function askLeaders<Wanted extends TopicPartition, Result>(
  cluster: ClusterClient,
  wanted: readonly Wanted[],
  { operation, node }: { readonly operation: string; readonly node?: number | undefined },
  ask: AskLeader<Wanted, Result>,
): Promise<Map<string, Result | KafkaError>> {
  const deadline = cluster.deadline();
  const found = new Map<string, Result | KafkaError>();
  let open = wanted;
  for (let attempt = 0; open.length > 0; attempt++) {
    try {
      await cluster.refresh([...new Set(open.map(({ topic }) => topic))], { deadline, operation });
    } catch (error) {
      // The last retry may have too little time for its metadata. The errors of the attempt before say more.
      if (attempt === 0 || !isUnreachable(error)) throw error;
      break;
    }
    const round: Round<Result> = { found, again: new Set() };
    const byBroker = Map.groupBy(open, ({ topic, partition }) => {
      const leader = cluster.metadata.partition(topic, partition)?.leader ?? -1;
      return leader < 0 ? leader : (node ?? leader);
    });
    await Promise.all([...byBroker].map(([broker, list]) => askBroker(cluster, broker, list, round, operation, ask)));
    if (deadline.passed) break;
    open = open.filter(({ topic, partition }) => round.again.has(partitionKey(topic, partition)));
    if (open.length > 0) await cluster.pause(attempt, deadline);
  }
  return found;
}

async function askBroker<Wanted extends TopicPartition, Result>(
  cluster: ClusterClient,
  broker: number,
  list: readonly Wanted[],
  { found, again }: Round<Result>,
  operation: string,
  ask: AskLeader<Wanted, Result>,
): Promise<void> {
  if (broker < 0) {
    for (const { topic, partition } of list) {
      const key = partitionKey(topic, partition);
      const exists = cluster.metadata.partition(topic, partition) !== undefined;
      const code = cluster.metadata.topic(topic)?.errorCode || ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      found.set(
        key,
        exists ? toKafkaError(ErrorCode.LEADER_NOT_AVAILABLE, `${key} has no leader`) : toKafkaError(code),
      );
    }
    return;
  }
  if (cluster.metadata.broker(broker) === undefined) {
    const error = toKafkaError(ErrorCode.BROKER_NOT_AVAILABLE, `Broker ${broker} is not in the cluster.`);
    for (const { topic, partition } of list) found.set(partitionKey(topic, partition), error);
    return;
  }
  const fail = (key: string, code: number, message?: string | null) => {
    found.set(key, toKafkaError(code, message));
    if (errorRow(code).retriable) again.add(key);
  };
  try {
    for (const result of await ask(list, { node: broker, operation, once: true })) {
      const key = partitionKey(result.topic, result.partition);
      if (result.errorCode === 0) found.set(key, result.result);
      else fail(key, result.errorCode, result.errorMessage);
    }
  } catch (error) {
    if (!isUnreachable(error)) throw error;
    for (const { topic, partition } of list) {
      const key = partitionKey(topic, partition);
      fail(key, ErrorCode.NETWORK_EXCEPTION, `broker ${broker}, which holds ${key}, does not respond`);
    }
  }
}

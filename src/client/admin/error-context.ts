/** Adds the topic, partition or group to the errors in an admin result. */
import { about, type Concerns } from '../../protocol/kafka-error.ts';

function mapped<V>(response: Map<string, V>, concernsOf: (key: string) => Concerns): Map<string, V> {
  for (const [key, value] of response) response.set(key, about(value, concernsOf(key)) as V);
  return response;
}

/** For results keyed by topic. */
export async function withTopicContext<V>(response: Promise<Map<string, V>>): Promise<Map<string, V>> {
  return mapped(await response, (topic) => ({ topic }));
}

/** For results keyed by `topic-partition`. */
export async function withPartitionContext<V>(response: Promise<Map<string, V>>): Promise<Map<string, V>> {
  return mapped(await response, (key) => {
    const at = key.lastIndexOf('-');
    return { topic: key.slice(0, at), partition: Number(key.slice(at + 1)) };
  });
}

/** For calls that throw a group-level error. */
export async function withGroupContext<T>(group: string, response: Promise<T>): Promise<T> {
  try {
    return await response;
  } catch (error) {
    throw about(error, { group });
  }
}

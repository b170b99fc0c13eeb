/** Adds the topic, partition or group to the errors in an admin result. */
import { about, type Concerns } from '../../protocol/kafka-error.ts';

function mapped<V>(answer: Map<string, V>, concernsOf: (key: string) => Concerns): Map<string, V> {
  for (const [key, value] of answer) answer.set(key, about(value, concernsOf(key)) as V);
  return answer;
}

/** For results keyed by topic. */
export async function ofTopics<V>(answer: Promise<Map<string, V>>): Promise<Map<string, V>> {
  return mapped(await answer, (topic) => ({ topic }));
}

/** For results keyed by `topic-partition`. */
export async function ofPartitions<V>(answer: Promise<Map<string, V>>): Promise<Map<string, V>> {
  return mapped(await answer, (key) => {
    const at = key.lastIndexOf('-');
    return { topic: key.slice(0, at), partition: Number(key.slice(at + 1)) };
  });
}

/** For calls that throw a group-level error. */
export async function ofGroup<T>(group: string, answer: Promise<T>): Promise<T> {
  try {
    return await answer;
  } catch (error) {
    throw about(error, { group });
  }
}

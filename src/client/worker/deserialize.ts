/** Waits for the promises that a worker's deserializers return. */
import { RecordDeserializationError } from '../consumer/deserialization-error.ts';
import type { ConsumerRecord } from '../consumer/record.ts';
import type { Deserializers } from '../consumer/record-copier.ts';
import { ignoreRejection } from '../ignore-rejection.ts';
import type { Deserializer } from '../serdes.ts';
import { ValidationError } from '../standard-schema.ts';

type AnyRecord = ConsumerRecord<unknown, unknown>;

const rejections = new WeakSet<Error>();

/** Whether deserializing again would give the same error. An async deserializer may depend on a server that is down. */
export function isUnreadable(error: Error): boolean {
  return error instanceof RecordDeserializationError && !rejections.has(error);
}

/** Nothing awaits a deserializer's promise if another deserializer throws first, so its rejection must count as handled. */
export function guarded({ keyDeserializer, valueDeserializer }: Deserializers): Deserializers {
  const guard = (deserialize: Deserializer<unknown> | undefined): Deserializer<unknown> | undefined =>
    deserialize &&
    ((topic, bytes) => {
      const result = deserialize(topic, bytes);
      if (typeof (result as PromiseLike<unknown> | null)?.then !== 'function') return result;
      const promise = Promise.resolve(result);
      ignoreRejection(promise);
      return promise;
    });
  return { keyDeserializer: guard(keyDeserializer), valueDeserializer: guard(valueDeserializer) };
}

export function isPending({ key, value }: AnyRecord): boolean {
  return key instanceof Promise || value instanceof Promise;
}

export async function awaited(record: AnyRecord): Promise<AnyRecord> {
  const settle = (part: 'key' | 'value'): Promise<unknown> =>
    Promise.resolve(record[part]).catch((cause: unknown) => {
      const error = new RecordDeserializationError({ ...record, part, cause });
      if (!(cause instanceof ValidationError) && Object(cause).isUnreadableData !== true) rejections.add(error);
      throw error;
    });
  return { ...record, key: await settle('key'), value: await settle('value') };
}

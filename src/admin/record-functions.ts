/** The library's record filter. Few programs need it, so its code is loaded on first use. */
import { KtsError } from '../base/kts-error.ts';
import type { ConsumerRecord } from '../client/consumer/record.ts';
import { nodeRuntime } from '../runtime/node/node-runtime.ts';

/** Tests a consumed record whose key and value are bytes or strings. */
export type RecordPredicate = (record: ConsumerRecord<Uint8Array | string, Uint8Array | string>) => boolean;

/** The result of `compileRecordFilter`. */
type CompiledRecordFilter = RecordPredicate & {
  /**
   * The parts whose JSON quotes or escapes have changed the result of a condition so far. To remove the quotes, use
   * `unquote(key)` or `unquote(value)` in the filter.
   */
  readonly quotedParts?: readonly ('key' | 'value')[];
};

function bytesOf(data: Uint8Array | string | null): Buffer | null {
  if (data === null || Buffer.isBuffer(data)) return data;
  if (typeof data === 'string') return Buffer.from(data);
  if (data instanceof Uint8Array) return Buffer.from(data.buffer, data.byteOffset, data.length);
  throw new KtsError('a record filter needs keys and values that are bytes or strings', {
    hint: 'filter the records before deserializing them',
  });
}

/**
 * Compiles a filter in the language of `kts grep --where`, such as `value.total > 100`. Rejects with a `KtsError` if the
 * filter is invalid. Ages such as `timestamp > 10m` are relative to the time of this call. The result is a
 * `RecordPredicate` whose `quotedParts` lists `key` or `value` once their JSON quotes have affected a match.
 */
export async function compileRecordFilter(text: string): Promise<CompiledRecordFilter> {
  const { compileFilter } = await import('./records/filter/filter.ts');
  const { matches, quotedParts = [] } = compileFilter(text, nodeRuntime.clock.nowMs());
  const predicate: RecordPredicate = ({ topic, partition, offset, timestamp, timestampType, headers, key, value }) => {
    const isLogAppendTime = timestampType === 'LogAppendTime';
    const record = { offset, timestamp, isLogAppendTime, headers, key: bytesOf(key), value: bytesOf(value) };
    return matches(record, partition, topic);
  };
  return Object.assign(predicate, { quotedParts });
}

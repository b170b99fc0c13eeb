/** Selects records by their stored keys and headers, and finds the latest record of each key. */

import { EXIT, KtsError } from '../../base/kts-error.ts';
import { countText } from '../../base/plural.ts';
import { partitionKey } from '../../client/offsets.ts';
import { headerText } from '../../client/worker/spring-headers.ts';
import type { Offsets } from './range.ts';
import type { RecordView } from './record-view.ts';
import type { RecordFilter } from './scan.ts';

/** A key takes about 150 bytes of memory in addition to its own. */
export const MAX_KEYS = 5_000_000;

export interface WantedHeader {
  readonly name: string;
  /** Undefined if any value will do. */
  readonly value: string | undefined;
}

/** Returns a filter that accepts what each of the given ones accepts, or undefined if none is given. */
export function allOf(...filters: readonly (RecordFilter | undefined)[]): RecordFilter | undefined {
  const [first, ...others] = filters.filter((filter) => filter !== undefined);
  const rest = others.length === 0 ? undefined : allOf(...others);
  if (first === undefined || rest === undefined) return first;
  return (record, partition, topic) => first(record, partition, topic) && rest(record, partition, topic);
}

export function headerFilter(wanted: readonly WantedHeader[]): RecordFilter | undefined {
  if (wanted.length === 0) return undefined;
  return ({ headers }) =>
    wanted.every(({ name, value }) =>
      headers.some((header) => header.key === name && (value === undefined || headerText(header) === value)),
    );
}

interface Latest {
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly isTombstone: boolean;
}

/** Sees the records of a range once, and then selects the latest record of each key that has not been deleted. */
export class LatestPerKey {
  readonly #topics = new Map<string, Map<string, Latest>>();
  #count = 0;

  readonly add = ({ key, value, offset, timestamp }: RecordView, partition: number, topic: string): void => {
    if (key === null) return;
    const keys = this.#topics.get(topic) ?? new Map<string, Latest>();
    if (keys.size === 0) this.#topics.set(topic, keys);
    const text = key.toString('latin1');
    const known = keys.get(text);
    // A key moves to another partition when partitions are added. Only the timestamps order its records then.
    if (known !== undefined && known.partition !== partition && known.timestamp > timestamp) return;
    if (known === undefined && ++this.#count > MAX_KEYS) {
      throw new KtsError(`there are more than ${countText(MAX_KEYS)} keys`, {
        hint: 'select fewer records with --partition, --from or --key',
        exitCode: EXIT.refused,
      });
    }
    keys.set(text, { partition, offset, timestamp, isTombstone: value === null });
  };

  /** Records that were written after `ends` are all accepted, because each is the latest of its key when it arrives. */
  filter(ends: Offsets): RecordFilter {
    return ({ key, offset }, partition, topic) => {
      if (key === null) return false;
      const latest = this.#topics.get(topic)?.get(key.toString('latin1'));
      if (latest?.offset === offset && latest.partition === partition) return !latest.isTombstone;
      return offset >= (ends.get(partitionKey(topic, partition)) ?? 0);
    };
  }
}

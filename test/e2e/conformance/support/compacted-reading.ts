/**
 * Checks what one consumer returns from the compacted logs. Once it has every stored record, a record with the key `end`
 * is appended to the first log, which tells the consumer to stop.
 */
import { expect } from 'vitest';
import type { Producer } from '../../../../src/client/producer/producer.ts';
import type { CompactedLog } from './compacted-logs.ts';

export class CompactedReading {
  readonly topics: readonly string[];
  readonly #logs: readonly CompactedLog[];
  readonly #producer: Producer;
  readonly #offsets: ReadonlyMap<string, number[]>;
  #end: Promise<{ readonly offset: number }> | null = null;

  constructor(logs: readonly CompactedLog[], producer: Producer) {
    this.topics = logs.map(({ topic }) => topic);
    this.#logs = logs;
    this.#producer = producer;
    this.#offsets = new Map(logs.map(({ topic }) => [topic, []]));
  }

  add(topic: string, offset: number): void {
    this.#offsets.get(topic)?.push(offset);
    const hasAll = this.#logs.every((log) => this.#offsets.get(log.topic)?.includes(log.committed.at(-1) as number));
    if (hasAll) this.#end ??= this.#producer.send({ topic: this.topics[0] as string, key: 'end', value: '' });
  }

  /** A consumer without `hasIsolation` may also return aborted records and markers. */
  async verify(hasIsolation = true): Promise<void> {
    const end = await this.#end;
    for (const [i, { topic, committed, hidden }] of this.#logs.entries()) {
      const offsets = this.#offsets.get(topic)?.filter((offset) => hasIsolation || !hidden.includes(offset));
      expect(offsets, topic).toEqual(i === 0 && end !== null ? [...committed, end.offset] : committed);
    }
  }
}

/** `kts tail`: the newest records of many topics, and those that come. */
import { newestOf } from '../../admin/newest-records.ts';
import type { StartOffset } from '../../client/consumer/fetch/fetcher.ts';
import { type OffsetAnswer, partitionKey } from '../../client/offsets.ts';
import { Command } from '../../console/command.ts';
import { usageError } from '../../console/command-error.ts';
import { tailTable } from '../../console/options/records.ts';
import { type HeldRecord, HeldRecords } from '../../console/records/held-records.ts';
import { ownFormat } from '../../console/records/own-format.ts';
import { type Reading, topicWords, withReading } from '../../console/records/reading.ts';

type Offsets = ReadonlyMap<string, OffsetAnswer>;

export default class Tail extends Command<void> {
  static readonly table = tailTable;
  static readonly handlesOutput = true;

  async run(): Promise<void> {
    const { context, options } = this;
    if (options.has('lines') && options.has('from')) throw usageError('-n and --from do not go together', 'give one');
    if (options.has('to') && !options.has('from')) throw usageError('--to needs --from', 'for example --from 1h');
    const count = options.integerOrDefault('lines');
    if (count < 0) throw usageError('-n takes the number of records, from 0 on', 'for example -n 10');
    const words = topicWords(context, options.words, 'kts tail TOPIC');
    await withReading(this, { words, clientId: 'kts-tail' }, (reading) =>
      options.has('from') ? this.#since(reading) : this.#newest(reading, count),
    );
  }

  #format(reading: Reading) {
    return ownFormat(this.context, this.options, reading.output, { withTopic: reading.hasManyTopics });
  }

  async #since(reading: Reading): Promise<void> {
    const { starts, ends } = await reading.range({ follows: this.options.has('follow') });
    await reading.read({ starts, ends, format: await this.#format(reading) });
  }

  async #newest(reading: Reading, count: number): Promise<void> {
    const { consumer, partitions, progress } = reading;
    const ends = await consumer.endOffsets(partitions);
    const format = await this.#format(reading);
    const records = count === 0 ? [] : await this.#lastRecords(reading, ends, count);
    for (const { record, partition, topic } of records) format.format(record, partition, topic);
    format.flush();
    reading.output.flush();
    if (!this.options.has('follow') || progress.stopped) return;
    progress.count = records.length;
    const starts = partitions.map((one) => ({ ...one, offset: offsetOf(ends, one) }));
    await reading.read({ starts, ends: undefined, format });
  }

  /**
   * Offsets have gaps where a topic is compacted or has transactions, so that it may take a longer way back. Only such
   * topics are read again.
   */
  async #lastRecords(reading: Reading, ends: Offsets, count: number): Promise<HeldRecord[]> {
    const begins = await reading.consumer.beginningOffsets(reading.partitions);
    const picked = new Map<string, HeldRecord[]>(reading.topics.map((topic) => [topic, []]));
    const open = new Set(reading.topics);
    for (let span = count; open.size > 0 && !reading.progress.stopped; span *= 16) {
      const starts = reading.partitions
        .filter(({ topic }) => open.has(topic))
        .map((one) => ({ ...one, offset: Math.max(offsetOf(begins, one), offsetOf(ends, one) - span) }));
      const held = await this.#hold(reading, starts, { ends, count });
      for (const topic of open) {
        const newest = newestOf(held.of(topic), count);
        picked.set(topic, newest);
        const byPartition = Map.groupBy(newest, ({ partition }) => partition);
        // Where all that was read of a partition is among the newest, what is before it may be so, too.
        const hasMore = starts.some((one) => {
          const taken = byPartition.get(one.partition)?.length ?? 0;
          const isCut = one.topic === topic && one.offset > offsetOf(begins, one);
          return isCut && taken < count && taken === held.countOf(one);
        });
        if (!hasMore) open.delete(topic);
      }
    }
    return newestOf([...picked.values()], Number.POSITIVE_INFINITY);
  }

  async #hold(
    reading: Reading,
    starts: readonly StartOffset[],
    { ends, count }: { readonly ends: Offsets; readonly count: number },
  ): Promise<HeldRecords> {
    const held = new HeldRecords(count);
    const open = starts.filter((one) => (one.offset as number) < offsetOf(ends, one));
    const stops = new Map(open.map((one) => [partitionKey(one.topic, one.partition), offsetOf(ends, one)]));
    const format = (...record: Parameters<HeldRecords['add']>) => held.add(...record);
    await reading.read({ starts: open, ends: stops, format: { format } });
    return held;
  }

  render(): void {}
}

function offsetOf(offsets: Offsets, { topic, partition }: StartOffset): number {
  return offsets.get(partitionKey(topic, partition))?.offset ?? 0;
}

/** `kts grep`: searches the records of many topics, with grep's options and exit codes. */
import { type RecordPart, RecordSearch } from '../../client/consumer/record-search.ts';
import { Command } from '../../console/command.ts';
import { usageError } from '../../console/command-error.ts';
import { grepPattern, inAnyCase } from '../../console/consumer/grep.ts';
import type { RecordFormat, ShownRecord } from '../../console/consumer/record-formats.ts';
import { grepTable } from '../../console/options/records.ts';
import { ownFormat } from '../../console/records/own-format.ts';
import { type Reading, topicWords, withReading } from '../../console/records/reading.ts';
import { type ContextSizes, GrepContext } from './grep-context.ts';

/** As grep ends: with 0 when something was found. */
const NOT_FOUND = 1;
const PARTS: readonly RecordPart[] = ['key', 'value', 'headers'];

interface Found {
  /** The matches by topic; a topic without any has 0. */
  readonly counts: ReadonlyMap<string, number>;
}

type Accepts = (record: ShownRecord, partition: number, topic: string) => boolean;

export default class Grep extends Command<Found> {
  static readonly table = grepTable;
  static readonly handlesOutput = true;
  /** grep ends with 2 after any error. */
  static readonly errorExitCode = 2;

  async run(): Promise<Found> {
    const { context, options } = this;
    const [word, ...words] = options.words;
    const usage = "kts grep PATTERN TOPIC, for example kts grep timeout 'orders-*'";
    if (word === undefined) throw usageError('what shall be found?', usage);
    const pattern = this.#pattern(word);
    const search = new RecordSearch(pattern, this.#parts());
    const topics = topicWords(context, words, usage);
    return withReading(this, { words: topics, clientId: 'kts-grep' }, async (reading) => {
      const { starts, ends } = await reading.range({ follows: options.has('follow') });
      const format = await this.#format(reading, pattern);
      const counts = new Map(reading.topics.map((topic) => [topic, 0]));
      const matches = this.#matches(search, counts);
      const sizes = this.#context();
      const around = new GrepContext(sizes, (one) => format.format(one.record, one.partition, one.topic));
      const accepts = this.#withContext(reading, around, matches);
      const isDirect = !options.has('invert-match') && sizes.before + sizes.after === 0;
      if (starts.length > 0) {
        await reading.read({
          starts,
          ends,
          format,
          accepts: isDirect ? matches : accepts,
          acceptsBatch: isDirect ? search.mayMatch : undefined,
          // The records behind a match are printed, too, and do not count.
          maxRecords: options.has('quiet') ? 1 : sizes.after > 0 ? undefined : options.integer('max-count'),
        });
      }
      return { counts };
    });
  }

  /** Reading ends with the last match and what belongs to it. */
  #withContext({ progress }: Reading, around: GrepContext, matches: Accepts): Accepts {
    let left = this.options.integer('max-count') ?? Number.POSITIVE_INFINITY;
    return (...record) => {
      const isMatch = left > 0 && matches(...record);
      if (isMatch) left--;
      const isShown = around.isShown(isMatch, ...record);
      if (left <= 0 && !around.isOpen) progress.stopped = true;
      return isShown;
    };
  }

  #matches(search: RecordSearch, counts: Map<string, number>): Accepts {
    const isInverted = this.options.has('invert-match');
    return (record, _, topic) => {
      if (search.matches(record) === isInverted) return false;
      counts.set(topic, (counts.get(topic) ?? 0) + 1);
      return true;
    };
  }

  #pattern(word: string): RegExp {
    const pattern = grepPattern(word);
    return this.options.has('ignore-case') && !pattern.ignoreCase ? inAnyCase(pattern) : pattern;
  }

  #parts(): readonly RecordPart[] {
    const words = this.options.value('in')?.split(',') ?? PARTS;
    return words.map((word) => {
      const part = PARTS.find((one) => one.startsWith(word.toLowerCase().replace(/s$/, '')));
      if (word !== '' && part !== undefined) return part;
      throw usageError(`--in does not know '${word}'`, `one or more of ${PARTS.join(', ')}`);
    });
  }

  #context(): ContextSizes {
    const { options } = this;
    const both = options.integer('context') ?? 0;
    const sizes = {
      before: options.integer('before-context') ?? both,
      after: options.integer('after-context') ?? both,
    };
    if (Math.min(sizes.before, sizes.after) < 0)
      throw usageError('a context is a number from 0 on', 'for example -C 2');
    return sizes;
  }

  async #format(reading: Reading, pattern: RegExp): Promise<RecordFormat> {
    const { context, options } = this;
    if (options.has('count') || options.has('quiet')) return { format: () => undefined, flush: () => undefined };
    const found = options.has('invert-match') ? undefined : new RegExp(pattern.source, `${pattern.flags}g`);
    return ownFormat(context, options, reading.output, { withTopic: reading.hasManyTopics, found });
  }

  render({ counts }: Found): void {
    const total = [...counts.values()].reduce((sum, count) => sum + count, 0);
    if (this.exitCode === 0 && total === 0) this.exitCode = NOT_FOUND;
    if (!this.options.has('count') || this.options.has('quiet')) return;
    if (this.options.value('output') === 'json') {
      for (const [topic, count] of counts) this.print(JSON.stringify({ topic, count }));
    } else if (counts.size === 1) this.print(String(total));
    else for (const [topic, count] of counts) this.print(`${topic}:${count}`);
  }
}

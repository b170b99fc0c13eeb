/**
 * Sends the records of files to their topics. Every line has one outcome: stored, refused by the brokers, or no record;
 * what is not stored is counted, and named by its line.
 */
import { createTopics } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { Producer } from '../../client/producer/producer.ts';
import type { TextLine } from '../../console/records/text-lines.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { topicNameProblem } from '../../protocol/topic-name.ts';
import { type ImportedRecord, LineFault, recordOfLine } from './record-lines.ts';

/** So many lines are named; the others are only counted. */
const NAMED = 10;
/** After so many lines without a single record the file is taken for another kind of file. */
const PATIENCE_LINES = 10;
/** What waits for its outcome: so many records, of so many bytes. */
const MAX_OPEN = 50_000;
const MAX_OPEN_BYTES = 1 << 26;

export interface ImportOptions {
  readonly cluster: ClusterClient;
  readonly producer: Producer;
  /** The topic of all records, whatever they name. */
  readonly topic: string | undefined;
  /** The number of partitions of topics that are created. */
  readonly partitions: number | undefined;
  readonly say: (line: string) => void;
}

/** No line of the file is a record. */
export class NotRecordsError extends Error {}

export class Importing {
  readonly #options: ImportOptions;
  readonly #partitions = new Map<string, number | KafkaError>();
  readonly #toldOfKeys = new Set<string>();
  #open = 0;
  #openBytes = 0;
  #wake: () => void = () => undefined;
  /** Records that the brokers have acknowledged, by topic. */
  readonly stored = new Map<string, number>();
  /** Lines that are no records. */
  faulty = 0;
  /** Records that were sent and not acknowledged. */
  refused = 0;
  firstError: Error | undefined;

  constructor(options: ImportOptions) {
    this.#options = options;
  }

  get storedCount(): number {
    return [...this.stored.values()].reduce((sum, count) => sum + count, 0);
  }

  /** `file` is named with the lines that are no records. */
  async take(lines: readonly TextLine[], file: string): Promise<void> {
    for (const line of lines) {
      const record = this.#parse(line, file);
      if (record === undefined) continue;
      const topic = this.#options.topic ?? (record.topic as string);
      const where = `${file}, line ${line.number}`;
      const count = this.#partitions.get(topic) ?? (await this.#prepareOrRefuse(topic));
      if (this.#isFull(1)) await this.#room();
      if (typeof count === 'number') this.#send(topic, record, { count, where });
      else this.#failed(count, where);
    }
  }

  /** Resolves when every record that was sent is stored or refused. */
  async settled(): Promise<void> {
    while (this.#open > 0) await this.#room();
  }

  /** A topic that lines name and brokers refuse concerns these lines alone. */
  async #prepareOrRefuse(topic: string): Promise<number | KafkaError> {
    try {
      return await this.#prepare(topic);
    } catch (error) {
      const isOfLines = this.#options.topic === undefined && error instanceof KafkaError && !error.retriable;
      if (!isOfLines) throw error;
      this.#partitions.set(topic, error);
      return error;
    }
  }

  #parse({ number, text }: TextLine, file: string): ImportedRecord | undefined {
    try {
      if (text === undefined) throw new LineFault('is not UTF-8');
      const record = recordOfLine(text);
      if (record.topic !== undefined || this.#options.topic !== undefined) return record;
      throw new LineFault('names no "topic"; --topic NAME gives one to all');
    } catch (error) {
      if (!(error instanceof LineFault)) throw error;
      this.faulty++;
      const isNothing = this.storedCount + this.#open + this.refused === 0;
      if (isNothing && this.faulty >= PATIENCE_LINES)
        throw new NotRecordsError(`${file}, line ${number} ${error.message}`);
      if (this.faulty <= NAMED) this.#options.say(`${file}, line ${number} ${error.message}`);
      return undefined;
    }
  }

  /** The number of partitions of the topic, which is created when it is missing. */
  async #prepare(topic: string): Promise<number> {
    const { cluster, producer, partitions, say } = this.#options;
    // Brokers only say that the name is invalid.
    const problem = topicNameProblem(topic);
    if (problem !== null) throw new KafkaError(ErrorCode.INVALID_TOPIC_EXCEPTION, `Topic name is invalid: ${problem}`);
    await cluster.refresh([topic]);
    if (cluster.metadata.topic(topic)?.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      const asked = { name: topic, ...(partitions === undefined ? {} : { partitions }) };
      const refusal = (await createTopics(cluster, [asked])).get(topic);
      if (refusal && refusal.code !== ErrorCode.TOPIC_ALREADY_EXISTS) throw refusal;
      const count = await producer.partitionsOf(topic);
      const more = partitions === undefined ? '; --partitions N gives new topics others' : '';
      say(`created topic ${topic} with ${count === 1 ? 'one partition' : `${count} partitions`}${more}`);
    }
    const count = await producer.partitionsOf(topic);
    this.#partitions.set(topic, count);
    return count;
  }

  #send(
    topic: string,
    record: ImportedRecord,
    { count, where }: { readonly count: number; readonly where: string },
  ): void {
    const { key, value, headers, timestamp } = record;
    const fits = record.partition === undefined || record.partition < count;
    if (!fits && !this.#toldOfKeys.has(topic)) {
      this.#toldOfKeys.add(topic);
      this.#options.say(`${topic} has no partition ${record.partition}: such records go where their keys send them`);
    }
    const partition = fits ? record.partition : undefined;
    const bytes = (key?.length ?? 0) + (value?.length ?? 0);
    this.#open++;
    this.#openBytes += bytes;
    const isOver = () => {
      this.#open--;
      this.#openBytes -= bytes;
      if (!this.#isFull(1 / 2)) this.#wake();
    };
    this.#options.producer
      .send({ topic, partition, key, value, headers, timestamp })
      .then(
        () => this.stored.set(topic, (this.stored.get(topic) ?? 0) + 1),
        (error: Error) => this.#failed(error, where),
      )
      .finally(isOver);
  }

  #failed(error: Error, where: string): void {
    this.refused++;
    this.firstError ??= error;
    if (this.refused <= NAMED) this.#options.say(`${where} was not stored: ${error.message}`);
  }

  #isFull(part: number): boolean {
    return this.#open >= MAX_OPEN * part || this.#openBytes >= MAX_OPEN_BYTES * part;
  }

  #room(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }
}

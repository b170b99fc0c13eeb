/** Chooses how the keys and values of records are decoded: by a decoder for one of Kafka's topics, or by decoder classes. */
import { usageError } from '../../console/command-error.ts';
import type { ParsedOptions } from '../../console/parser/parsed-options.ts';
import { classDecoder } from './class-decoder.ts';

export interface StoredRecord {
  readonly offset: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
}

/** A part that is undefined is not printed. */
export interface RecordText {
  readonly key: string | undefined;
  readonly value: string | undefined;
}

export type Decoder = (record: StoredRecord) => RecordText;

/** Kafka's tool uses the first of these that is given. */
const OF_TOPICS: Readonly<Record<string, () => Promise<Decoder>>> = {
  'offsets-decoder': async () => (await import('./coordinator-decoder.ts')).offsetsDecoder(),
  'transaction-log-decoder': async () => (await import('./coordinator-decoder.ts')).transactionLogDecoder(),
  'cluster-metadata-decoder': async () => (await import('./metadata-decoder.ts')).clusterMetadataDecoder,
  'remote-log-metadata-decoder': async () => (await import('./remote-decoder.ts')).remoteLogMetadataDecoder,
  'share-group-state-decoder': async () => (await import('./coordinator-decoder.ts')).shareGroupStateDecoder(),
};

/** The decoders that fit Kafka's internal topics. */
const BY_TOPIC: Readonly<Record<string, keyof typeof OF_TOPICS>> = {
  __consumer_offsets: 'offsets-decoder',
  __transaction_state: 'transaction-log-decoder',
  __cluster_metadata: 'cluster-metadata-decoder',
  __remote_log_metadata: 'remote-log-metadata-decoder',
  __share_group_state: 'share-group-state-decoder',
};

/** Returns undefined for a topic that is not internal. */
export async function decoderOfTopic(topic: string): Promise<Decoder | undefined> {
  return OF_TOPICS[BY_TOPIC[topic] ?? '']?.();
}

const OF_CLASSES = ['value-decoder-class', 'key-decoder-class'] as const;

/** Returns true when an option names a decoder. Records are printed in that case. */
export function namesDecoder(options: ParsedOptions): boolean {
  return [...Object.keys(OF_TOPICS), ...OF_CLASSES].some((name) => options.has(name));
}

export async function decoderOf(options: ParsedOptions, isStrict: boolean): Promise<Decoder> {
  const names = Object.keys(OF_TOPICS).filter((name) => options.has(name));
  if (names.length > 1 && !isStrict) {
    throw usageError(`${names.map((name) => `--${name}`).join(' and ')} do not go together`, 'one topic, one decoder');
  }
  const load = OF_TOPICS[names[0] ?? ''];
  if (load !== undefined) return load();
  // Kafka's tool loads the class for values first, so that its error comes first.
  const [value, key] = OF_CLASSES.map((name) => classDecoder(options.valueOrDefault(name) as string));
  return (record) => ({
    key: record.key === null ? undefined : key?.(record.key),
    value: record.value === null ? undefined : value?.(record.value),
  });
}

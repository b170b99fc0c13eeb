/** Chooses how the keys and values of records are decoded: by a decoder for one of Kafka's topics, or by decoder classes. */

import { javaUtf8Text } from '../../base/java/utf8.ts';
import { usageError } from '../../console/command-error.ts';
import { javaError } from '../../console/dump/java-error.ts';
import type { ParsedOptions } from '../../console/parser/parsed-options.ts';

type Decode = (bytes: Buffer) => string;

const PACKAGES = ['org.apache.kafka.tools.api.', 'kafka.serializer.'];

function atLeast(bytes: Buffer, size: number): Buffer {
  if (bytes.length >= size) return bytes;
  throw javaError(`${bytes.length} bytes are no number of ${size}`, {
    exception: 'java.nio.BufferUnderflowException',
    hint: 'without a decoder class keys and values are printed as text',
  });
}

const DECODERS: Readonly<Record<string, Decode>> = {
  StringDecoder: javaUtf8Text,
  LongDecoder: (bytes) => String(atLeast(bytes, 8).readBigInt64BE(0)),
  IntegerDecoder: (bytes) => String(atLeast(bytes, 4).readInt32BE(0)),
  // Kafka's tool prints the array's address in memory, which is of no use.
  DefaultDecoder: (bytes) => `[${[...new Int8Array(bytes)].join(', ')}]`,
};

function classDecoder(name: string): Decode {
  const start = PACKAGES.find((prefix) => name.startsWith(prefix)) ?? '';
  const plain = name.slice(start.length);
  if (start !== '' && Object.hasOwn(DECODERS, plain)) return DECODERS[plain] as Decode;
  throw javaError(`there is no decoder ${name}`, {
    exception: 'java.lang.RuntimeException',
    text: `Failed to load decoder class\nCaused by: java.lang.ClassNotFoundException: ${name}`,
    hint: `${Object.keys(DECODERS).join(', ')}, each with ${PACKAGES[0]} in front`,
  });
}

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

/** Chooses how record keys and values are decoded: with the decoder for an internal topic, or with decoder classes. */

import { javaUtf8Text } from '../../base/java/utf8.ts';
import { usageError } from '../../cli/command-error.ts';
import { javaError } from '../../cli/dump/java-error.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';

type Decode = (bytes: Buffer) => string;

const PACKAGES = ['org.apache.kafka.tools.api.', 'kafka.serializer.'];

function atLeast(bytes: Buffer, size: number): Buffer {
  if (bytes.length >= size) return bytes;
  throw javaError(`cannot decode ${bytes.length} bytes as a number of ${size} bytes`, {
    exception: 'java.nio.BufferUnderflowException',
    hint: 'omit the decoder class to print keys and values as text',
  });
}

const DECODERS: Readonly<Record<string, Decode>> = {
  StringDecoder: javaUtf8Text,
  LongDecoder: (bytes) => String(atLeast(bytes, 8).readBigInt64BE(0)),
  IntegerDecoder: (bytes) => String(atLeast(bytes, 4).readInt32BE(0)),
  // Kafka's tool prints the array's identity hash, which is useless, so this prints the bytes.
  DefaultDecoder: (bytes) => `[${[...new Int8Array(bytes)].join(', ')}]`,
};

function classDecoder(name: string): Decode {
  const start = PACKAGES.find((prefix) => name.startsWith(prefix)) ?? '';
  const plain = name.slice(start.length);
  if (start !== '' && Object.hasOwn(DECODERS, plain)) return DECODERS[plain] as Decode;
  throw javaError(`unknown decoder class ${name}`, {
    exception: 'java.lang.RuntimeException',
    text: `Failed to load decoder class\nCaused by: java.lang.ClassNotFoundException: ${name}`,
    hint: `use ${Object.keys(DECODERS).join(', ')}, with the prefix ${PACKAGES[0]}`,
  });
}

export interface StoredRecord {
  readonly offset: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
}

/** An undefined key or value is not printed. */
export interface RecordText {
  readonly key: string | undefined;
  readonly value: string | undefined;
}

export type Decoder = (record: StoredRecord) => RecordText;

/** If several of these options are given, Kafka's tool uses the first in this order. */
const TOPIC_DECODERS: Readonly<Record<string, () => Promise<Decoder>>> = {
  'offsets-decoder': async () => (await import('./coordinator-decoder.ts')).offsetsDecoder(),
  'transaction-log-decoder': async () => (await import('./coordinator-decoder.ts')).transactionLogDecoder(),
  'cluster-metadata-decoder': async () => (await import('./metadata-decoder.ts')).clusterMetadataDecoder,
  'remote-log-metadata-decoder': async () => (await import('./remote-decoder.ts')).remoteLogMetadataDecoder,
  'share-group-state-decoder': async () => (await import('./coordinator-decoder.ts')).shareGroupStateDecoder(),
};

/** The decoder for each of Kafka's internal topics. */
const BY_TOPIC: Readonly<Record<string, keyof typeof TOPIC_DECODERS>> = {
  __consumer_offsets: 'offsets-decoder',
  __transaction_state: 'transaction-log-decoder',
  __cluster_metadata: 'cluster-metadata-decoder',
  __remote_log_metadata: 'remote-log-metadata-decoder',
  __share_group_state: 'share-group-state-decoder',
};

/** Returns undefined for a topic that is not internal. */
export async function decoderOfTopic(topic: string): Promise<Decoder | undefined> {
  return TOPIC_DECODERS[BY_TOPIC[topic] ?? '']?.();
}

const CLASS_OPTIONS = ['value-decoder-class', 'key-decoder-class'] as const;

/** Returns true if an option selects a decoder, which implies that records are printed. */
export function hasDecoderOption(options: ParsedOptions): boolean {
  return [...Object.keys(TOPIC_DECODERS), ...CLASS_OPTIONS].some((name) => options.has(name));
}

export async function decoderOf(options: ParsedOptions, isStrict: boolean): Promise<Decoder> {
  const names = Object.keys(TOPIC_DECODERS).filter((name) => options.has(name));
  if (names.length > 1 && !isStrict) {
    throw usageError(`${names.map((name) => `--${name}`).join(' and ')} cannot be combined`, 'choose one decoder');
  }
  const load = TOPIC_DECODERS[names[0] ?? ''];
  if (load !== undefined) return load();
  // Kafka's tool loads the value decoder first, so its error is reported first.
  const [value, key] = CLASS_OPTIONS.map((name) => classDecoder(options.valueOrDefault(name) as string));
  return (record) => ({
    key: record.key === null ? undefined : key?.(record.key),
    value: record.value === null ? undefined : value?.(record.value),
  });
}

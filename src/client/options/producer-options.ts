/** Converts the options of `producer()` to settings, and rejects conflicting options. */
import { ConfigError } from '../../config/config-error.ts';
import { CODEC, type CodecName, codecName } from '../../protocol/compression/compression.ts';
import type { Data } from '../producer/record.ts';
import type { ProducerSettings } from '../producer/settings.ts';
import type { Serializer } from '../serdes.ts';
import { checkOptions } from './check-options.ts';
import type { Options } from './option.ts';

/** Producer options whose serializers are optional, because Java's configuration may provide them. */
export interface AnyProducerOptions<K, V>
  extends Options<Omit<ProducerSettings, 'acks' | 'compression' | 'keySerializer' | 'valueSerializer'>> {
  /** The acknowledgements to wait for: all in-sync replicas (`all` or -1), the leader (1), or none (0). */
  readonly acks?: 'all' | -1 | 0 | 1 | undefined;
  /** The compression codec for batches. */
  readonly compression?: CodecName | undefined;
  readonly keySerializer?: Serializer<K> | undefined;
  readonly valueSerializer?: Serializer<V> | undefined;
}

/** The options of `client.producer()`. Key and value types other than strings and bytes require a serializer. */
export type ProducerOptions<K = Data, V = Data> = AnyProducerOptions<K, V> &
  ([K] extends [Data] ? unknown : { readonly keySerializer: Serializer<K> }) &
  ([V] extends [Data] ? unknown : { readonly valueSerializer: Serializer<V> });

/** The lowest and the highest level of each codec that has levels. */
const LEVELS: Readonly<Partial<Record<string, readonly [number, number]>>> = { gzip: [-1, 9], zstd: [-131_072, 22] };

/** Returns only the given options; the caller adds the defaults. */
export function producerSettingsOf<K, V>(options: AnyProducerOptions<K, V>): Partial<ProducerSettings> {
  const { acks, compression, ...settings } = checkOptions('a producer', options);
  return {
    ...(settings as Partial<ProducerSettings>),
    ...(acks === undefined ? {} : { acks: acks === 'all' ? -1 : acks }),
    ...(compression === undefined ? {} : { compression: CODEC[compression] }),
  };
}

export function checkProducer(settings: Partial<ProducerSettings>): Partial<ProducerSettings> {
  const { acks = -1, idempotent, compression = CODEC.none, compressionLevel: level, transactionalId } = settings;
  if (idempotent === true && acks !== -1) {
    throw new ConfigError(`idempotent requires acks 'all', but acks is ${acks}; remove one of the two options`);
  }
  if (transactionalId !== undefined && (acks !== -1 || idempotent === false)) {
    throw new ConfigError(
      "transactionalId requires an idempotent producer with acks 'all'; remove acks and idempotent",
    );
  }
  if (settings.twoPhaseCommit && settings.transactionTimeoutMs !== undefined) {
    throw new ConfigError('transactions with twoPhaseCommit never time out; remove transactionTimeoutMs');
  }
  if (level === undefined) return settings;
  const codec = codecName(compression);
  const range = LEVELS[codec];
  if (range === undefined) {
    throw new ConfigError(`compression '${codec}' has no levels; remove compressionLevel, or use gzip or zstd`);
  }
  if (level < range[0] || level > range[1]) {
    throw new ConfigError(`compressionLevel must be ${range[0]} to ${range[1]} for ${codec}, but is ${level}`);
  }
  return settings;
}

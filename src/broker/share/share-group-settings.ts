/** The share group settings that partition leaders use, from the broker's and the group's configs. */
import { parseIsoDuration } from '../../base/duration.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { ConfigResourceType, configsOf, type MetadataImage } from '../../metadata/image.ts';

/** Where a group starts reading: at either end of the log, or `durationMs` before now. */
export type ShareOffsetReset = 'earliest' | 'latest' | { readonly durationMs: number };

export interface ShareGroupSettings {
  readonly lockDurationMs: number;
  /** How many times a record is delivered before it is given up. */
  readonly deliveryLimit: number;
  /** The maximum number of in-flight records per partition. */
  readonly maxRecordLocks: number;
  /** `share.isolation.level=read_committed`. */
  readonly isCommittedOnly: boolean;
  /** Members may renew their record locks (KIP-1222). */
  readonly mayRenew: boolean;
  readonly offsetReset: ShareOffsetReset;
}

export function shareGroupSettings(config: BrokerConfig, image: MetadataImage, groupId: string): ShareGroupSettings {
  const own = configsOf(image, ConfigResourceType.GROUP, groupId);
  const within = (key: string, otherwise: number, least: number, most: number): number => {
    const text = own.get(key);
    return text === undefined ? otherwise : Math.min(Math.max(Number(text), least), most);
  };
  return {
    lockDurationMs: within(
      'share.record.lock.duration.ms',
      config['group.share.record.lock.duration.ms'],
      config['group.share.min.record.lock.duration.ms'],
      config['group.share.max.record.lock.duration.ms'],
    ),
    deliveryLimit: within(
      'share.delivery.count.limit',
      config['group.share.delivery.count.limit'],
      config['group.share.min.delivery.count.limit'],
      config['group.share.max.delivery.count.limit'],
    ),
    maxRecordLocks: within(
      'share.partition.max.record.locks',
      config['group.share.partition.max.record.locks'],
      config['group.share.min.partition.max.record.locks'],
      config['group.share.max.partition.max.record.locks'],
    ),
    isCommittedOnly: own.get('share.isolation.level') === 'read_committed',
    mayRenew: own.get('share.renew.acknowledge.enable') !== 'false',
    offsetReset: offsetReset(own.get('share.auto.offset.reset') ?? 'latest'),
  };
}

/** The format was validated when the config was set. */
function offsetReset(text: string): ShareOffsetReset {
  if (text === 'earliest' || text === 'latest') return text;
  return { durationMs: parseIsoDuration(text.slice(text.indexOf(':') + 1)) ?? 0 };
}

/**
 * Notices when a copy writes records that already exceed the target's retention, although the source keeps them. A
 * stricter limit alone is no loss: users create a short-lived target on purpose.
 */
import { type Configs, effectOf } from '../../target-topics/rules.ts';

export interface EffectiveConfigs {
  /** Empty if the configs cannot be read. */
  readonly source: Configs;
  readonly target: Configs;
}

/** Returns Infinity unless the target has this limit, and the source is not known to delete the same records. */
function stricterLimit(key: string, { source, target }: EffectiveConfigs): number {
  const isStricter = !source['cleanup.policy']?.includes('delete') || effectOf(key, source, target) !== undefined;
  const limit = Number(target[key]);
  return isStricter && target['cleanup.policy']?.includes('delete') && limit >= 0 ? limit : Number.POSITIVE_INFINITY;
}

export class RetentionWatch {
  readonly #onExceeded: (key: string) => void;
  readonly #bytes = new Map<number, number>();
  #expiredBeforeMs: number;
  #maxBytes: number;

  /** `onExceeded` is called at most once for each config. */
  constructor(configs: EffectiveConfigs, nowMs: number, onExceeded: (key: string) => void) {
    this.#onExceeded = onExceeded;
    const isRestamped = configs.target['message.timestamp.type'] === 'LogAppendTime';
    this.#expiredBeforeMs = isRestamped ? 0 : nowMs - stricterLimit('retention.ms', configs);
    // Retention deletes a segment only if the rest of the partition still reaches the limit.
    this.#maxBytes = stricterLimit('retention.bytes', configs) + Number(configs.target['segment.bytes'] ?? 0);
  }

  /** Call this for each batch that is written to a partition of the target. */
  readonly onWritten = (partition: number, bytes: number, maxTimestamp: number): void => {
    const total = (this.#bytes.get(partition) ?? 0) + bytes;
    this.#bytes.set(partition, total);
    if (maxTimestamp >= 0 && maxTimestamp < this.#expiredBeforeMs) {
      this.#expiredBeforeMs = 0;
      this.#onExceeded('retention.ms');
    }
    if (total > this.#maxBytes) {
      this.#maxBytes = Number.POSITIVE_INFINITY;
      this.#onExceeded('retention.bytes');
    }
  };
}

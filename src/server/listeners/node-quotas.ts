/** Sets up a node's client quotas: the windows come from its properties, and the limits from the metadata. */
import type { BrokerConfig } from '../../config/broker-config.ts';
import { clientQuotaChanges } from '../../metadata/client-quotas.ts';
import type { MetadataPublisher } from '../../metadata/loader.ts';
import { ClientQuotas } from '../../network/quotas/client-quotas.ts';
import { addressesOf } from '../../runtime/net/host-names.ts';
import type { Clock } from '../../runtime/runtime.ts';

const CONNECTION_RATE = 'connection_creation_rate';

export function nodeQuotas(config: BrokerConfig, clock: Clock): ClientQuotas {
  return new ClientQuotas({
    clock,
    windows: { samples: config['quota.window.num'], windowMs: config['quota.window.size.seconds'] * 1000 },
    controllerWindows: {
      samples: config['controller.quota.window.num'],
      windowMs: config['controller.quota.window.size.seconds'] * 1000,
    },
  });
}

export function quotaPublisher(quotas: ClientQuotas): MetadataPublisher {
  /** Resolving names is asynchronous, and the changes for one address must be applied in order. */
  let limited = Promise.resolve();
  const limits = new AddressLimits(quotas);
  return {
    onMetadataUpdate: (delta) => {
      if (delta.verbatim.clientQuotas.size === 0) return;
      const changes = clientQuotaChanges(delta);
      quotas.update(changes);
      for (const { entity, key, value } of changes) {
        if (key !== CONNECTION_RATE) continue;
        const name = entity.find(({ entityType }) => entityType === 'ip')?.entityName ?? null;
        limited = limited.then(() => limits.set(name, value));
      }
    },
  };
}

/**
 * Connection rate limits per host. A name may resolve differently, or not at all, by the time its limit is changed or
 * removed.
 */
export class AddressLimits {
  readonly #quotas: ClientQuotas;
  /** The addresses that each host had when its limit was set. */
  readonly #addresses = new Map<string, readonly string[]>();

  constructor(quotas: ClientQuotas) {
    this.#quotas = quotas;
  }

  /** A null host sets the default for all hosts. A null limit removes the limit. */
  async set(host: string | null, limit: number | null): Promise<void> {
    const { connection } = this.#quotas;
    if (host === null) {
      connection.setLimit(null, undefined, limit);
      return;
    }
    const before = this.#addresses.get(host) ?? [];
    const found = limit === null ? [] : await addressesOf(host);
    const now = limit !== null && found.length === 0 ? before : found;
    for (const address of before) if (!now.includes(address)) connection.setLimit(address, undefined, null);
    for (const address of now) connection.setLimit(address, undefined, limit);
    if (limit === null) this.#addresses.delete(host);
    else this.#addresses.set(host, now);
  }
}

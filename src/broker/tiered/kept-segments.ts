/**
 * Protects the remote segments of a topic that stopped being tiered without a user's request, as after a rollback of the
 * controllers. Its logs then start after those segments, which would look expired once the topic is tiered again. An
 * empty object in the store records the protection, so that it holds for every later leader.
 */
import type { Uuid } from '../../base/uuid.ts';
import { isTiered } from '../../config/topic-config.ts';
import type { MetadataDelta } from '../../metadata/delta.ts';
import { ConfigResourceType, configResourceOf, type MetadataImage, topicConfigs } from '../../metadata/image.ts';
import type { TopicIdPartition } from '../../storage/remote/remote-segments.ts';
import { partitionPrefix } from '../../storage/remote/segment-objects.ts';
import type { Partition } from '../partition/partition.ts';
import type { TieredContext } from './context.ts';
import type { TieredLog } from './tiered-log.ts';

const DELETE_ON_DISABLE = 'remote.log.delete.on.disable';

/** The key ends with an offset. It is next to the partition's folder, which holds only segments. */
const markerPrefix = (owner: TopicIdPartition): string => `${partitionPrefix(owner).slice(0, -1)}.keep-before-`;

type Options = Pick<TieredContext, 'services' | 'store' | 'logger' | 'checkStore'>;

export class KeptSegments {
  readonly #options: Options;
  /** The topics that a user has stopped tiering. The config that proves it may be removed before the segments are. */
  readonly #disabled = new Set<Uuid>();
  /** The log start offsets at which tiering was turned on. That may happen before a leader has written the marker. */
  readonly #enabledAt = new WeakMap<Partition, number>();

  constructor(options: Options) {
    this.#options = options;
  }

  isDisabledByUser({ topicId }: TopicIdPartition): boolean {
    return this.#disabled.has(topicId);
  }

  onMetadataUpdate({ base, configs, deletedTopics }: MetadataDelta, image: MetadataImage): void {
    for (const id of deletedTopics.keys()) this.#disabled.delete(id);
    for (const { type, name } of configs.keys().map(configResourceOf)) {
      const id = image.topics.byName(name)?.id;
      if (type !== ConfigResourceType.TOPIC || id === undefined) continue;
      const values = topicConfigs(image, name);
      if (!isTiered(values)) {
        if (values.get(DELETE_ON_DISABLE)?.trim().toLowerCase() === 'true') this.#disabled.add(id);
      } else if (base.topics.byId(id) !== undefined && !isTiered(topicConfigs(base, name))) {
        const wasRequested = this.#disabled.delete(id);
        for (const partition of this.#options.services.replicas.partitionsOf(name))
          this.#enabledAt.set(partition, wasRequested ? 0 : partition.log.logStartOffset);
      }
    }
  }

  /** Protects the segments before `end`, unless an operator has removed them. */
  async keep(owner: TopicIdPartition, end: number): Promise<void> {
    const { store, logger, checkStore } = this.#options;
    await checkStore();
    for await (const _ of store.list(partitionPrefix(owner))) {
      await store.put(markerPrefix(owner) + end, new Uint8Array());
      logger.warn(
        `Keeping ${partitionPrefix(owner)} in ${store.location} up to offset ${end - 1}: tiering was turned off without ${DELETE_ON_DISABLE}. Consumers cannot read the records that are only there; copy them with kts tiered restore`,
      );
      return;
    }
  }

  /** Returns the offset before which the leader must keep the finished segments. */
  async endOf({ partition, owner, segments }: TieredLog): Promise<number> {
    const enabledAt = this.#enabledAt.get(partition) ?? 0;
    if (segments.finished.some(({ endOffset }) => endOffset < enabledAt)) await this.keep(owner, enabledAt);
    this.#enabledAt.delete(partition);
    const markers = await this.#markers(owner);
    return Math.max(0, ...markers.map((key) => Number(key.slice(markerPrefix(owner).length)) || 0));
  }

  /** Called before the segments are deleted at a user's request. */
  async release(owner: TopicIdPartition): Promise<void> {
    for (const key of await this.#markers(owner)) await this.#options.store.remove(key);
  }

  async #markers(owner: TopicIdPartition): Promise<string[]> {
    // An empty listing proves nothing if it comes from the wrong store.
    await this.#options.checkStore();
    return Array.fromAsync(this.#options.store.list(markerPrefix(owner)), ({ key }) => key);
  }
}

/**
 * What the metadata log shows about users' requests to delete remote segments. An image does not show it, and the records
 * that are replayed at start-up precede every publisher.
 */
import type { Uuid } from '../base/uuid.ts';
import { ConfigResourceType, configResourceOf, topicConfigs } from './image.ts';
import type { ImageStep } from './image-builder.ts';

const SWITCHES = ['remote.storage.enable', 'remote.log.delete.on.disable'];

export class TieringHistory {
  /** The topics with configs of tiered storage whose RemoveTopicRecord has been replayed. */
  readonly removedTopics: Set<Uuid> = new Set();
  readonly #switchedAtMs = new Map<string, number>();

  /** Returns when the topic's tiering was last switched, on the controller's clock. A snapshot does not show that. */
  switchedAtMs(topic: string): number | undefined {
    return this.#switchedAtMs.get(topic);
  }

  onSnapshot(): void {
    this.#switchedAtMs.clear();
  }

  onCommit({ delta, image }: ImageStep): void {
    for (const [resource, changes] of delta.configs) {
      if (!SWITCHES.some((key) => changes.has(key))) continue;
      const { type, name } = configResourceOf(resource);
      if (type === ConfigResourceType.TOPIC) this.#switchedAtMs.set(name, image.timestampMs);
    }
    for (const { name, id } of delta.deletedTopics.values()) {
      this.#switchedAtMs.delete(name);
      const keys = topicConfigs(delta.base, name).keys();
      if (keys.some((key) => key.startsWith('remote.'))) this.removedTopics.add(id);
    }
  }
}

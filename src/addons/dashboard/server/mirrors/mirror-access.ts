/** What a user may learn about a mirror, which involves the names of two clusters. */
import { Access } from '../access.ts';
import type { Cluster } from '../cluster.ts';
import { WHOLE_CLUSTER } from '../permissions.ts';

export interface Viewer {
  /** The mirror's target. */
  readonly cluster: Cluster;
  readonly clusters: ReadonlyMap<string, Cluster>;
  readonly access: Access;
}

export class MirrorAccess {
  /** The source, if the dashboard has reached it and the user may see a part of it. */
  readonly source: Cluster | undefined;
  readonly #inTarget: Access;
  readonly #inSource: Access | undefined;
  readonly #hiddenTopics: readonly string[];
  readonly #seesAllNames: boolean;

  constructor({ cluster, clusters, access }: Viewer, stateTopic: string, sourceClusterId: string | null) {
    // The dashboard may have one cluster under several names.
    const sources = [...clusters.values()].filter(
      ({ client }) => sourceClusterId !== null && client.metadata.clusterId === sourceClusterId,
    );
    this.source = sources.find(({ name }) => access.can('view', { cluster: name }));
    this.#inTarget = access;
    this.#inSource = this.source && new Access(access.identity, this.source.name, this.source.policy.hiddenTopics);
    // While an id is unknown, a cluster may be the source, so its restrictions apply too.
    const candidates = [...clusters.values()].filter(
      (other) => other !== cluster && (sourceClusterId === null || other.client.metadata.clusterId === null),
    );
    this.#hiddenTopics = [cluster, ...sources, ...candidates].flatMap(({ policy }) => policy.hiddenTopics ?? []);
    const seesWhole = ({ name, policy }: Cluster) =>
      new Access(access.identity, name, policy.hiddenTopics).can('view', WHOLE_CLUSTER);
    const seesSource =
      sources.length === 0 ? candidates.every(seesWhole) : this.#inSource?.can('view', WHOLE_CLUSTER) === true;
    // The records of the state topic have the same names.
    const readsState = access.can('read-messages', { topic: stateTopic });
    this.#seesAllNames = access.can('view', WHOLE_CLUSTER) && (seesSource || readsState);
  }

  mayViewInTarget(topic: string): boolean {
    return this.#inTarget.can('view', { topic });
  }

  mayViewInSource(topic: string): boolean {
    return this.#inSource?.can('view', { topic }) === true;
  }

  /** A mirror's problems are sentences in which any topic or group may appear, so a limited role gets none of them. */
  mayRead(text: string): boolean {
    return this.#seesAllNames && !this.#namesHiddenTopic(text);
  }

  /** For a sentence that the dashboard has derived from the source, and that the state topic does not have. */
  mayReadAboutSource(text: string): boolean {
    return this.#inSource?.can('view', WHOLE_CLUSTER) === true && this.mayRead(text);
  }

  #namesHiddenTopic(text: string): boolean {
    return this.#hiddenTopics.some((topic) => text.includes(topic));
  }
}

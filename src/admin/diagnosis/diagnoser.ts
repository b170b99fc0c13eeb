/** Diagnoses a cluster from a series of snapshots. */
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { Snapshot } from '../cluster/snapshot.ts';
import type { Diagnosis } from './finding.ts';

export interface DiagnoserOptions {
  /** How long a state must last before it counts as a problem. The default is a minute. */
  readonly graceMs?: number | undefined;
}

export interface Viewer {
  /** The snapshot lacks topics that the viewer may not see, so the balance of the brokers cannot be judged. */
  readonly isRestricted?: boolean | undefined;
  /** Whether the viewer may see the topic's record keys unmasked. If not, no record is read. By default, true. */
  readonly mayReadKeys?: ((topic: string) => boolean) | undefined;
}

export class Diagnoser {
  #firstMs: number | undefined;

  constructor(_client: ClusterClient, _options: DiagnoserOptions = {}) {}

  /** Records the trends of a snapshot of the whole cluster. It sends no request. */
  add(snapshot: Snapshot): void {
    this.#firstMs ??= snapshot.atMs;
  }

  /** `snapshot` is the one that was added last, or a part of it. The findings name only its topics and groups. */
  async diagnose({ atMs }: Snapshot, _viewer: Viewer = {}): Promise<Diagnosis> {
    return { atMs, observedMs: atMs - (this.#firstMs ?? atMs), findings: [], omitted: 0, skipped: [], gaps: [] };
  }
}

/**
 * Counts the elections that matter for cluster health. They are read from the committed metadata, so every controller
 * counts all of them.
 */
import type { MetadataDelta } from '../../metadata/delta.ts';
import { type MetadataImage, RECOVERING } from '../../metadata/image.ts';
import type { MetadataPublisher, UpdateManifest } from '../../metadata/loader.ts';

export class LeaderElections implements MetadataPublisher {
  /** Elections of leaders from outside the ISR, which may have lost records. */
  unclean = 0;
  /** Elections of eligible leader replicas (KIP-966), which lose no records. */
  fromEligible = 0;

  onMetadataUpdate({ topics }: MetadataDelta, _image: MetadataImage, { fromSnapshot }: UpdateManifest): void {
    // A snapshot contains only the current state, not past elections.
    if (fromSnapshot) return;
    for (const { before, partitions } of topics.values()) {
      for (const [id, { leader, leaderRecoveryState, leaderEpoch }] of partitions) {
        const was = before?.partitions[id];
        if (was === undefined || leaderEpoch === was.leaderEpoch) continue;
        if (leaderRecoveryState === RECOVERING) this.unclean++;
        else if (was.elr.includes(leader)) this.fromEligible++;
      }
    }
  }
}

/** What distinguishes a flow of MirrorMaker from a plain mirror, besides the replication policy in its selection. */
import type { StateTopic } from '../../../admin/state-topic/prepare.ts';

export interface Flow {
  /** The source's alias in the keys of `offsets`. */
  readonly sourceAlias: string;
  /** The group that MirrorMaker's workers join in the target. */
  readonly workerGroup: string;
  /** The topic in which MirrorMaker stores its positions. */
  readonly offsets: StateTopic;
  readonly checkpoints: StateTopic | undefined;
  /** Whether group offsets are committed in the target. */
  readonly commitsGroups: boolean;
  /** Whether a topic that was never mirrored starts at its end. */
  readonly startsAtEnd: boolean;
  readonly configs: {
    /** Names or regexes. */
    readonly excluded: readonly string[];
    /** Whether the source's defaults become overrides in the target. */
    readonly hasDefaults: boolean;
    /** If this is false, configs are copied only to new topics. */
    readonly areSynced: boolean;
  };
  /** Returns the flows that would copy a topic in a loop. */
  readonly findLoop: (topic: string) => readonly string[] | undefined;
}

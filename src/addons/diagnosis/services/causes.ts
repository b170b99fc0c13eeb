/** What a diagnosis can say about connectors, mirrors and backups. A `detail` is null unless the viewer may see everything. */

type Cause =
  /** No worker is in a group, or the worker at `url` does not respond. `connectors` has the first ten of `count`. */
  | {
      readonly cause: 'connect-down';
      readonly url: string | null;
      readonly count: number;
      readonly connectors: readonly string[];
    }
  /** Each of the workers' `groups` runs `connector`, which is one example. */
  | { readonly cause: 'connect-storage-shared'; readonly connector: string; readonly groups: readonly string[] }
  /** `tasks` is empty if only the connector's own instance has failed. The trace is left out, because it may quote records. */
  | {
      readonly cause: 'connector-failed';
      readonly connector: string;
      readonly tasks: readonly number[];
      readonly taskCount: number;
    }
  | {
      readonly cause: 'connector-idle';
      readonly connector: string;
      readonly state: 'no-tasks' | 'pending' | 'paused' | 'stopped';
    }
  /** The mirror has not reported for `silentForMs`. If it `isStopped`, it has ended cleanly, but without a cutover. */
  | {
      readonly cause: 'mirror-stalled';
      readonly mirror: string;
      readonly silentForMs: number;
      readonly isStopped: boolean;
    }
  /** MirrorMaker's heartbeats no longer arrive in `topic`. */
  | { readonly cause: 'heartbeats-missing'; readonly topic: string; readonly silentForMs: number }
  | {
      readonly cause: 'mirror-incomplete';
      readonly mirror: string;
      readonly problems: number;
      readonly hasLost: boolean;
      readonly detail: string | null;
    }
  | {
      readonly cause: 'mirror-behind';
      readonly mirror: string;
      readonly lag: number;
      readonly earlierLag: number;
      readonly observedMs: number;
    }
  | {
      readonly cause: 'backup-unusable';
      readonly location: string;
      readonly fault: BackupFault;
      readonly detail: string | null;
    }
  | { readonly cause: 'backup-overdue'; readonly location: string; readonly ageMs: number; readonly maxAgeMs: number };

export type BackupFault = 'unreadable' | 'corrupt' | 'incomplete' | 'other-cluster';

type Advice =
  | { readonly action: 'start-workers' | 'separate-storage' }
  | { readonly action: 'restart-connector' | 'check-connector'; readonly connector: string }
  | { readonly action: 'start-mirror' | 'check-mirror'; readonly mirror: string }
  | { readonly action: 'check-mirror-maker' | 'check-backups' };

export interface ServiceArea {
  readonly cause: Cause;
  readonly advice: Advice;
  readonly possibleCause: never;
  readonly check: 'connectors' | 'source-progress' | 'mirrors' | 'backups';
}

export const SERVICE_ORDER: readonly Cause['cause'][] = [
  ...(['connect-down', 'connect-storage-shared', 'connector-failed', 'connector-idle'] as const),
  ...(['mirror-stalled', 'heartbeats-missing', 'mirror-incomplete', 'mirror-behind'] as const),
  ...(['backup-unusable', 'backup-overdue'] as const),
];

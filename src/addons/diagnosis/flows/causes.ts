/** What a diagnosis can say about records that keep flowing, but are written wrongly. It never quotes a record. */

export interface SplitKeys {
  /** The sampled keys that are in two partitions. */
  readonly keys: number;
  readonly sampledKeys: number;
  /** The earlier number of partitions, if that explains the split. Otherwise the partitioners differ. */
  readonly earlierPartitions: number | null;
}

export interface Loop {
  /** The newest copy of the most frequent record, which the sample has `copies` times. */
  readonly partition: number;
  readonly offset: number;
  readonly copies: number;
  /** The record has the headers of a retry or a dead letter. */
  readonly hasFailed: boolean;
}

type Cause = { readonly topic: string } & (
  | ({ readonly cause: 'keys-split'; readonly isCompacted: boolean } & SplitKeys)
  | ({ readonly cause: 'records-looping' } & Loop)
  /** The names of `count` topics repeat `prefix`. `topic` is the shortest. */
  | { readonly cause: 'topics-looping'; readonly prefix: string; readonly count: number }
  /** `share` is an estimate. */
  | { readonly cause: 'dead-letter-flood'; readonly source: string; readonly share: number }
);

export interface FlowArea {
  readonly cause: Cause;
  readonly advice: {
    readonly action:
      | 'align-partitioners'
      | 'rewrite-keys'
      | 'break-mirror-loop'
      | 'limit-retries'
      | 'read-dead-letters';
  };
  readonly possibleCause: 'copied-back' | 'input-resent';
  readonly check: 'record-samples' | 'unsampled-records';
}

export const FLOW_ORDER: readonly Cause['cause'][] = [
  'topics-looping',
  'records-looping',
  'dead-letter-flood',
  'keys-split',
];

/** The events of an import that the user should know about. None of them ends the import. */

type Configs = Readonly<Record<string, string>>;

type TopicNotice = { readonly topic: string } & (
  | {
      readonly kind: 'created';
      readonly partitions: number;
      readonly configs: Configs;
      /** The broker chose the partition count. */
      readonly hasDefaultPartitions: boolean;
    }
  /** The cluster rejected the exported replication factor, so the topic has the default one. */
  | { readonly kind: 'replicas-rejected'; readonly reason: string }
  /** The cluster has fewer brokers than the exported topic had replicas. */
  | { readonly kind: 'replicas-reduced'; readonly replicas: number; readonly sourceReplicas: number }
  /** An exported config was omitted or translated. With `isRisk`, the topic may delete or restamp records as a result. */
  | { readonly kind: 'config-differs'; readonly text: string; readonly isRisk: boolean }
  /** An existing topic has another cleanup policy than the exported topic. */
  | { readonly kind: 'policy-differs'; readonly policy: string; readonly sourcePolicy: string }
  | { readonly kind: 'repartitioned'; readonly partitions: number; readonly sourcePartitions: number }
  | { readonly kind: 'missing-partition'; readonly partition: number }
  /** Records keep partitions that do not match their keys, and the partition count of the source is unknown. */
  | { readonly kind: 'keys-may-split'; readonly partitions: number }
  /**
   * Records are older than the retention time. `isLifted` means that the time limit has been removed, and `isRisk` that
   * it stays although it comes from neither the source nor the user's options.
   */
  | { readonly kind: 'expired'; readonly retentionMs: number; readonly isLifted: boolean; readonly isRisk: boolean }
  /** Records are older than Kafka's default retention time, and the topic's configs cannot be read. */
  | { readonly kind: 'may-expire' }
  /** A partition has received more than `retention.bytes`. Without `isRisk`, the records may fit once compressed. */
  | { readonly kind: 'retention-bytes-exceeded'; readonly retentionBytes: number; readonly isRisk: boolean }
  | { readonly kind: 'timestamps-replaced' }
  | { readonly kind: 'size-limit-raised'; readonly maxMessageBytes: number }
  /** Configs that are applied after the last record could not be set. */
  | { readonly kind: 'configs-not-set'; readonly configs: Configs }
);

export type ImportNotice =
  | TopicNotice
  /** `where` names the file and the line. */
  | { readonly kind: 'invalid-line' | 'not-stored'; readonly where: string; readonly reason: string };

/** The evidence that the causes of several areas share. */

export interface Place {
  readonly topic: string;
  readonly partition: number;
}

/** The partitions that share a problem. */
export interface AffectedPartitions {
  readonly count: number;
  readonly topicCount: number;
  /** The first ten. Internal topics come last. */
  readonly partitions: readonly Place[];
}

/** A broker's number of leaders, replicas or bytes. */
export interface BrokerShare {
  readonly broker: number;
  readonly value: number;
}

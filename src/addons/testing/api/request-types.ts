/** The public types of request faults and of the request log. */

/** Selects requests of the user's clients. A request must match every field. */
export interface RequestSelector {
  /** Names from Kafka's protocol guide, such as `Produce` or `OffsetCommit`. */
  readonly api?: string | readonly string[];
  readonly topic?: string;
  readonly partition?: number;
  readonly group?: string;
  readonly transactionalId?: string;
  readonly clientId?: string;
  /** The broker that receives the request. */
  readonly broker?: number;
}

/** A request fault. It needs `delayMs`, one of `error`, `throttleMs`, `disconnect` and `loseResponse`, or both. */
export interface FaultRule extends RequestSelector {
  /** Responds with this error, such as `NOT_LEADER_OR_FOLLOWER`, and does not apply the request. */
  readonly error?: string | number;
  /** Holds the request for this long. Later requests on its connection wait too. */
  readonly delayMs?: number;
  /** Responds as if a quota were exceeded, and reads nothing from the connection for this long. */
  readonly throttleMs?: number;
  /** Closes the connection without applying the request. */
  readonly disconnect?: true;
  /** Applies the request, and closes the connection instead of responding. */
  readonly loseResponse?: true;
  /** Applies the request before `error` or `delayMs` takes effect. */
  readonly afterApplying?: boolean;
  /** The number of requests to affect. By default the rule lasts until it is removed. */
  readonly times?: number;
  /** The number of matching requests to let pass first. */
  readonly skip?: number;
  /** Allows the rule to match nothing. */
  readonly optional?: boolean;
}

/** A rule, and the number of requests that it has affected. */
export interface FaultState {
  readonly id: number;
  readonly rule: FaultRule;
  readonly matches: number;
}

/** A request of one of the user's clients. */
export interface LoggedRequest {
  /** In epoch milliseconds. */
  readonly timestamp: number;
  readonly broker: number;
  readonly api: string;
  readonly version: number;
  readonly clientId: string | null;
  readonly principal: string;
  readonly groups: readonly string[];
  readonly transactionalIds: readonly string[];
  /** `partition` is null if the request names only the topic. */
  readonly partitions: readonly { readonly topic: string; readonly partition: number | null }[];
  /** The decoded request. Record batches are summarized, and other binary fields are replaced by their size. */
  readonly body: Readonly<Record<string, unknown>>;
  /** `no-response` is the outcome of a Produce request with `acks=0`. */
  readonly outcome: 'pending' | 'responded' | 'no-response' | 'disconnected';
  /** The names of the error codes in the response. */
  readonly errors: readonly string[];
  /** The id of the rule that affected the request. */
  readonly fault: number | null;
}

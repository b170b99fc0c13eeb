/** The events of the lab's timeline, as the page receives them. */

/** Plain text, which may quote record contents and client ids. */
export interface Sentence {
  readonly en: string;
  readonly zh: string;
}

export type EventKind =
  | 'action'
  | 'node'
  | 'topic'
  | 'append'
  | 'duplicate'
  | 'rejected'
  | 'high-watermark'
  | 'truncation'
  | 'leader'
  | 'isr'
  | 'segment'
  | 'retention'
  | 'compaction'
  | 'transaction'
  | 'member'
  | 'rebalance'
  | 'assignment'
  | 'commit'
  | 'vote'
  | 'quorum';

export interface EventRequest {
  readonly api: string;
  readonly version: number;
  /** The sender's client id. */
  readonly from: string;
  /** The node that received the request. */
  readonly to: number;
  /** JSON, which may be shortened. */
  readonly request: string;
  /** Null while the request is in flight, and if it got no response. */
  readonly response: string | null;
  readonly errors: readonly string[];
}

export interface TimelineEvent {
  /** Increases with each event. */
  readonly id: number;
  /** Since the timeline was started or cleared. */
  readonly atMs: number;
  readonly kind: EventKind;
  readonly text: Sentence;
  /** More than 1 if the event stands for a burst of similar ones. The text describes the latest. */
  readonly count: number;
  readonly requests: readonly EventRequest[];
}

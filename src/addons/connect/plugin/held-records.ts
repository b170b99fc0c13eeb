/** Lets a built-in sink keep records after `put`, and write them later. */
import type { SinkRecord } from '../data/record.ts';
import type { SinkContext } from './plugin.ts';

/** The worker commits no offset past a held record. No call overlaps another call to the task. */
export interface HeldRecords {
  /** In the order of their arrival. */
  records(): SinkRecord[];
  /** Called after each poll, at least once a second while records are held. */
  retry(): Promise<void>;
  /** Drops a record whose partition the task has lost. */
  forget(record: SinkRecord): void;
}

export interface HoldingContext extends SinkContext {
  hold?(held: HeldRecords): void;
}

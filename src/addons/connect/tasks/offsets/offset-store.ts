/** Where the offsets of source connectors are stored: a topic in distributed mode, a file in standalone mode. */
import type { SourcePosition } from '../../data/record.ts';
import type { SourceOffset } from '../../plugin/plugin.ts';

/** A null offset deletes the offset of the partition. */
export interface OffsetChange {
  readonly partition: SourcePosition;
  readonly offset: SourcePosition | null;
}

export interface OffsetStore {
  /** Absent in standalone mode. */
  readonly topic?: string;
  /** Returns all offsets of a connector, including every write that completed before the call. */
  read(connector: string, signal?: AbortSignal): Promise<SourceOffset[]>;
  /** Resolves when the changes are durable. */
  write(connector: string, changes: readonly OffsetChange[]): Promise<void>;
  close(): Promise<void>;
}

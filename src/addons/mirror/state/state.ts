/**
 * A mirror's state as a table of JSON values, and the changes that are not written yet. A key is a JSON array that starts
 * with the kind of its value. Every value has the format's version in `v`.
 */

import { EXIT, KtsError } from '../../../base/kts-error.ts';
import type { InventoryRow, OptionalKind } from '../../inventory/rows.ts';
import { PROBLEM_KINDS, type Problem } from '../problems.ts';
import type { Chunk } from './offset-map.ts';
import type { StoredSelection } from './stored-selection.ts';

const VERSION = 1;

export interface TopicEntry {
  readonly sourceId: string;
  readonly targetId: string;
  /** The name in the target, if it differs. */
  readonly targetName?: string | undefined;
  /** The source's partition count when the mirror first saw the topic. */
  readonly partitions: number;
  /** The source's configs when they were last applied. */
  readonly configs: Readonly<Record<string, string>>;
}

export interface PartitionEntry {
  /** The next source offset to copy, and the leader epoch of the batch before it. */
  readonly next: number;
  readonly epoch: number;
  /** The numbers of the mapping's first and last chunks. The last one is stored here. */
  readonly firstChunk: number;
  readonly lastChunk: number;
  readonly open: Chunk;
  /** The source offsets that were deleted before they were copied: their number, and the range that contains them. */
  readonly lost?: { readonly count: number; readonly from: number; readonly to: number } | undefined;
  readonly stop?: { readonly reason: 'truncated' | 'foreign'; readonly offset: number } | undefined;
  /** The offsets at which the mirror took over from MirrorMaker. The mapping lacks the records before them. */
  readonly inherited?: { readonly source: number; readonly target: number } | undefined;
  /** Compaction has removed uncopied records, and the copy is not whole again. Absent if no check has been made. */
  readonly hasGap?: boolean | undefined;
  /** The target offset after the last tombstone that the mirror has added. The mapping lacks such tombstones. */
  readonly repairedEnd?: number | undefined;
  /** The number of keys that the source no longer has, and that the mirror could not safely delete. */
  readonly staleKeys?: number | undefined;
  /** The number of such keys that the mirror has deleted, after saving their values. */
  readonly removedKeys?: number | undefined;
  /** From this source offset on, the copied records may be parts of transactions whose other records are missing. */
  readonly partialFrom?: number | undefined;
  /** Without topic ids: the source offset of the last record that is known to be from the original topic. */
  readonly checked?: number | undefined;
}

/** Identifies a source. A rebuilt cluster often has the old cluster id, but never the old topics. */
export interface SourceIdentity {
  readonly clusterId: string | null;
  readonly topics: readonly (readonly [name: string, id: string])[];
}

/** By partition: a source offset, the target offset that is committed for it, and the one that it replaces. */
export type SyncedOffsets = Readonly<Record<string, readonly [source: number, target: number, previous?: number]>>;

export interface StatusEntry {
  /** Identifies the process that has written the status. */
  readonly instance: string;
  readonly atMs: number;
  readonly phase: 'running' | 'stopped' | 'cut-over';
  readonly isTransactional: boolean;
  readonly appends: boolean;
  readonly selection: StoredSelection;
  /** The number of groups whose offsets are in step. */
  readonly groups: number;
  /** The offsets that are not copied yet, if the source has responded for every partition. */
  readonly lag?: number | undefined;
  readonly sourceClusterId?: string | undefined;
  readonly problems: readonly Problem[];
  /** Absent for MirrorMaker's files, before the first comparison, and before kts 0.4.0. */
  readonly inventory?: readonly InventoryRow[] | undefined;
  /** The cutover request that the mirror has seen last, what it waits for, and what the inventory lacks for it. */
  readonly cutover?:
    | { readonly id: string; readonly waitingFor: string; readonly missing?: readonly string[] }
    | undefined;
}

export interface CutoverEntry {
  readonly id: string;
  readonly quietMs: number;
  readonly without?: readonly OptionalKind[] | undefined;
  /** Counts from when the mirror sees the request, because the two clocks may differ. */
  readonly timeoutMs: number;
  /** Only this instance obeys the request, so that one that was left behind cannot end a later run. */
  readonly instance: string;
}

interface Entries {
  topic: [key: [topic: string], value: TopicEntry];
  partition: [key: [topic: string, partition: number], value: PartitionEntry];
  chunk: [key: [topic: string, partition: number, chunk: number], value: Chunk];
  group: [key: [group: string], value: { readonly offsets: SyncedOffsets }];
  /** An ACL that the mirror has created. `origin` is its source, if that has been replaced. */
  acl: [key: [acl: string], value: { readonly origin?: SourceIdentity }];
  /** The source when its ACLs were last read. */
  source: [key: [], value: SourceIdentity];
  /** The mirror has copied every partition as far as the source had it at this time, by the mirror's clock. */
  barrier: [key: [], value: { readonly atMs: number }];
  status: [key: [], value: StatusEntry];
  /** The latest instance to start. It writes this without a transaction, before it fences the previous one. */
  owner: [key: [], value: { readonly instance: string }];
  cutover: [key: [], value: CutoverEntry];
}

type Kind = keyof Entries;

/** The running mirror follows the control partition, which must not repeat its own progress to it. */
export const PARTITIONS = { progress: 0, control: 1 } as const;

export interface StateRecord {
  readonly partition: number;
  readonly key: string;
  readonly value: string | null;
}

const keyOf = (kind: Kind, key: readonly unknown[]): string => JSON.stringify([kind, ...key]);

/** The dashboard shows the status of any topic that is named like a state topic. */
function isStatus({
  atMs,
  phase,
  groups,
  lag = 0,
  sourceClusterId = '',
  problems,
  inventory = [],
}: Record<string, unknown>): boolean {
  const isProblem = (problem: Partial<Problem> | null) =>
    typeof problem?.text === 'string' && PROBLEM_KINDS.some((kind) => kind === problem.kind);
  return (
    [atMs, groups, lag].every(Number.isFinite) &&
    typeof sourceClusterId === 'string' &&
    ['running', 'stopped', 'cut-over'].includes(phase as string) &&
    Array.isArray(problems) &&
    problems.every(isProblem) &&
    Array.isArray(inventory) &&
    inventory.every((row) => Array.isArray(row?.names) && typeof (row.reason ?? '') === 'string')
  );
}

export class MirrorState {
  readonly #values = new Map<string, object>();
  readonly #changed = new Map<string, Kind>();

  get hasChanges(): boolean {
    return this.#changed.size > 0;
  }

  get<K extends Kind>(kind: K, ...key: Entries[K][0]): Entries[K][1] | undefined {
    return this.#values.get(keyOf(kind, key));
  }

  /** Returns the names of the stored topics, groups or ACLs. */
  names(kind: 'topic' | 'group' | 'acl'): string[] {
    const keys = this.#values.keys().filter((key) => key.startsWith(`["${kind}",`));
    return Array.from(keys, (key) => JSON.parse(key)[1]);
  }

  /** An undefined value deletes the entry. */
  set<K extends Kind>(kind: K, key: Entries[K][0], value: Entries[K][1] | undefined): void {
    const text = keyOf(kind, key);
    if (value === undefined) this.#values.delete(text);
    else this.#values.set(text, value);
    this.#changed.set(text, kind);
  }

  /** Without a transaction any prefix may be all that is written, so a chunk exists for as long as an entry names it. */
  takeChanges(): StateRecord[] {
    const rankOf = ([key, kind]: [string, Kind]): number => (kind !== 'chunk' ? 0 : this.#values.has(key) ? -1 : 1);
    const records = [...this.#changed]
      .sort((a, b) => rankOf(a) - rankOf(b))
      .map(([key, kind]) => {
        const value = this.#values.get(key);
        const partition = ['status', 'owner', 'cutover'].includes(kind) ? PARTITIONS.control : PARTITIONS.progress;
        return { partition, key, value: value === undefined ? null : JSON.stringify({ v: VERSION, ...value }) };
      });
    this.#changed.clear();
    return records;
  }

  /** Applies the latest stored value of a key. Throws if this version of kts cannot read it. */
  load(topic: string, key: string, text: string | null): void {
    if (text === null) {
      this.#values.delete(key);
      return;
    }
    const value = text.startsWith(`{"v":${VERSION}`) ? JSON.parse(text) : undefined;
    if (value?.v !== VERSION || (key === keyOf('status', []) && !isStatus(value))) {
      throw new KtsError(`the topic ${topic} has a record that this version of kts cannot read`, {
        hint: 'upgrade kts, or choose another name for the mirror',
        exitCode: EXIT.refused,
      });
    }
    this.#values.set(key, value);
  }
}

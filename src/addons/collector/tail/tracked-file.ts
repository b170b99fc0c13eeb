/**
 * What the collector knows about files. A TrackedFile is one generation of a log: it keeps its identity when it is
 * renamed, copied or compressed. A Log is the series of generations that were written under one name.
 */
import type { Content } from './content.ts';
import type { Group } from './file-groups.ts';
import type { Cursor, Head } from './fingerprint.ts';

/** The persistent state of a file, in the state file and in the position topic. */
export interface FileState {
  readonly id: string;
  /** Orders the generations of a log. */
  readonly order: number;
  /** The path of the log that the file belongs to. */
  readonly log: string;
  /** The path under which the file was written. */
  readonly name: string;
  /** The real path of the log when the file was written. Omitted if it equals `log`. */
  readonly target?: string | undefined;
  /** The present path, or an empty string if the file is gone. */
  readonly path: string;
  readonly inode: string;
  readonly birthMs: number;
  readonly modifiedMs: number;
  /** The size on disk, which differs from `size` if the file is compressed. */
  readonly storedBytes: number;
  /** The largest size at which the content was verified. */
  readonly size: number;
  readonly head: Head;
  readonly cursor: Cursor;
}

export class TrackedFile {
  readonly id: string;
  readonly order: number;
  readonly name: string;
  log: Log;
  target: string;
  path: string;
  /** This field and the next three are what the file system last reported for the path. */
  inode: string;
  birthMs: number;
  modifiedMs: number;
  storedBytes: number;
  head: Head;
  /** How far the file has been read, including the open transaction. */
  cursor: Cursor;
  committed: Cursor;
  /** The latest size. Until the next read, it may be the size of other content that has replaced this one. */
  size: number;
  verifiedSize: number;
  /** The bytes from the cursor to this offset are known to hold no complete record. */
  searchedTo = 0;
  /** Whether those bytes are a line without an ending, and not the lines of a multi-line record. */
  isOnlyPartialLine = false;
  /** The group that selects the file's name, or else its log. */
  group: Group | undefined;
  /** The open file. It keeps the content readable after a deletion. */
  content: Content | undefined;
  /** Set when the content is not where it was, until the directory has been examined again. */
  isMisplaced = false;
  isBeingRead = false;
  /** An excluded file keeps its position, but is not read. */
  isExcluded = false;
  /** In monotonic time: when the file was found, and when it last grew or moved. */
  readonly foundAtMs: number;
  activeAtMs: number;

  constructor(state: FileState, log: Log, nowMs: number) {
    this.id = state.id;
    this.order = state.order;
    this.name = state.name;
    this.log = log;
    this.target = state.target ?? state.log;
    this.path = state.path;
    this.inode = state.inode;
    this.birthMs = state.birthMs;
    this.modifiedMs = state.modifiedMs;
    this.storedBytes = state.storedBytes;
    this.head = state.head;
    this.cursor = state.cursor;
    this.committed = state.cursor;
    this.size = state.size;
    this.verifiedSize = state.size;
    this.foundAtMs = nowMs;
    this.activeAtMs = nowMs;
  }

  get hasUnreadBytes(): boolean {
    return !this.isExcluded && this.cursor.position < this.size && (this.path !== '' || this.content !== undefined);
  }

  /** Whether the file has been rotated or deleted. */
  get hasMoved(): boolean {
    return this.path !== this.name;
  }

  resize(size: number, nowMs: number): void {
    if (size !== this.size) this.activeAtMs = nowMs;
    this.size = size;
  }

  stateAt(cursor: Cursor): FileState {
    const { id, order, name, path, inode, birthMs, modifiedMs, storedBytes, verifiedSize: size, head } = this;
    const log = this.log.path;
    const target = this.target === log ? undefined : this.target;
    return { id, order, log, name, target, path, inode, birthMs, modifiedMs, storedBytes, size, head, cursor };
  }
}

export class Log {
  readonly path: string;
  /** Undefined while no group selects the log. Its positions are kept, but it is not read. */
  group: Group | undefined;
  /** The generations, the oldest first. */
  files: TrackedFile[] = [];
  /** The path without symbolic links, as of the last examination. */
  target: string;
  /** The paths of other logs with the same target. Their files are read as part of this log. */
  readonly aliases = new Set<string>();

  constructor(path: string) {
    this.path = path;
    this.target = path;
  }
}

/**
 * The collector's files: the position file in Flume's format, and the state file beside it. The state file is a
 * snapshot of committed positions. The position topic holds what was committed after it, so a snapshot that is old, or
 * cannot be written to a full disk, costs nothing.
 *
 * The state file has the checksums of the position files that the collector wrote. Any other complete position file
 * was written by Flume or by a person, and takes precedence.
 */

import { dirname } from 'node:path';
import { KtsError } from '../../../base/kts-error.ts';
import { causeText } from '../../../base/logger.ts';
import { randomHex } from '../../../base/random-hex.ts';
import { decodeText } from '../../../base/text-encoding.ts';
import { jsonFields } from '../../../base/try-json.ts';
import type { FileLock, Runtime } from '../../../runtime/runtime.ts';
import { crc32 } from './fingerprint.ts';
import { LineFormats } from './line-format.ts';
import { type FlumePosition, formatPositions, parsePositions } from './position-file.ts';
import type { InheritedLog } from './predecessors.ts';
import type { Settings } from './settings.ts';
import { StartPositions } from './start-positions.ts';
import type { FileState } from './tracked-file.ts';

const VERSION = 1;

interface Snapshot {
  readonly version: number;
  /** Identifies the collector in its transactional id and in the position topic. */
  readonly id: string;
  /** Changes when the positions are reset, which invalidates those in the position topic. */
  readonly epoch: string;
  /** The number of the last transaction that the snapshot includes. */
  readonly sequence: number;
  readonly usesTransactions: boolean;
  /** When each group was first followed, by its key. */
  readonly sinceMs: Readonly<Record<string, number>>;
  /** The checksums that the position file can have. There are two while it is being replaced. */
  readonly published: readonly number[];
  readonly files: readonly FileState[];
  /** The fields below are missing in the snapshots of earlier releases. See PositionStore. */
  readonly obeysMarks?: boolean;
  readonly targetsSinceMs?: number;
  readonly ignored?: Readonly<Record<string, readonly string[]>>;
}

/** A file's state in the position topic. */
export interface CommittedState {
  readonly sequence: number;
  readonly file: FileState;
}

export class PositionStore {
  readonly id: string;
  readonly sinceMs: Record<string, number>;
  /** Rotated files behind a symbolic link are read only from this time on, because older ones were sent untracked. */
  readonly targetsSinceMs: number;
  /** For each log, the paths that are named like its rotated files, but were found not to be missed generations. */
  readonly ignored: Map<string, readonly string[]>;
  readonly formats: LineFormats;
  epoch: string;
  sequence: number;
  usesTransactions: boolean;
  readonly #runtime: Runtime;
  readonly #settings: Settings;
  readonly #stateFile: string;
  /** Whether a byte order mark selects the encoding by default. It does only for a collector that began that way. */
  readonly #obeysMarks: boolean;
  readonly #saved: readonly FileState[];
  /** The positions that another program wrote. */
  readonly #foreign: readonly FlumePosition[] | undefined;
  readonly #newGroups = new Set<string>();
  #hasInherited = false;
  /** Whether positions may have been committed after the snapshot. */
  readonly isResumed: boolean;
  /** Whether the state file still accepts the previous position file, so that it should be saved once more. */
  isUnsettled = false;
  /** The checksums that the position file can have. After a failed write, it is not known which applies. */
  #published: readonly number[];

  constructor(runtime: Runtime, settings: Settings) {
    const { positionFile, groups, warn } = settings;
    this.#runtime = runtime;
    this.#settings = settings;
    this.#stateFile = `${positionFile}.kts`;
    const snapshot = this.#readSnapshot();
    const text = this.#read(positionFile);
    const { positions, isComplete } = parsePositions(text ?? '');
    const resumed = text === undefined ? undefined : snapshot;
    if (text !== undefined && !isComplete) this.#checkIsPositionFile(text, resumed);
    const isOwn = resumed !== undefined && (!isComplete || resumed.published.includes(crc32(text ?? '')));
    if (text !== undefined && !isComplete && !isOwn && text.trim() !== '') {
      warn(`${positionFile} is incomplete; files that it does not list have no position`);
    }
    this.id = snapshot?.id ?? this.#newId();
    this.epoch = resumed?.epoch ?? this.#newId();
    this.sequence = resumed?.sequence ?? 0;
    this.usesTransactions = snapshot?.usesTransactions ?? false;
    this.isResumed = resumed !== undefined;
    this.#saved = resumed?.files ?? [];
    this.#foreign = isOwn || text === undefined ? undefined : positions;
    this.#published = text === undefined ? [] : [crc32(text)];
    this.sinceMs = isOwn ? { ...resumed.sinceMs } : {};
    this.ignored = new Map(Object.entries((isOwn && resumed.ignored) || {}));
    this.targetsSinceMs = isOwn
      ? (resumed.targetsSinceMs ?? (runtime.files.statSync(this.#stateFile)?.modifiedMs ?? 0) + 1)
      : 0;
    this.#obeysMarks = snapshot === undefined ? positions.length === 0 : (snapshot.obeysMarks ?? false);
    this.formats = new LineFormats(settings.containerLogs ? 'bytes' : settings.encoding, this.#obeysMarks);
    // Files that were rotated after the other program's last write have not been read.
    const writtenMs = this.#foreign?.length ? runtime.files.statSync(positionFile)?.modifiedMs : undefined;
    for (const { key } of groups) {
      if (this.sinceMs[key] === undefined) this.#newGroups.add(key);
      this.sinceMs[key] ??= (writtenMs ?? runtime.clock.nowMs()) + 1;
    }
  }

  /** The start of this collector's keys in the position topic. */
  get name(): string {
    return `${this.id}/${this.epoch}`;
  }

  /** Whether the positions of other collectors count. A position file from Flume or a person takes precedence. */
  get mayInherit(): boolean {
    const { topic, fromBeginning, delivery } = this.#settings;
    return topic !== undefined && !fromBeginning && delivery !== 'at-least-once' && !this.#foreign?.length;
  }

  /** Returns `files` with the inherited logs in place of its own. Their groups have been followed before. */
  inherit(files: readonly FileState[], logs: ReadonlyMap<string, InheritedLog>): FileState[] {
    for (const [{ key }, ofGroup] of Map.groupBy(logs.values(), ({ group }) => group)) {
      const states = ofGroup.flatMap((log) => log.files);
      const lastReadMs = states.reduce((latest, { modifiedMs }) => Math.max(latest, modifiedMs), 0);
      if (this.#newGroups.delete(key)) this.sinceMs[key] = lastReadMs + 1;
      this.#hasInherited = true;
    }
    return [...files.filter(({ log }) => !logs.has(log)), ...logs.values().flatMap((log) => log.files)];
  }

  #newId(): string {
    return randomHex(this.#runtime.random, 8);
  }

  #read(path: string): string | undefined {
    try {
      return decodeText(this.#runtime.files.readFileSync(path), 'utf8');
    } catch (cause) {
      if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      throw new KtsError(`cannot read ${path}: ${causeText(cause)}`, { cause });
    }
  }

  /** Prevents a mistyped command from overwriting a log file. */
  #checkIsPositionFile(text: string, snapshot: Snapshot | undefined): void {
    if (snapshot !== undefined || /^[\s\0]*(?:\[\s*(?:\{|$)|$)/.test(text)) return;
    throw new KtsError(`${this.#settings.positionFile} is not a position file`, {
      hint: 'name a file that does not exist yet, or the position file of Flume',
    });
  }

  #readSnapshot(): Snapshot | undefined {
    const text = this.#read(this.#stateFile);
    if (text === undefined) return undefined;
    const snapshot: Partial<Snapshot> = jsonFields(text);
    if ((snapshot.version ?? 0) > VERSION) {
      throw new KtsError(`${this.#stateFile} has version ${snapshot.version}, which this kts cannot read`, {
        hint: 'upgrade kts, or delete that file to continue from the position file',
      });
    }
    const { version, files, published } = snapshot;
    if (version === VERSION && Array.isArray(files) && Array.isArray(published)) return snapshot as Snapshot;
    this.#settings.warn(`${this.#stateFile} is corrupt; continuing from the position file, which may repeat lines`);
    return undefined;
  }

  /** Whether the start has made decisions that a restart would make differently, so that they must be saved. */
  get mustSave(): boolean {
    return this.#newGroups.size > 0 || this.#hasInherited;
  }

  /** Combines the snapshot, the position topic and a foreign position file. */
  restore(committed: Iterable<CommittedState>): { readonly files: FileState[]; readonly start: StartPositions } {
    const { skipToEnd = false } = this.#settings;
    const saved = new Map(this.#saved.map((file) => [file.id, file]));
    const latest = new Map(saved);
    const snapshotSequence = this.sequence;
    for (const { sequence, file } of committed) {
      if (sequence > snapshotSequence) latest.set(file.id, file);
      this.sequence = Math.max(this.sequence, sequence);
    }
    let files = [...latest.values()];
    const foreign = new Map(this.#foreign?.map((position) => [position.inode, position]));
    if (this.#foreign !== undefined) {
      // After a crash the position file is behind. If Flume has not caught up since, the committed position stands.
      files = files.filter(({ id, inode, cursor }) => {
        const pos = foreign.get(inode)?.pos ?? -1;
        return pos >= (saved.get(id)?.cursor.position ?? 0) && pos <= cursor.position && foreign.delete(inode);
      });
      if (this.isResumed) this.epoch = this.#newId();
    }
    return {
      files,
      start: new StartPositions(this.formats, [...foreign.values()], ({ key }) => this.#newGroups.has(key), skipToEnd),
    };
  }

  /** `files` must hold the positions as of `sequence`. */
  async save(files: readonly FileState[]): Promise<void> {
    const positions = files.flatMap(({ inode, cursor, path }) =>
      path === '' ? [] : [{ inode, pos: cursor.position, file: path }],
    );
    const text = formatPositions(positions);
    const published = [...new Set([...this.#published, crc32(text)])];
    const { id, epoch, sequence, usesTransactions, sinceMs, targetsSinceMs } = this;
    const snapshot: Snapshot = {
      ...{ version: VERSION, id, epoch, sequence, usesTransactions, sinceMs, published, files },
      ...{ obeysMarks: this.#obeysMarks, targetsSinceMs, ignored: Object.fromEntries(this.ignored) },
    };
    await this.#runtime.files.replaceFile(this.#stateFile, JSON.stringify(snapshot));
    this.#published = published;
    await this.#runtime.files.replaceFile(this.#settings.positionFile, text);
    this.#published = [crc32(text)];
    this.isUnsettled = published.length > 1;
  }
}

/** Creates the directory of the position file, and locks out other collectors. */
export function lockPositionFile({ files }: Runtime, positionFile: string): FileLock {
  let lock: FileLock | null;
  try {
    files.makeDirectorySync(dirname(positionFile));
    lock = files.lockSync(`${positionFile}.lock`);
  } catch (cause) {
    throw cannotWrite(positionFile, cause);
  }
  if (lock !== null) return lock;
  throw new KtsError(`another collector is using ${positionFile}`, {
    hint: 'stop it, or give each collector its own position file',
  });
}

export function cannotWrite(positionFile: string, cause: unknown): KtsError {
  return new KtsError(`cannot write the position file ${positionFile}: ${causeText(cause)}`, {
    hint: 'choose a position file in a writable directory with free space',
    cause,
  });
}

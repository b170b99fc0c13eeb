/**
 * The file source's offset. Java's field `position` applies to the file that now has the configured name. A position does
 * not identify a file, so the log collector's state is stored beside it, in a string field that Java ignores and drops.
 */
import { KtsError } from '../../../../base/kts-error.ts';
import { zlibModule } from '../../../../runtime/modules/builtin-modules.ts';
import type { FileState } from '../../../collector/tail/tracked-file.ts';
import type { SourcePosition } from '../../data/record.ts';

/** Its name has the version. The value is compressed JSON, whose checksum also reveals an edit. */
const STATE_FIELD = 'kts_files_v1';
const MAX_STATE_BYTES = 8 << 20;
/** A rotated file may still grow, or be compressed and get a new time, at the next rotations. */
const RECENT_FILES = 3;

export interface FollowState {
  /** The absolute path of the configured file. */
  readonly path: string;
  /** The generations of the file, the oldest first. */
  readonly files: readonly FileState[];
  /** Unknown rotated files from before this time are not read. */
  readonly sinceMs: number;
  /** The files that are only named like rotated files. */
  readonly ignored: readonly string[];
}

export interface FileOffset {
  readonly position: number;
  /** Undefined if Java's worker or an operator has set the position. */
  readonly state: FollowState | undefined;
}

function activePosition({ path, files }: FollowState): number {
  return files.find((file) => file.path === path)?.cursor.position ?? 0;
}

/** Keeps the offset small: old generations that have been read are left out, and `sinceMs` excludes them instead. */
function withoutOldFiles(state: FollowState): FollowState {
  const needed = state.files.filter(
    ({ cursor, size }, index, all) => cursor.position < size || index >= all.length - RECENT_FILES,
  );
  const oldestMs = Math.min(...needed.map(({ modifiedMs }) => modifiedMs));
  const files = state.files.filter(({ modifiedMs }) => modifiedMs >= oldestMs);
  return files.length === state.files.length ? state : { ...state, files, sinceMs: Math.max(state.sinceMs, oldestMs) };
}

export function formatOffset(state: FollowState): SourcePosition {
  const bytes = zlibModule().deflateSync(JSON.stringify(withoutOldFiles(state)));
  return { position: activePosition(state), [STATE_FIELD]: bytes.toString('base64url') };
}

function parseState(text: string): FollowState {
  try {
    const bytes = zlibModule().inflateSync(Buffer.from(text, 'base64url'), { maxOutputLength: MAX_STATE_BYTES });
    return JSON.parse(bytes.toString());
  } catch {
    throw new KtsError(`the offset's field '${STATE_FIELD}' is corrupt`, {
      hint: "set an offset that has only the field 'position'",
    });
  }
}

/** Throws a KtsError if the offset is invalid. */
export function parseOffset({ position, [STATE_FIELD]: text }: SourcePosition): FileOffset {
  if (typeof position !== 'bigint' || position < 0n || position > Number.MAX_SAFE_INTEGER) {
    throw new KtsError("the offset must be null, or have the field 'position' with an integer that is not negative");
  }
  const state = text === undefined ? undefined : parseState(String(text));
  // An operator may have changed the position in a copy of the whole offset.
  const isCurrent = state !== undefined && activePosition(state) === Number(position);
  return { position: Number(position), state: isCurrent ? state : undefined };
}

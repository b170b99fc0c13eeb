/**
 * Decides whether an unknown file with the name of a rotated file is a generation that the collector has missed. The
 * name alone does not say so: `gate.8443.log` and `gate.1.log` may be the logs of other processes beside `gate.log`.
 */
import { compareDates, compressionOf, type Rotation } from './rotated-names.ts';
import type { Candidate } from './survey.ts';

/** A number below this one may be an hour, a day or a week, which need not follow the previous number. */
const CALENDAR_LIMIT = 60;

export interface Evidence {
  /** The names to which known generations have been rotated. */
  readonly rotations: readonly Rotation[];
  /** The names of all unknown files. */
  readonly unknown: readonly Rotation[];
  /** Whether a known generation is still the active file, so that the log has not rotated since the last examination. */
  readonly isUnrotated: boolean;
  /** Whether no generation is known yet, and the collector has only just begun to follow the active file. */
  readonly isNewlyFollowed: boolean;
  /** The modification time of the active file if it is empty, which is when the log last rotated at the latest. */
  readonly emptySinceMs: number | undefined;
  /** Whether an earlier examination has ignored this file, or the file from which it was compressed. */
  readonly wasIgnored: boolean;
}

/** `old`: a rotated file from before the known generations. `doubtful`: the log may have rotated, but not to this name. */
export type Verdict = 'missed' | 'old' | 'unrelated' | 'doubtful';

export function judge({ path, stat }: Candidate, rotation: Rotation, evidence: Evidence): Verdict {
  const { rotations, unknown, isUnrotated, isNewlyFollowed, emptySinceMs, wasIgnored } = evidence;
  const isArchive = compressionOf(path) !== undefined;
  const isSameScheme = ({ scheme }: Rotation) => scheme === rotation.scheme;
  const known = rotations.filter(isSameScheme);
  // The kubelet compresses a file at the following rotation, which gives old lines a new modification time.
  const precedesKnown = known.length > 0 && known.every((other) => compareDates(rotation, other) < 0);
  if (isArchive && rotation.date !== undefined && (wasIgnored || precedesKnown)) return 'old';
  const rejected = isUnrotated || wasIgnored ? 'unrelated' : 'doubtful';
  if (known.length === 0) {
    // A logging library never writes to a rotated file.
    const isLate = stat.modifiedMs > (emptySinceMs ?? Number.POSITIVE_INFINITY);
    const isStillWritten = !isArchive && (isLate || (isNewlyFollowed && rotation.counter !== undefined));
    if (isUnrotated || wasIgnored || (rotation.isFromLibrary && (rotations.length > 0 || isStillWritten)))
      return rejected;
  }
  if (rejected === 'doubtful' && (rotation.counter ?? 0) < CALENDAR_LIMIT) return 'missed';
  // Counters have no gaps, except for one while they are being shifted.
  const highest = known.reduce((max, { counter = 0 }) => Math.max(max, counter), 0);
  return (rotation.counter ?? 0) <= highest + unknown.filter(isSameScheme).length + 1 ? 'missed' : rejected;
}

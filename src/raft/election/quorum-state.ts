/**
 * The `quorum-state` file: this voter's epoch, vote and leader, as one line of JSON. It must be durable before the node
 * responds to a vote request or acts in a new epoch, because losing it could produce two leaders in one epoch.
 */
import { KtsError } from '../../base/kts-error.ts';
import { type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import type { Files } from '../../runtime/runtime.ts';

const SECTOR_BYTES = 512;

export interface ElectionState {
  readonly epoch: number;
  /** -1 while the leader is unknown. */
  readonly leaderId: number;
  /** -1 when the voter has not voted in this epoch. */
  readonly votedId: number;
  readonly votedDirectoryId: Uuid;
}

export const NO_ELECTION: ElectionState = { epoch: 0, leaderId: -1, votedId: -1, votedDirectoryId: ZERO_UUID };

/** Under kraft.version 0 the file has version 0, with the voters' ids; under kraft.version 1 it has version 1. */
export function quorumStateText(state: ElectionState, kraftVersion: number, voterIds: readonly number[]): string {
  const { leaderId, epoch: leaderEpoch, votedId, votedDirectoryId } = state;
  if (kraftVersion >= 1) return JSON.stringify({ leaderId, leaderEpoch, votedId, votedDirectoryId, data_version: 1 });
  const currentVoters = voterIds.map((voterId) => ({ voterId }));
  return JSON.stringify({
    clusterId: '',
    leaderId,
    leaderEpoch,
    votedId,
    appliedOffset: 0,
    currentVoters,
    data_version: 0,
  });
}

export function parseQuorumState(text: string, path: string): ElectionState {
  const broken = (why: string): KtsError =>
    new KtsError(`The file ${path} is not a valid quorum-state file: ${why}.`, {
      hint: 'Restore it from a backup. A voter must not guess which epoch it voted in.',
    });
  let data: Record<string, unknown>;
  try {
    // Zeros may follow the text: see `#overwrite`.
    data = JSON.parse(text.replace(/\0+$/, '')) as Record<string, unknown>;
  } catch {
    throw broken('it is not JSON');
  }
  const version = data['data_version'];
  if (version !== 0 && version !== 1) throw broken(`data_version is ${String(version)}`);
  const int = (name: string, fallback: number): number => {
    const value = data[name] ?? fallback;
    if (!Number.isInteger(value)) throw broken(`${name} is ${String(value)}`);
    return value as number;
  };
  const directory = data['votedDirectoryId'];
  return {
    epoch: int('leaderEpoch', 0),
    leaderId: int('leaderId', -1),
    votedId: int('votedId', -1),
    votedDirectoryId: typeof directory === 'string' ? directory : ZERO_UUID,
  };
}

export class QuorumStateFile {
  readonly #files: Files;
  readonly path: string;

  constructor(files: Files, path: string) {
    this.#files = files;
    this.path = path;
  }

  /** Returns NO_ELECTION when the file is missing or empty, as for a voter that has never voted. */
  read(): ElectionState {
    const stat = this.#files.statSync(this.path);
    if (stat === null || stat.size === 0) return NO_ELECTION;
    return parseQuorumState(this.#files.readFileSync(this.path).toString('utf8'), this.path);
  }

  /** The state is durable when this returns. */
  write(state: ElectionState, kraftVersion: number, voterIds: readonly number[]): void {
    const text = quorumStateText(state, kraftVersion, voterIds);
    try {
      this.#files.replaceFileSync(this.path, text);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      const isFull = code === 'ENOSPC' || code === 'EDQUOT';
      if (!isFull || !this.#overwrite(text)) throw error;
    }
  }

  /**
   * Overwrites the file in place. A full disk has no room for a temporary file, and a voter that cannot record its vote
   * would have to stop. The text fits into the file's single sector, which needs no new space and is written
   * atomically. Spaces pad it to the old length.
   *
   * For a longer text, the file is extended and synced first, because the size and the sector reach the disk
   * separately. Until then the file holds the old text followed by spaces or zeros. Returns false if the file is empty
   * or the text exceeds a sector.
   */
  #overwrite(text: string): boolean {
    const bytes = Buffer.from(text);
    const oldSize = this.#files.statSync(this.path)?.size ?? 0;
    const size = Math.max(bytes.length, oldSize);
    if (oldSize === 0 || size > SECTOR_BYTES) return false;
    const file = this.#files.openSync(this.path, 'rw');
    try {
      if (size > oldSize) {
        file.writeSync(Buffer.alloc(size - oldSize, ' '), 0, size - oldSize, oldSize);
        file.syncSync();
      }
      file.writeSync(Buffer.concat([bytes, Buffer.alloc(size - bytes.length, ' ')]), 0, size, 0);
      file.syncSync();
    } finally {
      file.close();
    }
    return true;
  }
}

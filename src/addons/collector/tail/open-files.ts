/**
 * Keeps active files open, so that their lines can still be read after they are deleted. The number of open files is
 * limited; further files are open only while they are read.
 */
import type { FollowedFiles } from '../../../runtime/files/followed-files.ts';
import type { Runtime } from '../../../runtime/runtime.ts';
import { type Content, openContent } from './content.ts';
import type { TrackedFile } from './tracked-file.ts';

export const MAX_OPEN_FILES = 4_096;
/** How long a deleted file stays open without growing once its writer has a new file. It occupies disk space. */
const REPLACED_MS = 5_000;
const SWEEP_MS = 150;

export class OpenFiles {
  readonly #runtime: Runtime;
  readonly #files: FollowedFiles;
  readonly #idleTimeoutMs: number;
  readonly #limit: number;
  /** The inode that each file had when it was opened. */
  readonly #inodes = new Map<TrackedFile, string>();
  #nextSweepMs = 0;

  constructor(runtime: Runtime, files: FollowedFiles, idleTimeoutMs: number) {
    this.#runtime = runtime;
    this.#files = files;
    this.#idleTimeoutMs = idleTimeoutMs;
    this.#limit = Math.min(MAX_OPEN_FILES, (runtime.files.openFileLimit?.() ?? Number.POSITIVE_INFINITY) / 2);
  }

  /** Returns undefined if the path no longer leads to the file. */
  open(file: TrackedFile): Content | undefined {
    if (file.content !== undefined || file.path === '') return file.content;
    let content: Content;
    try {
      content = openContent(this.#files, file.path);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      throw error;
    }
    file.content = content;
    this.#inodes.set(file, file.inode);
    const { inode, size } = content.file.stat();
    if (inode !== file.inode || (content.isCompressed && size !== file.storedBytes)) this.close(file);
    return file.content;
  }

  /** Opens a file that has unread bytes or may get some, if the limit allows. */
  hold(file: TrackedFile): void {
    const isRecent = this.#runtime.clock.nowMs() - file.modifiedMs < this.#idleTimeoutMs;
    if (this.#inodes.size >= this.#limit || !(isRecent || file.hasUnreadBytes)) return;
    try {
      this.open(file);
    } catch {
      // The reader tries again, and reports the error.
    }
  }

  /** Called after a file has been read. */
  release(file: TrackedFile): void {
    if (this.#inodes.size > this.#limit && !this.isDetached(file)) this.close(file);
  }

  /** Whether the open file has been deleted. */
  isDetached(file: TrackedFile): boolean {
    return file.content !== undefined && (file.path === '' || this.#inodes.get(file) !== file.inode);
  }

  /** Closes idle files. Returns the deleted files that have grown, which no path reveals. */
  sweep(): TrackedFile[] {
    const nowMs = this.#runtime.clock.monotonicMs();
    const grown: TrackedFile[] = [];
    if (nowMs < this.#nextSweepMs) return grown;
    this.#nextSweepMs = nowMs + SWEEP_MS + this.#inodes.size;
    for (const file of this.#inodes.keys()) {
      const isDetached = this.isDetached(file);
      if (isDetached && this.refresh(file)) grown.push(file);
      const isReplaced = file.content?.isCompressed || (isDetached && file !== file.log.files.at(-1));
      if (nowMs - file.activeAtMs < (isReplaced ? REPLACED_MS : this.#idleTimeoutMs) || file.isBeingRead) continue;
      const hasOnlyPartialLine = !file.hasMoved && file.searchedTo >= file.size && file.cursor === file.committed;
      if (file.committed.position >= file.size || hasOnlyPartialLine) this.close(file);
    }
    return grown;
  }

  /** Updates the size of an open file. Returns whether it has changed. */
  refresh(file: TrackedFile): boolean {
    const before = file.size;
    try {
      if (file.content?.isCompressed === false)
        file.resize(file.content.file.stat().size, this.#runtime.clock.monotonicMs());
    } catch {
      // On NFS, a file that another host has deleted is no longer accessible.
      this.close(file);
    }
    return file.size !== before;
  }

  close(file: TrackedFile): void {
    file.content?.close();
    file.content = undefined;
    this.#inodes.delete(file);
  }

  closeAll(): void {
    for (const file of this.#inodes.keys()) this.close(file);
  }
}

/**
 * Real files on a simulated unreliable disk. Calls can be made to fail, and `crash` loses unsynced data: log and index
 * bytes after the last sync are truncated at a random position, zeroed or filled with garbage, and files written
 * without a sync are emptied.
 */

import fs from 'node:fs';
import { applyChanges } from '../../src/runtime/files/file-changes.ts';
import { unsyncedFiles } from '../../src/runtime/files/unsynced-files.ts';
import { nodeFiles } from '../../src/runtime/node/node-files.ts';
import type {
  ChangesRequest,
  FileHandle,
  FileLock,
  FileStat,
  Files,
  OpenMode,
  Random,
  ThreadedWrite,
  WriteRequest,
} from '../../src/runtime/runtime.ts';
import { type FileFault, withFaults } from '../support/file-faults.ts';

export interface Fault extends FileFault {
  /** The start of the names of the methods that fail. */
  readonly operation: 'write' | 'sync' | 'read' | 'truncate' | 'open' | 'replace' | 'rename';
  readonly path: RegExp;
  /** The number of matching calls that succeed first. */
  readonly after?: number;
  readonly times?: number;
}

export class FaultyFiles implements Files {
  readonly #faults: { fault: Fault; passed: number; failed: number }[] = [];
  readonly #disk = withFaults(unsyncedFiles(nodeFiles), (method, path) => this.#faultOf(method, path));
  readonly #synced = new Map<string, number>();
  readonly #unsynced = new Set<string>();

  /** Threaded writes that have not run yet, oldest first. Tests run them with `wait`. */
  readonly threadedWrites = new Set<ThreadedWrite>();

  failWith(fault: Fault): void {
    this.#faults.push({ fault, passed: 0, failed: 0 });
  }

  heal(): void {
    this.#faults.length = 0;
  }

  #faultOf(method: string, path: string): Fault | undefined {
    for (const entry of this.#faults) {
      if (!method.startsWith(entry.fault.operation) || !entry.fault.path.test(path)) continue;
      if (entry.passed++ < (entry.fault.after ?? 0)) continue;
      if (entry.failed++ >= (entry.fault.times ?? Number.POSITIVE_INFINITY)) continue;
      return entry.fault;
    }
    return undefined;
  }

  noteSynced(path: string, size: number): void {
    this.#synced.set(path, size);
    this.#unsynced.delete(path);
  }

  noteTruncated(path: string, size: number): void {
    const synced = this.#synced.get(path);
    if (synced !== undefined) this.#synced.set(path, Math.min(synced, size));
  }

  noteOpened(path: string): void {
    if (!this.#synced.has(path)) this.#synced.set(path, fs.statSync(path).isDirectory() ? 0 : fs.statSync(path).size);
  }

  /** Simulates a power failure, which loses all or part of the unsynced data. */
  crash(random: Random): void {
    for (const path of this.#unsynced) {
      if (fs.existsSync(path) && random.int(2) === 0) fs.truncateSync(path, 0);
    }
    for (const [path, synced] of this.#synced) {
      const stat = fs.statSync(path, { throwIfNoEntry: false });
      if (stat === undefined || stat.isDirectory() || stat.size <= synced) continue;
      const keep = synced + random.int(stat.size - synced + 1);
      fs.truncateSync(path, keep);
      const mode = random.int(3);
      if (mode === 0 || keep === synced) continue;
      // A page that never reached the disk reads as zeros or as its previous content.
      const from = synced + random.int(keep - synced);
      const bytes = mode === 1 ? new Uint8Array(keep - from) : random.bytes(keep - from);
      const fd = fs.openSync(path, 'r+');
      fs.writeSync(fd, bytes, 0, bytes.length, from);
      fs.closeSync(fd);
    }
    this.#synced.clear();
    this.#unsynced.clear();
  }

  openSync(path: string, mode: OpenMode): FileHandle {
    const existed = fs.existsSync(path);
    const handle = this.#disk.openSync(path, mode);
    if (existed) this.noteOpened(path);
    else this.#synced.set(path, 0);
    return new FaultyHandle(this, handle);
  }

  statSync(path: string): FileStat | null {
    return nodeFiles.statSync(path);
  }

  listSync(directory: string): string[] {
    return nodeFiles.listSync(directory);
  }

  readFileSync(path: string): Buffer {
    return this.#disk.readFileSync(path);
  }

  writeFileSync(path: string, content: Uint8Array | string): void {
    this.#disk.writeFileSync(path, content);
    this.#unsynced.add(path);
  }

  replaceFileSync(path: string, content: Uint8Array | string): void {
    this.#disk.replaceFileSync(path, content);
    this.#unsynced.delete(path);
  }

  async replaceFile(path: string, content: Uint8Array | string): Promise<void> {
    this.replaceFileSync(path, content);
  }

  renameSync(from: string, to: string): void {
    this.#disk.renameSync(from, to);
    const synced = this.#synced.get(from);
    if (synced !== undefined) this.#synced.set(to, synced);
    this.#synced.delete(from);
  }

  startChanges({ changes, done }: ChangesRequest): ThreadedWrite {
    const write: ThreadedWrite = {
      cancel: () => this.threadedWrites.delete(write),
      wait: () => {
        if (!this.threadedWrites.delete(write)) return;
        const { error, completed } = applyChanges(this, changes);
        done(error, completed);
      },
    };
    this.threadedWrites.add(write);
    return write;
  }

  setModifiedSync(path: string, modifiedMs: number): void {
    nodeFiles.setModifiedSync(path, modifiedMs);
  }

  removeSync(path: string): void {
    nodeFiles.removeSync(path);
    this.#synced.delete(path);
  }

  removeTreeSync(path: string): void {
    nodeFiles.removeTreeSync(path);
  }

  removeTree(path: string): Promise<void> {
    return nodeFiles.removeTree(path);
  }

  makeDirectorySync(path: string): void {
    nodeFiles.makeDirectorySync(path);
  }

  syncDirectorySync(): void {}

  chmodSync(path: string, mode: number): void {
    nodeFiles.chmodSync(path, mode);
  }

  freeBytesSync(path: string): { readonly totalBytes: number; readonly usableBytes: number } {
    return nodeFiles.freeBytesSync(path);
  }

  lockSync(path: string): FileLock | null {
    return nodeFiles.lockSync(path);
  }
}

class FaultyHandle implements FileHandle {
  readonly path: string;
  readonly #files: FaultyFiles;
  readonly #handle: FileHandle;
  /** Like a real handle, this one stays open until its threaded writes have ended. */
  #writes = 0;
  #isClosed = false;

  constructor(files: FaultyFiles, handle: FileHandle) {
    this.path = handle.path;
    this.#files = files;
    this.#handle = handle;
  }

  readSync(target: Uint8Array, offset: number, length: number, position: number): number {
    return this.#handle.readSync(target, offset, length, position);
  }

  writeSync(source: Uint8Array, offset: number, length: number, position: number): void {
    this.#handle.writeSync(source, offset, length, position);
  }

  writevSync(sources: readonly Uint8Array[], position: number): void {
    this.#handle.writevSync(sources, position);
  }

  async read(target: Uint8Array, offset: number, length: number, position: number): Promise<number> {
    return this.readSync(target, offset, length, position);
  }

  async write(source: Uint8Array, offset: number, length: number, position: number): Promise<void> {
    this.writeSync(source, offset, length, position);
  }

  startWrite({ parts, position, done }: WriteRequest): ThreadedWrite {
    const { threadedWrites } = this.#files;
    this.#writes++;
    const release = () => {
      this.#writes--;
      if (this.#isClosed) this.close();
    };
    const write: ThreadedWrite = {
      cancel: () => {
        const wasQueued = threadedWrites.delete(write);
        if (wasQueued) release();
        return wasQueued;
      },
      wait: () => {
        if (!threadedWrites.delete(write)) return;
        const bytes = Buffer.concat(parts);
        let error: Error | null = null;
        try {
          this.writeSync(bytes, 0, bytes.length, position);
        } catch (cause) {
          error = cause as Error;
        }
        release();
        done(error, 300);
      },
    };
    threadedWrites.add(write);
    return write;
  }

  async sync(): Promise<void> {
    this.syncSync();
  }

  syncSync(): void {
    this.#handle.syncSync();
    this.#files.noteSynced(this.path, this.#handle.sizeSync());
  }

  truncateSync(size: number): void {
    this.#handle.truncateSync(size);
    this.#files.noteTruncated(this.path, size);
  }

  size(): Promise<number> {
    return this.#handle.size();
  }

  sizeSync(): number {
    return this.#handle.sizeSync();
  }

  close(): void {
    this.#isClosed = true;
    if (this.#writes === 0) this.#handle.close();
  }
}

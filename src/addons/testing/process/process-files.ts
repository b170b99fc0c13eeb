/**
 * A node's view of the file system, on a disk that can be full or slow. Both faults apply to the segments of topics. The
 * metadata log has reserved space on a real disk too, and slowing it would delay the test's own commands.
 *
 * Nothing here uses a thread, because a thread would continue to write after the node was killed.
 */
import { changeOnEventLoop } from '../../../runtime/files/file-changes.ts';
import type { FileHandle, Files, ThreadedWrite, WriteRequest } from '../../../runtime/runtime.ts';
import { METADATA_TOPIC_DIRECTORY } from '../../../storage/file-names.ts';
import type { NodeProcess } from './node-process.ts';

/** Outlives the node's processes, as a disk does. */
export interface DiskState {
  isFull: boolean;
  writeDelayMs: number;
  /** Each function completes a write that the delay holds back. */
  readonly delayedWrites: Set<() => void>;
}

const PASSED_ON = [
  ...['statSync', 'listSync', 'readFileSync', 'writeFileSync', 'replaceFileSync', 'renameSync', 'setModifiedSync'],
  ...['removeSync', 'removeTreeSync', 'makeDirectorySync', 'syncDirectorySync', 'chmodSync'],
] as const;

/** Less than the space that a node reserves for its metadata. */
const FULL_DISK_FREE_BYTES = 1024 * 1024;

/** With `lendsFiles`, connections can send from the files' descriptors. */
export function processFiles(real: Files, owner: NodeProcess, disk: DiskState, lendsFiles = false): Files {
  /** A dynamic import can finish after the kill, and its caller must not change the next process's files. */
  const whileAlive =
    <Args extends unknown[], Result>(call: (...args: Args) => Result) =>
    (...args: Args): Result => {
      if (owner.isDead) throw Object.assign(new Error('EIO: the node was killed'), { code: 'EIO' });
      return call(...args);
    };
  const passedOn = PASSED_ON.map((name) => [name, whileAlive((real[name] as () => unknown).bind(real))]);
  const files: Files = {
    ...(Object.fromEntries(passedOn) as Pick<Files, (typeof PASSED_ON)[number]>),
    openSync: whileAlive((path, mode, permissions) => {
      const file = real.openSync(path, mode, permissions);
      const { descriptor, retain } = file;
      const lending = lendsFiles && descriptor !== undefined && retain && { descriptor, retain: retain.bind(file) };
      return { ...processFile(file, owner, disk), ...lending };
    }),
    replaceFile: whileAlive((path, content) => owner.fileCall(real.replaceFile(path, content))),
    removeTree: whileAlive((path) => owner.fileCall(real.removeTree(path))),
    startChanges: (request) => changeOnEventLoop(files, request),
    freeBytesSync: (path) => ({
      ...real.freeBytesSync(path),
      ...(disk.isFull && { usableBytes: FULL_DISK_FREE_BYTES }),
    }),
    lockSync: whileAlive((path) => {
      const lock = real.lockSync(path);
      if (lock !== null) owner.own(() => lock.release());
      return lock;
    }),
    hasAccessLists: () => real.hasAccessLists?.() === true,
    openFileLimit: () => real.openFileLimit?.() ?? null,
  };
  return files;
}

function processFile(file: FileHandle, owner: NodeProcess, disk: DiskState): FileHandle {
  const { path } = file;
  const hasRecords = path.endsWith('.log') && !path.includes(METADATA_TOPIC_DIRECTORY);
  const delayMs = (): number => (hasRecords ? disk.writeDelayMs : 0);
  const write = (parts: readonly Uint8Array[], position: number): void => {
    if (hasRecords && disk.isFull) {
      throw Object.assign(new Error(`ENOSPC: no space left on device, write '${path}'`), { code: 'ENOSPC', path });
    }
    file.writevSync(parts, position);
  };
  const writevSync: FileHandle['writevSync'] = (parts, position) => {
    owner.block(delayMs());
    write(parts, position);
  };
  const disown = owner.own(() => file.close());
  /** Writes that have started keep the file open, as a thread's do. */
  let pendingWrites = 0;
  let isClosed = false;
  const closeIfUnused = (): void => {
    if (!isClosed || pendingWrites > 0) return;
    disown();
    file.close();
  };
  return {
    path,
    readSync: (...args) => file.readSync(...args),
    writeSync: (source, offset, length, position) => writevSync([source.subarray(offset, offset + length)], position),
    writevSync,
    read: (...args) => owner.fileCall(file.read(...args)),
    write: (...args) => owner.fileCall(file.write(...args)),
    startWrite: (request) => {
      pendingWrites++;
      return startDelayedWrite(owner, disk, request, delayMs(), write, () => {
        pendingWrites--;
        closeIfUnused();
      });
    },
    sync: () => owner.fileCall(file.sync()),
    syncSync: () => file.syncSync(),
    truncateSync: (size) => file.truncateSync(size),
    sizeSync: () => file.sizeSync(),
    size: () => owner.fileCall(file.size()),
    close: () => {
      isClosed = true;
      closeIfUnused();
    },
  };
}

function startDelayedWrite(
  owner: NodeProcess,
  { delayedWrites }: DiskState,
  { parts, position, done }: WriteRequest,
  delayMs: number,
  write: (parts: readonly Uint8Array[], position: number) => void,
  release: () => void,
): ThreadedWrite {
  const dueMs = owner.clock.monotonicMs() + delayMs;
  let isPending = true;
  const cancel = (): boolean => {
    if (!isPending) return false;
    isPending = false;
    timer.cancel();
    delayedWrites.delete(finishEarly);
    return true;
  };
  const finish = (): void => {
    if (!cancel()) return;
    let failure: Error | null = null;
    try {
      write(parts, position);
    } catch (error) {
      failure = error as Error;
    }
    release();
    done(failure, delayMs);
  };
  const finishEarly = (): void => {
    delayedWrites.delete(finishEarly);
    owner.deliverLater(finish);
  };
  const timer = owner.timers.after(delayMs, finish);
  delayedWrites.add(finishEarly);
  return {
    wait: () => {
      if (isPending) owner.block(dueMs - owner.clock.monotonicMs());
      finish();
    },
    cancel: () => {
      const isCancelled = cancel();
      if (isCancelled) release();
      return isCancelled;
    },
  };
}

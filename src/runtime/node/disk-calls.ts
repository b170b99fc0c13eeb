/**
 * Shares Node's thread pool, which has four threads for the whole process, between the disks of a node. A call on a disk
 * that hangs never returns its thread, so no disk may take the last one. If other disks hold half of the pool for a long
 * time, a disk's syncs move to worker threads of its own. With a single disk, calls go straight to the pool.
 */
import { join, sep } from 'node:path';
import type { TimerHandle } from '../runtime.ts';
import { type BlockingCall, runBlockingCall } from './blocking-calls.ts';
import { nodeClock } from './node-time.ts';
import { nodeTimers } from './node-timers.ts';
import { WriteThreads } from './write-threads.ts';

const POOL_THREADS = Math.max(2, Number(process.env['UV_THREADPOOL_SIZE']) || 4);
/** A call that has run for this long holds its thread, as opposed to using it. */
const HELD_MS = 1000;
const CHECK_MS = 100;
const OWN_THREADS = 2;

interface Call {
  readonly startInPool: () => Promise<unknown>;
  /** The same call for a worker thread. Null for calls that return data, which are short on a healthy disk. */
  readonly blocking: BlockingCall | null;
  readonly settle: (result: Promise<unknown>) => void;
}

interface Disk {
  readonly directory: string;
  readonly waiting: Set<Call>;
  /** The start times of its calls in the pool. */
  readonly running: Map<Call, number>;
  readonly threads: WriteThreads;
}

/** The disks in the order of their next turn. A removed disk stays until its calls have ended. */
const disks = new Set<Disk>();
const registered = new Set<Disk>();
let checkTimer: TimerHandle | null = null;
let mayBlock = false;

/** Treats the files below the directory as one disk until the returned function is called. */
export function addDisk(directory: string): () => void {
  const threads = new WriteThreads(OWN_THREADS);
  const disk: Disk = { directory: join(directory, sep), waiting: new Set(), running: new Map(), threads };
  registered.add(disk);
  return () => void registered.delete(disk);
}

/** Makes this thread perform its own syncs. For a worker thread, whose use of the pool the main thread cannot see. */
export function keepCallsInThisThread(): void {
  mayBlock = true;
}

/** Whether `keepCallsInThisThread` was called. */
export function mayThisThreadBlock(): boolean {
  return mayBlock;
}

/** Runs an asynchronous file system call on `path` as soon as its disk may have a thread. */
export function callOnDisk<T>(path: string, startInPool: () => Promise<T>, blocking: BlockingCall | null): Promise<T> {
  if (mayBlock && blocking !== null) return Promise.resolve().then(() => runBlockingCall(blocking) as T);
  const disk = registered.size > 1 ? diskOf(path) : undefined;
  if (disk === undefined) return startInPool();
  return new Promise((resolve) => {
    disk.waiting.add({ startInPool, blocking, settle: resolve as Call['settle'] });
    disks.add(disk);
    dispatch();
  });
}

/** The innermost directory wins, because one log directory may be mounted inside another. */
function diskOf(path: string): Disk | undefined {
  let found: Disk | undefined;
  for (const disk of registered) {
    const contains = `${path}${sep}`.startsWith(disk.directory);
    if (contains && disk.directory.length > (found?.directory.length ?? 0)) found = disk;
  }
  return found;
}

function dispatch(): void {
  let free = POOL_THREADS;
  for (const { running } of disks) free -= running.size;
  // A disk that starts a call moves to the end of the set, where this loop visits it again.
  for (const disk of disks) {
    const [call] = disk.waiting;
    if (call === undefined && disk.running.size === 0) disks.delete(disk);
    if (call === undefined || free === 0 || disk.running.size >= POOL_THREADS - 1) continue;
    free--;
    disks.delete(disk);
    disks.add(disk);
    startInPool(disk, call);
  }
  if (checkTimer !== null || !disks.values().some(({ waiting }) => waiting.size > 0)) return;
  checkTimer = nodeTimers.after(CHECK_MS, moveDelayedCalls, { unref: true });
}

function startInPool(disk: Disk, call: Call): void {
  disk.waiting.delete(call);
  disk.running.set(call, nodeClock.monotonicMs());
  const result = call.startInPool();
  const ended = (): void => {
    disk.running.delete(call);
    dispatch();
  };
  result.then(ended, ended);
  call.settle(result);
}

function moveDelayedCalls(): void {
  checkTimer = null;
  const heldSinceMs = nodeClock.monotonicMs() - HELD_MS;
  const heldBy = ({ running }: Disk) => [...running.values()].filter((startMs) => startMs <= heldSinceMs).length;
  const held = [...disks].reduce((sum, disk) => sum + heldBy(disk), 0);
  for (const disk of disks) {
    if (held - heldBy(disk) < POOL_THREADS / 2 || !disk.threads.areAvailable) continue;
    for (const call of disk.waiting) {
      if (call.blocking === null) continue;
      disk.waiting.delete(call);
      call.settle(disk.threads.call(call.blocking));
    }
  }
  dispatch();
}

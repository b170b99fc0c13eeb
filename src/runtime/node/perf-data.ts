/**
 * Writes the file through which a JDK's `jps` finds a process: HotSpot's performance counters, version 2.0, in
 * `hsperfdata_USER/PID`. A killed process leaves its file behind. Every JVM of the same user, including `jps` itself,
 * deletes such files when it starts.
 *
 * Any user can create entries in the temporary directory, so nothing is written unless the user's directory is private.
 */
import fs from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { tryOr } from '../../base/try-or.ts';
import { nodeTimers } from './node-timers.ts';

const MAGIC = 0xcafec0c0;
const PROLOGUE_BYTES = 32;
const ENTRY_HEADER_BYTES = 20;
/** The JDK rejects a file whose size is not a multiple of the page size. This is the largest common one. */
const PAGE_BYTES = 64 * 1024;
const WRITABLE_BY_OTHERS = 0o022;
/** systemd-tmpfiles deletes files in /tmp that have not changed for some days. */
const TOUCH_INTERVAL_MS = 3_600_000;

export interface JavaProcess {
  /** The main class, followed by its arguments. */
  readonly command: readonly string[];
  readonly vmArguments: readonly string[];
}

const roundUp = (bytes: number, unit: number): number => Math.ceil(bytes / unit) * unit;

function stringCounter(name: string, value: string): Buffer {
  const valueAt = ENTRY_HEADER_BYTES + name.length + 1;
  const valueBytes = Buffer.byteLength(value) + 1;
  const entry = Buffer.alloc(roundUp(valueAt + valueBytes, 8));
  entry.writeInt32LE(entry.length, 0);
  entry.writeInt32LE(ENTRY_HEADER_BYTES, 4);
  entry.writeInt32LE(valueBytes, 8);
  // The type (bytes), the flags (supported), the unit (string) and the variability (constant).
  entry.set([0x42, 1, 5, 1], 12);
  entry.writeInt32LE(valueAt, 16);
  entry.write(name, ENTRY_HEADER_BYTES);
  entry.write(value, valueAt);
  return entry;
}

function encodePerfData({ command, vmArguments }: JavaProcess): Buffer {
  const counters = [
    stringCounter('sun.rt.javaCommand', command.join(' ')),
    stringCounter('java.rt.vmArgs', vmArguments.join(' ')),
    stringCounter('java.rt.vmFlags', ''),
    // The first digit says that tools cannot attach. Otherwise jstack and jcmd would send SIGQUIT, which ends Node.js.
    stringCounter('sun.rt.jvmCapabilities', '0'.repeat(64)),
  ];
  const file = Buffer.concat([Buffer.alloc(PROLOGUE_BYTES), ...counters]);
  file.writeUInt32BE(MAGIC, 0);
  // The byte order (little-endian), the major and minor version, and the flag that the counters may be read.
  file.set([1, 2, 0, 1], 4);
  file.writeInt32LE(file.length, 8);
  file.writeInt32LE(PROLOGUE_BYTES, 24);
  file.writeInt32LE(counters.length, 28);
  return Buffer.concat([file], roundUp(file.length, PAGE_BYTES));
}

/** Lists this process until it exits, or throws if that is not safe. On Linux, a JVM uses /tmp whatever TMPDIR says. */
export function writePerfData(described: JavaProcess, temporaryDirectory = '/tmp'): void {
  const { username, uid } = userInfo();
  const directory = join(temporaryDirectory, `hsperfdata_${username}`);
  tryOr(() => fs.mkdirSync(directory, 0o755), undefined);
  const stats = fs.lstatSync(directory);
  if (!stats.isDirectory() || stats.uid !== uid || (stats.mode & WRITABLE_BY_OTHERS) !== 0) {
    throw new Error(`${directory} is not a private directory of ${username}`);
  }
  const path = join(directory, String(process.pid));
  const remove = (): void => tryOr(() => fs.unlinkSync(path), undefined);
  // A killed process may have had the same pid. An exclusive create does not follow a link.
  remove();
  try {
    fs.writeFileSync(path, encodePerfData(described), { flag: 'wx', mode: 0o600 });
  } catch (error) {
    remove();
    throw error;
  }
  const touch = (): void => {
    tryOr(() => fs.lutimesSync(path, new Date(), new Date()), undefined);
    nodeTimers.after(TOUCH_INTERVAL_MS, touch, { unref: true });
  };
  nodeTimers.after(TOUCH_INTERVAL_MS, touch, { unref: true });
  process.once('exit', remove);
}

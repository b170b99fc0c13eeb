/**
 * Simulated directories of log files. As on ext4, a deleted file stays readable while it is open, and its inode is
 * reused as soon as it is closed. There are no creation times, so a reader cannot tell a reused inode by its age.
 */
import { basename, dirname } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { FollowedFile, FollowedFiles, FollowedStat } from '../../../src/runtime/files/followed-files.ts';
import type { SimHost } from './sim-host.ts';
import type { SimProcess } from './sim-process.ts';

export interface Inode {
  readonly number: number;
  bytes: Buffer;
  modifiedMs: number;
  changes: number;
  /** The open handles, each with its process. Null is a program other than the collector. */
  readonly handles: Set<{ readonly process: SimProcess | null }>;
}

function statOf({ number, bytes, modifiedMs, changes }: Inode): FollowedStat {
  return { inode: String(number), birthMs: 0, size: bytes.length, modifiedMs, changedMs: changes };
}

interface Watcher {
  readonly process: SimProcess;
  readonly directory: string;
  readonly changed: (name: string) => void;
}

export class SimLogs {
  readonly names = new Map<string, Inode>();
  /** The target of each symbolic link. As with inotify, a change to a target is no event in the link's directory. */
  readonly links = new Map<string, string>();
  /** Runs before each system call of the collector, so that other programs can act between two calls. */
  beforeCall: () => void = () => undefined;
  hasEvents = true;
  readonly #host: SimHost;
  readonly #inodes: Inode[] = [];
  readonly #watchers = new Set<Watcher>();
  #changes = 0;

  constructor(host: SimHost) {
    this.#host = host;
  }

  create(path: string): Inode {
    const linked = new Set(this.names.values());
    const isOpen = ({ handles }: Inode) => handles.values().some(({ process }) => process?.alive ?? true);
    const free = this.#inodes.findIndex((inode) => !linked.has(inode) && !isOpen(inode));
    const number = free < 0 ? this.#inodes.length : free;
    const inode: Inode = { number, bytes: Buffer.alloc(0), modifiedMs: 0, changes: 0, handles: new Set() };
    this.#inodes[number] = inode;
    this.names.set(path, inode);
    this.write(inode, inode.bytes);
    return inode;
  }

  /** Replaces the content. */
  write(inode: Inode, bytes: Buffer, modifiedMs = this.#host.wallMs()): void {
    Object.assign(inode, { bytes, modifiedMs, changes: ++this.#changes });
    for (const [path, other] of this.names) if (other === inode) this.#notify(path);
  }

  rename(from: string, to: string): void {
    this.names.set(to, this.names.get(from) as Inode);
    this.remove(from);
    this.#notify(to);
  }

  /** Creates a symbolic link, or replaces it atomically. */
  link(path: string, target: string): void {
    this.links.set(path, target);
    this.#notify(path);
  }

  #realPath(path: string): string {
    const target = this.links.get(path);
    return target === undefined ? path : this.#realPath(target);
  }

  remove(path: string): void {
    this.names.delete(path);
    this.links.delete(path);
    this.#notify(path);
  }

  #notify(path: string): void {
    if (!this.hasEvents) return;
    for (const { process, directory, changed } of this.#watchers) {
      if (directory === dirname(path)) process.after(0, 'watch', () => changed(basename(path)));
    }
  }

  #call<T>(run: () => T): T {
    this.beforeCall();
    return run();
  }

  filesOf(process: SimProcess): FollowedFiles {
    return {
      stat: (path) =>
        this.#call(() => {
          const inode = this.names.get(this.#realPath(path));
          return inode && statOf(inode);
        }),
      realPath: (path) => this.#call(() => this.#realPath(path)),
      list: (directory) =>
        this.#call(() =>
          [...this.names.keys(), ...this.links.keys()]
            .filter((path) => dirname(path) === directory)
            .map((path) => basename(path)),
        ),
      subdirectories: () => [],
      open: (path) => this.#call(() => this.#open(path, process)),
      watch: (directory, changed) => {
        const watcher = { process, directory, changed };
        this.#watchers.add(watcher);
        return () => void this.#watchers.delete(watcher);
      },
    };
  }

  #open(path: string, process: SimProcess): FollowedFile {
    const inode = this.names.get(this.#realPath(path));
    if (inode === undefined) throw Object.assign(new Error(`ENOENT: ${path}`), { code: 'ENOENT', syscall: 'open' });
    const handle = { process };
    inode.handles.add(handle);
    const use = <T>(run: () => T) => {
      if (!inode.handles.has(handle)) throw Object.assign(new Error('EBADF'), { code: 'EBADF', syscall: 'read' });
      return this.#call(run);
    };
    return {
      stat: () => use(() => statOf(inode)),
      read: (target, position) => use(() => inode.bytes.subarray(position).copy(target)),
      async *decompress() {
        await new Promise<void>((resolve) => process.after(1, 'gunzip', resolve));
        const bytes = gunzipSync(use(() => inode.bytes));
        for (let at = 0; at < bytes.length; at += 700) yield bytes.subarray(at, at + 700);
      },
      close: () => void inode.handles.delete(handle),
    };
  }
}

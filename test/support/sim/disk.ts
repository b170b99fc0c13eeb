/**
 * The disk of one host, which outlives its processes. Names are durable only after their directory is synced; a power
 * failure keeps a prefix of each directory's changes. A kill loses no written data but may interrupt a write. `crashIn`
 * captures the disk's image at that point, while the process runs on to the end of its turn without effect.
 */

import type { Seeded } from '../../../src/base/seeded.ts';
import { DiskFile } from './disk-file.ts';

type Entry = DiskFile | DiskDirectory;

interface Change {
  /** Whether the change has a counterpart in another directory. A power failure undoes both or neither. */
  readonly crossing: boolean;
  apply(entries: Map<string, Entry>): void;
}

export class DiskDirectory {
  entries = new Map<string, Entry>();
  /** The durable entries, if there have been changes since the last sync. */
  #durable: Map<string, Entry> | null = null;
  #changes: Change[] = [];

  set(name: string, entry: Entry): void {
    this.#change({ crossing: false, apply: (entries) => entries.set(name, entry) });
  }

  delete(name: string, crossing = false): void {
    this.#change({ crossing, apply: (entries) => entries.delete(name) });
  }

  rename(from: string, to: string): void {
    this.#change({
      crossing: false,
      apply: (entries) => {
        const entry = entries.get(from);
        if (entry === undefined) return;
        entries.delete(from);
        entries.set(to, entry);
      },
    });
  }

  get changeCount(): number {
    return this.#changes.length;
  }

  sync(count = this.#changes.length): void {
    if (this.#durable === null) return;
    const done = this.#changes.splice(0, count);
    if (this.#changes.length === 0) this.#durable = null;
    else for (const change of done) change.apply(this.#durable);
  }

  copy(): DiskDirectory {
    const known = new Map<Entry, Entry>();
    return this.#copy((entry) => {
      const copy = known.get(entry) ?? entry.copy();
      known.set(entry, copy);
      return copy;
    });
  }

  #copy(copyOf: (entry: Entry) => Entry): DiskDirectory {
    const copy = new DiskDirectory();
    copy.entries = mapped(this.entries, copyOf);
    if (this.#durable !== null) {
      copy.#durable = mapped(this.#durable, copyOf);
      // The changes refer to entries of the old tree, so collapse them into one step to the current state.
      const now = copy.entries;
      copy.#changes = [
        {
          crossing: false,
          apply: (entries) => {
            entries.clear();
            for (const [name, entry] of now) entries.set(name, entry);
          },
        },
      ];
    }
    return copy;
  }

  afterPowerCut(random: Seeded): DiskDirectory {
    const left = new DiskDirectory();
    let entries = this.entries;
    if (this.#durable !== null) {
      entries = new Map(this.#durable);
      const all = this.#changes.length;
      const kept = random.pick([0, all, random.int(all + 1)]);
      for (const change of this.#changes.slice(0, kept)) if (!change.crossing) change.apply(entries);
    }
    for (const [name, entry] of entries) left.entries.set(name, entry.afterPowerCut(random));
    return left;
  }

  #change(change: Change): void {
    this.#durable ??= new Map(this.entries);
    this.#changes.push(change);
    change.apply(this.entries);
  }
}

function mapped(entries: ReadonlyMap<string, Entry>, copyOf: (entry: Entry) => Entry): Map<string, Entry> {
  return new Map([...entries].map(([name, entry]) => [name, copyOf(entry)]));
}

export type DiskOperation = 'open' | 'read' | 'write' | 'truncate' | 'sync' | 'rename' | 'remove' | 'make' | 'list';

export type CrashKind = 'kill' | 'power';

export class Disk {
  root: DiskDirectory;
  capacity = Number.POSITIVE_INFINITY;
  usedBytes = 0;
  /** The number of calls that have failed. */
  errors = 0;
  /** Returns the error code with which an operation fails, if any. */
  fault: ((operation: DiskOperation, path: string) => string | null) | null = null;
  /** How long a sync takes. */
  syncMs: (path: string) => number = () => 1;
  /** The factor by which syncs are slowed down. */
  slowness = 1;
  /** How long a write to the file, or a read in the thread pool, takes. Null if they take no time. */
  writeMs: ((path: string) => number) | null = null;
  /** The number of writes that were left to a thread. */
  threadedWrites = 0;
  /** The number of calls left before the process dies during one. */
  #callsLeft = Number.POSITIVE_INFINITY;
  #onCrash: (() => void) | null = null;

  constructor(root = new DiskDirectory()) {
    this.root = root;
  }

  /** Creates the directory durably. */
  mount(path: string): void {
    let at = this.root;
    for (const name of path.split('/').filter((part) => part !== '')) {
      if (!at.entries.has(name)) at.set(name, new DiskDirectory());
      at.sync();
      at = at.entries.get(name) as DiskDirectory;
    }
  }

  /** Calls `crash` after this many more changes, during or just before the next one. */
  crashIn(calls: number, crash: () => void): void {
    this.#callsLeft = calls;
    this.#onCrash = crash;
  }

  noCrash(): void {
    this.#callsLeft = Number.POSITIVE_INFINITY;
    this.#onCrash = null;
  }

  /** Every modifying call counts. True if the crash happens in this call, in which case a write is partial. */
  get crashIsNext(): boolean {
    return this.#callsLeft <= 1;
  }

  countCall(): void {
    if (--this.#callsLeft > 0) return;
    const crash = this.#onCrash;
    this.noCrash();
    crash?.();
  }

  /** Returns the disk as the next process would find it after a crash at this moment. */
  image(kind: CrashKind, random: Seeded): Disk {
    const image = new Disk(kind === 'kill' ? this.root.copy() : this.root.afterPowerCut(random));
    image.capacity = this.capacity;
    image.fault = this.fault;
    image.syncMs = this.syncMs;
    image.errors = this.errors;
    image.slowness = this.slowness;
    image.writeMs = this.writeMs;
    image.threadedWrites = this.threadedWrites;
    image.usedBytes = sizeOf(image.root);
    return image;
  }
}

export function sizeOf(entry: Entry): number {
  if (entry instanceof DiskFile) return entry.size;
  let size = 0;
  for (const child of entry.entries.values()) size += sizeOf(child);
  return size;
}

/** What can happen to the log directories of a broker that is down. Only `replaceAll` affects its metadata log. */
import type { Seeded } from '../../../src/base/seeded.ts';
import { DiskDirectory, sizeOf } from '../../support/sim/disk.ts';
import type { SimNode } from '../../support/sim/sim-node.ts';
import { WORLD_OWNER } from '../../support/sim/world.ts';

export const DAMAGES = [
  'replace',
  'replaceOne',
  'restore',
  'overlay',
  'restoreLog',
  'overlayLog',
  'removeSegment',
  'removeStart',
  'removeLog',
  'removeVisible',
] as const;
export type Damage = (typeof DAMAGES)[number] | 'replaceAll';

export class Disks {
  readonly #random: Seeded;
  readonly #copies = new Map<SimNode, DiskDirectory[]>();
  /** The contents of each node's unmounted disks, by mount point. */
  readonly #unmounted = new Map<SimNode, [name: string, contents: DiskDirectory][]>();

  constructor(random: Seeded) {
    this.#random = random;
  }

  /** Takes an atomic snapshot, whether or not the node runs. */
  copy(node: SimNode): void {
    this.#copies.set(node, [...(this.#copies.get(node) ?? []), node.host.disk.root.copy()]);
  }

  isUnmounted(node: SimNode): boolean {
    return this.#unmounted.has(node);
  }

  /** Leaves empty mount points in place of one or all of the log directories. */
  unmount(node: SimNode): void {
    const { disk, world } = node.host;
    const all = node.config.logDirs.map((path) => path.slice(1));
    const names = this.#random.chance(0.7) ? all : [this.#random.pick(all)];
    world.note(WORLD_OWNER, `unmount ${names}`, node.name);
    this.#unmounted.set(
      node,
      names.map((name) => [name, disk.root.entries.get(name) as DiskDirectory]),
    );
    for (const name of names) disk.root.set(name, new DiskDirectory());
    disk.root.sync();
  }

  /** The disks hide whatever was written to their mount points. */
  mount(node: SimNode): void {
    const { disk } = node.host;
    for (const [name, contents] of this.#unmounted.get(node) ?? []) disk.root.set(name, contents);
    this.#unmounted.delete(node);
    disk.root.sync();
    disk.usedBytes = sizeOf(disk.root);
  }

  damage(node: SimNode, damage: Damage): void {
    const random = this.#random;
    const { disk, world } = node.host;
    world.note(WORLD_OWNER, `damage ${damage}`, node.name);
    const names = node.config.logDirs.map((path) => path.slice(1));
    const old = random.pick(this.#copies.get(node) as DiskDirectory[]).copy();
    const name = random.pick(names);
    const directory = disk.root.entries.get(name) as DiskDirectory;
    const logs = [...directory.entries.keys()].filter((entry) => /-\d+$/.test(entry) && random.chance(0.6));
    const apply: Record<Damage, () => void> = {
      replace: () => {
        for (const one of names) disk.root.set(one, new DiskDirectory());
      },
      replaceAll: () => {
        for (const one of [...disk.root.entries.keys()]) disk.root.set(one, new DiskDirectory());
      },
      replaceOne: () => disk.root.set(name, new DiskDirectory()),
      restore: () => {
        for (const one of names) disk.root.set(one, old.entries.get(one) as DiskDirectory);
      },
      overlay: () => {
        // With several directories, a log could end up in two of them, and the broker would not start.
        if (names.length === 1) overlay(old.entries.get(name) as DiskDirectory, directory);
        else apply.restore();
      },
      restoreLog: () => {
        for (const log of logs) {
          const oldLog = (old.entries.get(name) as DiskDirectory).entries.get(log);
          if (oldLog !== undefined) directory.set(log, oldLog);
        }
      },
      overlayLog: () => {
        for (const log of logs) {
          const oldLog = (old.entries.get(name) as DiskDirectory).entries.get(log);
          if (!(oldLog instanceof DiskDirectory)) continue;
          // A power failure may have torn the copy of this file, which takes the replica offline with an error.
          oldLog.delete('partition.metadata');
          overlay(oldLog, directory.entries.get(log) as DiskDirectory);
        }
      },
      removeSegment: () => {
        for (const log of logs) removeSegment(directory.entries.get(log) as DiskDirectory, random);
      },
      removeStart: () => {
        for (const log of logs) removeStart(directory.entries.get(log) as DiskDirectory, random);
      },
      removeLog: () => {
        for (const log of logs) directory.delete(log);
      },
      // `rm -r DIR/*` leaves the clean shutdown file.
      removeVisible: () => {
        for (const entry of [...directory.entries.keys()]) if (!entry.startsWith('.')) directory.delete(entry);
      },
    };
    apply[damage]();
    directory.sync();
    disk.root.sync();
    disk.usedBytes = sizeOf(disk.root);
    node.format();
  }
}

/** Removes a middle segment or the newest one: only its records, or also its indexes and its producer snapshot. */
function removeSegment(log: DiskDirectory, random: Seeded): void {
  const [, ...later] = [...log.entries.keys()].filter((name) => name.endsWith('.log')).sort();
  if (later.length === 0) return;
  const segment = random.pick([random.pick(later), random.pick(later.slice(-3))]);
  const prefix = random.chance(0.5) ? segment : segment.replace('.log', '.');
  for (const name of [...log.entries.keys()]) if (name.startsWith(prefix)) log.delete(name);
  log.sync();
}

/** Removes the oldest segments, as an operator does on a full disk: only their records, or all of their files. */
function removeStart(log: DiskDirectory, random: Seeded): void {
  const [, ...later] = [...log.entries.keys()].filter((name) => name.endsWith('.log')).sort();
  if (later.length === 0) return;
  const firstKept = Number.parseInt(random.pick(later), 10);
  const suffix = random.pick(['', '.log']);
  for (const name of [...log.entries.keys()])
    if (Number.parseInt(name, 10) < firstKept && name.endsWith(suffix)) log.delete(name);
  log.sync();
}

/** Like `cp -a`, which leaves the files that the copy lacks. */
function overlay(from: DiskDirectory, to: DiskDirectory): void {
  for (const [name, entry] of from.entries) {
    const existing = to.entries.get(name);
    if (entry instanceof DiskDirectory && existing instanceof DiskDirectory) overlay(entry, existing);
    else to.set(name, entry);
  }
  to.sync();
}

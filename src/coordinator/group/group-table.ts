/** The groups of one coordinator partition, of all types, by id. */
import { type Timeline, TimelineMap, type View } from '../timeline.ts';
import { ClassicGroup } from './classic/classic-group.ts';
import type { Group } from './group.ts';

export class GroupTable {
  readonly #groups: TimelineMap<Group>;
  readonly #unpack: (groupId: string) => boolean;

  /** See `PackedGroups` for `unpack`. */
  constructor(timeline: Timeline, unpack: (groupId: string) => boolean) {
    this.#groups = new TimelineMap(timeline);
    this.#unpack = unpack;
  }

  /** Leaves out the packed groups, as `committed` and `all` do. */
  get size(): number {
    return this.#groups.size;
  }

  get(groupId: string, view: View = 'latest'): Group | undefined {
    return this.#groups.get(groupId, view) ?? (this.#unpack(groupId) ? this.#groups.get(groupId, view) : undefined);
  }

  /** Returns undefined if the group does not exist or is of another type. */
  classic(groupId: string, view: View = 'latest'): ClassicGroup | undefined {
    const group = this.get(groupId, view);
    return group instanceof ClassicGroup ? group : undefined;
  }

  hasPendingWrite(groupId: string): boolean {
    return this.#groups.hasPendingWrite(groupId);
  }

  /** Moves a group into or out of the table without a record. */
  replaceCommitted(groupId: string, group: Group | null): void {
    this.#groups.setCommitted(groupId, group);
  }

  /** Applies the record at `offset`. Null removes the group. */
  put(groupId: string, group: Group | null, offset: number): void {
    this.#unpack(groupId);
    this.#groups.set(groupId, group, offset);
  }

  committed(): Iterable<Group> {
    return this.#groups.committed();
  }

  /** All groups in memory, committed or not. */
  all(): Set<Group> {
    return this.#groups.held();
  }
}

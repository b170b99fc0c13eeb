/** The groups of one coordinator partition, of all types, by id. */
import { type Timeline, TimelineMap, type View } from '../timeline.ts';
import { ClassicGroup } from './classic/classic-group.ts';
import type { Group } from './group.ts';

export class GroupTable {
  readonly #groups: TimelineMap<Group>;

  constructor(timeline: Timeline) {
    this.#groups = new TimelineMap(timeline);
  }

  get size(): number {
    return this.#groups.size;
  }

  get(groupId: string, view: View = 'latest'): Group | undefined {
    return this.#groups.get(groupId, view);
  }

  /** Returns undefined if the group does not exist or is of another type. */
  classic(groupId: string, view: View = 'latest'): ClassicGroup | undefined {
    const group = this.#groups.get(groupId, view);
    return group instanceof ClassicGroup ? group : undefined;
  }

  /** Applies the record at `offset`. Null removes the group. */
  put(groupId: string, group: Group | null, offset: number): void {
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

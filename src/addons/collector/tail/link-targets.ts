/**
 * The directories that symbolic links lead to. A program rotates its log beside the target of a link, as the kubelet
 * does in /var/log/pods, where no file group looks.
 */
import { basename, dirname, join, resolve } from 'node:path';
import type { FollowedFiles } from '../../../runtime/files/followed-files.ts';
import { originalNames, rotationOf } from './rotated-names.ts';

/**
 * Returns the names from which the names of a target's other generations derive. A link to a dated file, as cronolog
 * keeps it, moves on to a file with a later date.
 */
export function familyOf(target: string): string[] {
  const name = basename(target);
  return [name, ...originalNames(name).filter((original) => rotationOf(name, original).date !== undefined)];
}

/** Returns the directories that may hold a target's rotated files. */
export function placesOf(target: string, rotatedDirectories: readonly string[]): string[] {
  const directory = dirname(target);
  return [...new Set([directory, ...rotatedDirectories.map((other) => resolve(directory, other))])];
}

interface Watch {
  /** The logs that each name of a family concerns. */
  readonly logs: Map<string, Set<string>>;
  readonly close: () => void;
}

/** Reports the events in the directories of link targets. The links are also polled, so an event may be missed. */
export class TargetWatches {
  readonly #files: FollowedFiles;
  readonly #notify: (log: string, path: string) => void;
  readonly #watches = new Map<string, Watch>();
  readonly #targets = new Map<string, string>();

  constructor(files: FollowedFiles, notify: (log: string, path: string) => void) {
    this.#files = files;
    this.#notify = notify;
  }

  /** Returns the target that is watched for a log. */
  targetOf(log: string): string | undefined {
    return this.#targets.get(log);
  }

  /** `target` is undefined if the log's path is not a link. */
  set(log: string, target: string | undefined): void {
    if (this.#targets.get(log) === target) return;
    this.#remove(log);
    if (target === undefined) return;
    this.#targets.set(log, target);
    const { logs } = this.#watches.get(dirname(target)) ?? this.#watch(dirname(target));
    for (const name of familyOf(target)) logs.set(name, (logs.get(name) ?? new Set<string>()).add(log));
  }

  #watch(directory: string): Watch {
    const logs = new Map<string, Set<string>>();
    const close = this.#files.watch(directory, (name) => {
      const path = join(directory, name);
      for (const original of [name, ...originalNames(name)]) {
        for (const log of logs.get(original) ?? []) this.#notify(log, this.#targets.get(log) === path ? log : path);
      }
    });
    const watch = { logs, close };
    this.#watches.set(directory, watch);
    return watch;
  }

  #remove(log: string): void {
    const target = this.#targets.get(log);
    if (target === undefined) return;
    this.#targets.delete(log);
    const { logs, close } = this.#watches.get(dirname(target)) as Watch;
    for (const name of familyOf(target)) if (logs.get(name)?.delete(log) && !logs.get(name)?.size) logs.delete(name);
    if (logs.size > 0) return;
    close();
    this.#watches.delete(dirname(target));
  }

  close(): void {
    for (const log of this.#targets.keys()) this.#remove(log);
  }
}

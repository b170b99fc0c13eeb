/** What a backup and a restore share while they run: the selection, the warnings and the request to stop. */
import { namesOf, namesText } from '../../admin/warnings/warning.ts';
import { KtsError } from '../../base/kts-error.ts';
import {
  ambiguityWarnings,
  EVERYTHING,
  groupSelector,
  type Selection,
  selectionOf,
  topicSelector,
} from '../settings.ts';
import type { BackupRunOptions } from './types.ts';

/** `topic orders`, or `12 topics (a, b, …)`. */
export function named(names: readonly string[], noun: string): string {
  return namesText(namesOf(names), noun);
}

export class Run {
  readonly selection: Selection;
  readonly warnings: string[] = [];
  readonly #options: BackupRunOptions;
  #records = 0;

  constructor(options: BackupRunOptions) {
    this.selection = selectionOf(options);
    this.#options = options;
    for (const line of ambiguityWarnings(this.selection)) this.warn(line);
  }

  get records(): number {
    return this.#records;
  }

  /** Returns the given topic patterns that match none of these names. */
  unmatched(names: readonly string[]): string[] {
    return (this.#options.topics ?? []).filter(
      (pattern) => !names.some(topicSelector({ ...EVERYTHING, topics: [pattern] })),
    );
  }

  unmatchedGroups(ids: readonly string[]): string[] {
    return (this.#options.groups ?? []).filter(
      (pattern) => !ids.some(groupSelector({ ...EVERYTHING, groups: [pattern] })),
    );
  }

  warn(line: string): void {
    this.warnings.push(line);
    this.#options.onWarning?.(line);
  }

  /** Warns once for all names, if there are any. */
  warnOf(names: readonly string[], noun: string, line: (names: string) => string): void {
    if (names.length > 0) this.warn(line(named(names, noun)));
  }

  addRecords(count: number): void {
    this.#records += count;
    this.#options.onProgress?.(this.#records);
  }

  get signal(): AbortSignal | undefined {
    return this.#options.signal;
  }

  throwIfStopped(): void {
    const { signal } = this;
    if (signal?.aborted) throw new KtsError('stopped', { cause: signal.reason });
  }
}

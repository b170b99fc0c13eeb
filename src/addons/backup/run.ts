/** What a backup and a restore share while they run: the selection, the warnings and the request to stop. */

import { KtsError } from '../../base/kts-error.ts';
import { named } from '../inventory/rows.ts';
import {
  EVERYTHING,
  excluding,
  groupSelector,
  isWholeSelection,
  type Selection,
  selectionOf,
  skippedByDefault,
  topicSelector,
} from '../mirror/settings.ts';
import type { BackupRunOptions } from './types.ts';

export class Run {
  selection: Selection;
  readonly warnings: string[] = [];
  readonly #options: BackupRunOptions;
  #records = 0;

  constructor(options: BackupRunOptions) {
    this.selection = selectionOf(options);
    this.#options = options;
    // An invalid pattern fails before anything is read or written.
    topicSelector(this.selection);
    groupSelector(this.selection);
  }

  /** Whether the topics are not selected by name. */
  get isWhole(): boolean {
    return isWholeSelection(this.selection);
  }

  exclude(topics: readonly string[]): void {
    this.selection = excluding(this.selection, topics);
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
    if (this.warnings.includes(line)) return;
    this.warnings.push(line);
    this.#options.onWarning?.(line);
  }

  /** Warns once for all names, if there are any. */
  warnOf(names: readonly string[], noun: string, line: (names: string) => string): void {
    if (names.length > 0) this.warn(line(named(names, noun)));
  }

  /** Warns of the names that the user's patterns select, but that are left out by default. */
  warnOfSkipped(names: readonly string[], noun: 'topic' | 'group'): void {
    const skipped = skippedByDefault(this.selection, `${noun}s`, names);
    this.warnOf(
      skipped,
      noun,
      (text) => `the backup leaves out ${text} by default; see --${noun} and --exclude-${noun}`,
    );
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

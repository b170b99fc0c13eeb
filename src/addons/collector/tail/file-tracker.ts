/**
 * Keeps the tracked files in step with the file system. It runs independently of the sending, so that during an outage
 * it still follows rotations, and opens new files before they can be deleted.
 */

import { basename, dirname } from 'node:path';
import { causeText } from '../../../base/logger.ts';
import { randomHex } from '../../../base/random-hex.ts';
import type { FollowedFiles, FollowedStat } from '../../../runtime/files/followed-files.ts';
import type { Runtime } from '../../../runtime/runtime.ts';
import { IncompleteArchiveError } from './content.ts';
import { Directories } from './directories.ts';
import { TargetWatches } from './link-targets.ts';
import { LogRegistry } from './log-registry.ts';
import type { OpenFiles } from './open-files.ts';
import type { PositionStore } from './position-store.ts';
import { compressionOf, hasPortNumber } from './rotated-names.ts';
import { ChangedMeanwhileError, planRotation, type RotationPlan } from './rotation-plan.ts';
import type { FollowSettings } from './settings.ts';
import { StartPositions } from './start-positions.ts';
import { type Candidate, type NewFile, type Place, Survey } from './survey.ts';
import { type FileState, type Log, TrackedFile } from './tracked-file.ts';

export interface TrackerOptions {
  readonly runtime: Runtime;
  readonly files: FollowedFiles;
  readonly openFiles: OpenFiles;
  readonly settings: FollowSettings;
  readonly store: Pick<PositionStore, 'sinceMs' | 'targetsSinceMs' | 'ignored' | 'formats'>;
  readonly onEvent: (() => void) | undefined;
}

/** How long a file that has disappeared may turn up under another name. */
const MISSING_MS = 5_000;
/** How long the position of a file is kept after its last change if its directory is missing, perhaps unmounted. */
const UNMOUNTED_MS = 30 * 86_400_000;
const START_ATTEMPTS = 10;
const FAILURE_RETRY_MS = 1_000;
/** An archive that has been incomplete for this long is reported as corrupt. */
const ARCHIVE_WRITE_MS = 10_000;

function reasonOf(error: unknown): string {
  return causeText(error).replace(/, \w+ '.*'$/, '');
}

/**
 * Recognizes the log of another process that an earlier release took for a generation: it was found after the
 * generation that is still the active file.
 */
function isStray({ name, log, path, order }: FileState, states: readonly FileState[]): boolean {
  if (name !== log || !hasPortNumber(basename(path))) return false;
  return states.some((other) => other.path === log && other.order < order);
}

/** A plan skips an empty file, which copytruncate may have filled before the plan read the truncated log. */
function identityOf(candidates: readonly Candidate[]): string {
  return String(
    candidates.map(({ path, stat, rotation }) => `${stat.inode} ${path} ${rotation && stat.size > 0}`).sort(),
  );
}

export class FileTracker {
  readonly files = new Set<TrackedFile>();
  /** The logs that may have unread bytes. The reader removes them. */
  readonly unread = new Set<Log>();
  /** The ids of the files that are no longer tracked. The sender removes them. */
  readonly forgotten = new Set<string>();
  /** The paths that could not be read at the last attempt. */
  readonly unreadable = new Set<string>();
  readonly directories: Directories;
  readonly counts = { rotations: 0, lostBytes: 0, changes: 0 };
  readonly #options: TrackerOptions;
  readonly #logs: LogRegistry;
  readonly #targets: TargetWatches;
  /** The directories of link targets that could not be listed. */
  readonly #unlistable = new Set<string>();
  readonly #byInode = new Map<string, TrackedFile>();
  /** The paths of the logs to examine, each with the earliest time to do so. */
  readonly #changed = new Map<string, number>();
  /** The files that are gone, and whether lines may have been appended to them unseen. */
  readonly #missing = new Map<TrackedFile, boolean>();
  /** The unreadable path that may hold a missing file, as of the last plan for its log. */
  readonly #unreadableCopies = new WeakMap<TrackedFile, string | undefined>();
  /** The logs that existed at the start and have not been examined yet, with their start positions. */
  readonly #unstarted = new Map<string, StartPositions>();
  #nextOrder = 0;

  constructor(options: TrackerOptions) {
    const { files, settings, onEvent } = options;
    this.#options = options;
    const suffixes = settings.positionFile === undefined ? [] : ['', '.tmp', '.kts', '.kts.tmp', '.lock'];
    const ownFiles = new Set(suffixes.map((suffix) => settings.positionFile + suffix));
    this.directories = new Directories({
      files,
      groups: settings.groups,
      rotatedDirectories: settings.rotatedDirectories,
      isOwnFile: (path) => ownFiles.has(path),
      isExcluded: settings.isExcluded,
      onEvent,
      onChange: (log, path, stat) => this.#onChange(log, path, stat),
      onError: (path, error) => this.reportUnreadable(path, error),
    });
    this.#logs = new LogRegistry(
      (path) => files.realPath(path),
      (log) => this.#changed.set(log, 0),
    );
    this.#targets = new TargetWatches(files, (log, path) => this.directories.notify(log, path));
  }

  close(): void {
    this.directories.close();
    this.#targets.close();
  }

  get #nowMs(): number {
    return this.#options.runtime.clock.monotonicMs();
  }

  /** Whether a change still waits to be examined, other than after an error. */
  get isBehind(): boolean {
    return this.#changed.values().some((atMs) => atMs === 0);
  }

  /** Restores the saved files, and examines all logs. */
  async start(states: readonly FileState[], start: StartPositions): Promise<void> {
    const { ignored } = this.#options.store;
    this.directories.poll(this.#nowMs);
    for (const log of ignored.keys()) if (!this.#changed.has(log)) ignored.delete(log);
    for (const state of states.toSorted((a, b) => a.order - b.order)) {
      if (!isStray(state, states)) this.#restore(state);
    }
    for (const log of this.#changed.keys()) this.#unstarted.set(log, start);
    for (let attempt = 0; attempt < START_ATTEMPTS && this.isBehind; attempt++) await this.#examine();
  }

  #restore(state: FileState): void {
    const { files, runtime, settings } = this.#options;
    const log = this.#logs.logAt(state.log);
    log.group = this.directories.groupOf(log.path);
    let isUnmounted = false;
    let isGone = false;
    try {
      log.target = files.realPath(log.path);
      isGone = files.stat(state.path) === undefined;
      isUnmounted = isGone && files.list(dirname(log.target)) === undefined;
      if (log.group !== undefined) this.#changed.set(log.path, 0);
    } catch (error) {
      this.#failed(log.path, error);
    }
    const file = this.#track({ ...state, target: state.target ?? log.target }, log);
    // An earlier release may have tracked the log of another process under this log's name.
    const mayBeStray = state.name === state.log && hasPortNumber(basename(state.path));
    file.isExcluded = settings.isExcluded(mayBeStray ? state.path : state.name);
    if (isUnmounted && runtime.clock.nowMs() - state.modifiedMs < UNMOUNTED_MS) {
      // A dangling link is polled until its target returns.
      if (log.group !== undefined && log.target !== log.path) this.directories.observe(log.path, log.path, undefined);
      log.group = undefined;
      this.#changed.delete(log.path);
    } else if (log.group === undefined && isGone) this.#forget(file);
  }

  /** Looks for changes. With `once`, it only examines the logs whose files the reader could not find. */
  async update(): Promise<void> {
    const { settings, openFiles } = this.#options;
    if (!settings.once) this.directories.poll(this.#nowMs);
    await this.#examine();
    if (!settings.once) for (const file of openFiles.sweep()) this.unread.add(file.log);
    if (!this.isBehind) this.forgetMissing(MISSING_MS);
  }

  /** Called by the reader if a file's content is not where it was. */
  misplaced(file: TrackedFile): void {
    file.isMisplaced = true;
    this.#options.openFiles.close(file);
    this.#changed.set(file.log.path, 0);
  }

  reportUnreadable(path: string, error: unknown): void {
    if (this.unreadable.has(path)) return;
    if (error instanceof IncompleteArchiveError) {
      const modifiedMs = this.#options.files.stat(path)?.modifiedMs ?? Number.POSITIVE_INFINITY;
      if (this.#options.runtime.clock.nowMs() - modifiedMs < ARCHIVE_WRITE_MS) return;
    }
    this.unreadable.add(path);
    this.#options.settings.warn(`cannot read ${path}: ${reasonOf(error)}`);
  }

  #onChange(log: string, path: string, stat: FollowedStat | undefined): void {
    const file = stat && this.#byInode.get(stat.inode);
    // The owner of an alias reports the same change.
    if (file?.log.aliases.has(path)) return;
    // Growth needs no examination, because every read verifies the content. But if the reader has already seen a
    // truncation, the size is below the cursor, and nothing is read.
    const hasGrown = stat !== undefined && file?.path === path && stat.size > Math.max(file.size, file.cursor.position);
    if (!hasGrown || compressionOf(path) !== undefined) {
      this.#changed.set(log, 0);
      return;
    }
    file.resize(stat.size, this.#nowMs);
    file.modifiedMs = stat.modifiedMs;
    this.#options.openFiles.hold(file);
    this.unread.add(file.log);
  }

  async #examine(): Promise<void> {
    const due = [...this.#changed].filter(([, atMs]) => atMs <= this.#nowMs).map(([log]) => log);
    for (const [directory, paths] of Map.groupBy(due, (log) => dirname(log))) {
      try {
        await this.#examineDirectory(directory, paths);
      } catch (error) {
        this.reportUnreadable(directory, error);
        for (const path of paths) this.#changed.set(path, this.#nowMs + FAILURE_RETRY_MS);
      }
    }
  }

  #survey(directory: string): Survey {
    const { files, settings } = this.#options;
    const survey = new Survey({
      files,
      directories: this.directories,
      settings,
      lastTargetOf: (log) => this.#targets.targetOf(log),
      onUnlistable: (path, error) => {
        if (!this.#unlistable.has(path))
          settings.warn(`cannot list ${path}: ${reasonOf(error)}; files that are rotated there may be missed`);
        this.#unlistable.add(path);
      },
    });
    survey.listing(directory);
    return survey;
  }

  /** Calls `step` for each log, and returns the results of those for which it does not throw. */
  async #forEach<T>(logs: readonly Log[], step: (log: Log) => T | Promise<T>): Promise<T[]> {
    const results: T[] = [];
    for (const log of logs) {
      try {
        results.push(await step(log));
      } catch (error) {
        this.#failed(log.path, error);
      }
    }
    return results;
  }

  /** A plan is applied only if the log has the same files afterwards, because a rotation takes several steps. */
  async #examineDirectory(directory: string, paths: readonly string[]): Promise<void> {
    const before = this.#survey(directory);
    const due = paths.map((path) => this.#logs.logAt(path));
    const logs = await this.#forEach(due, (log) => {
      this.#changed.delete(log.path);
      log.group = this.directories.groupOf(log.path) ?? log.group;
      this.#logs.resolve(log);
      return log;
    });
    const candidatesOf = (log: Log, survey: Survey) => survey.candidates(log, this.#logs.isAlias(log.path));
    const plans = await this.#forEach(logs, async (log) => {
      const candidates = candidatesOf(log, before);
      return { log, candidates, plan: await this.#plan(log, candidates, () => before.others(log)) };
    });
    const after = this.#survey(directory);
    const taken = new Set<string>();
    for (const { log, candidates, plan } of plans) {
      const isCurrent =
        identityOf(candidates) === identityOf(candidatesOf(log, after)) &&
        this.#options.files.realPath(log.path) === log.target;
      // If the plans of two logs add links to the same file, the second is made again and then recognizes the link.
      const added = plan.added.flatMap(({ stat, target = log.target }) => [stat.inode, target]);
      const isLinked = added.some((key) => taken.has(key));
      for (const key of added) taken.add(key);
      if (isCurrent && !isLinked) {
        this.#apply(log, candidates, plan);
        this.#followLink(log, candidates, after);
      } else this.#changed.set(log.path, 0);
    }
  }

  /** A link stays as it is while its target is rotated, so its own directory shows no change. */
  #followLink(log: Log, candidates: readonly Candidate[], survey: Survey): void {
    const { files, onEvent } = this.#options;
    const isAlias = this.#logs.isAlias(log.path);
    const isLink = survey.isLink(log);
    if (onEvent !== undefined) this.#targets.set(log.path, isLink && !isAlias ? log.target : undefined);
    if (isAlias) this.directories.observe(log.path, log.path, files.stat(log.path));
    else if (isLink && !candidates.some(({ path }) => path === log.path))
      this.directories.observe(log.path, log.path, undefined);
  }

  #failed(log: string, error: unknown): void {
    const hasChanged = error instanceof ChangedMeanwhileError || (error as NodeJS.ErrnoException).code === 'ENOENT';
    if (!hasChanged) this.reportUnreadable(log, error);
    this.#changed.set(log, hasChanged ? 0 : this.#nowMs + FAILURE_RETRY_MS);
  }

  #plan(log: Log, candidates: readonly Candidate[], others: () => Candidate[]): Promise<RotationPlan> {
    const { files, store } = this.#options;
    return planRotation({
      files,
      log,
      candidates,
      others,
      byInode: this.#byInode,
      sinceMs: store.sinceMs[log.group?.key ?? ''] ?? Number.POSITIVE_INFINITY,
      targetsSinceMs: store.targetsSinceMs,
      ignored: store.ignored.get(log.path) ?? [],
      start: this.#unstarted.get(log.path) ?? new StartPositions(store.formats),
      formats: store.formats,
      onUnreadable: (path, error) => this.reportUnreadable(path, error),
    });
  }

  #apply(log: Log, candidates: readonly Candidate[], plan: RotationPlan): void {
    for (const { path, stat } of candidates) this.directories.observe(log.path, path, stat);
    this.#remember(log, plan);
    for (const [file, place] of plan.places) {
      if (!this.files.has(file)) continue;
      file.isMisplaced = false;
      this.#unreadableCopies.set(file, plan.unreadableCopies.get(file));
      if (place !== undefined) this.#move(file, log, place, plan.overwritten.has(file));
      else if (file.log === log) this.#lose(file, plan.overwritten.has(file));
    }
    for (const added of plan.added) this.#add(log, added);
    for (const file of log.files) {
      file.group = this.directories.groupOf(file.name) ?? log.group;
      this.#options.openFiles.hold(file);
    }
    if (log.files.length > 0) this.unread.add(log);
    this.#unstarted.delete(log.path);
    this.counts.changes++;
  }

  #remember(log: Log, { ignored }: RotationPlan): void {
    const { settings, store } = this.#options;
    for (const [path, verdict] of ignored) {
      if (verdict === 'old' || store.ignored.get(log.path)?.includes(path)) continue;
      if (verdict === 'unrelated') settings.info(`${path} is not read, because ${log.path} has not been rotated to it`);
      else
        settings.warn(`${path} is not read, because it does not fit the rotation of ${log.path}; name it to send it`);
    }
    if (ignored.size === 0) store.ignored.delete(log.path);
    else store.ignored.set(log.path, [...ignored.keys()]);
  }

  #move(file: TrackedFile, log: Log, place: Place, isOverwritten: boolean): void {
    const { path, stat, size } = place;
    const { openFiles, settings } = this.#options;
    if (isOverwritten || (stat.inode !== file.inode && compressionOf(path) === undefined)) openFiles.close(file);
    if (path !== file.path) {
      if (!file.hasMoved) {
        this.counts.rotations++;
        settings.info(`${file.name} was rotated to ${path}`);
        file.activeAtMs = this.#nowMs;
      }
      this.directories.observe(log.path, path, stat);
    }
    const target = path === log.path || file.log !== log ? (place.target ?? log.target) : file.target;
    if (file.log !== log || file.target !== target) {
      this.#logs.detach(file);
      file.target = target;
      this.#logs.attach(file, log);
    }
    const isCopy = stat.inode !== file.inode || isOverwritten;
    this.#setInode(file, stat.inode);
    this.#missing.delete(file);
    file.path = path;
    file.birthMs = stat.birthMs || (isCopy ? 0 : file.birthMs);
    file.modifiedMs = stat.modifiedMs;
    file.storedBytes = stat.size;
    // The deleted original stays open beside its archive, because its writer may have appended more.
    const isReplaced = isCopy && !openFiles.isDetached(file);
    if (isReplaced) this.#reportLoss(file, Math.max(size, file.cursor.position), 'after it had been copied');
    file.verifiedSize = isReplaced ? size : Math.max(size, file.verifiedSize);
    file.resize(file.verifiedSize, this.#nowMs);
    file.searchedTo = 0;
  }

  #lose(file: TrackedFile, isOverwritten: boolean): void {
    if (isOverwritten) {
      this.#options.openFiles.close(file);
      this.#setInode(file, '');
    }
    const wasUnwatched = isOverwritten || this.#unstarted.has(file.log.path);
    if (!this.#missing.has(file)) this.#missing.set(file, wasUnwatched && !file.hasMoved);
    if (file.path === '') return;
    if (!file.hasMoved) this.counts.rotations++;
    file.path = '';
    file.activeAtMs = this.#nowMs;
  }

  #add(log: Log, { path, stat, isSelected, size, head, cursor, target = log.target }: NewFile): void {
    const { runtime, settings } = this.#options;
    const { inode, birthMs, modifiedMs } = stat;
    const id = randomHex(runtime.random, 8);
    const name = isSelected ? path : log.path;
    const identity = { id, order: this.#nextOrder, log: log.path, name, target, path, inode, birthMs };
    this.#track({ ...identity, modifiedMs, storedBytes: stat.size, size, head, cursor }, log);
    this.unreadable.delete(path);
    settings.info(`reading ${path} from offset ${cursor.position}`);
  }

  #track(state: FileState, log: Log): TrackedFile {
    const file = new TrackedFile(state, log, this.#nowMs);
    this.#logs.attach(file, log);
    this.#nextOrder = Math.max(this.#nextOrder, state.order + 1);
    this.files.add(file);
    this.#setInode(file, state.inode);
    return file;
  }

  #setInode(file: TrackedFile, inode: string): void {
    if (this.#byInode.get(file.inode) === file) this.#byInode.delete(file.inode);
    file.inode = inode;
    if (inode !== '') this.#byInode.set(inode, file);
  }

  /** Stops tracking the files that have been gone for this long, and reports what was lost with them. */
  forgetMissing(ms: number): void {
    for (const [file, mayHaveGrown] of this.#missing) {
      const isInUse = file.content !== undefined || file.isBeingRead || file.cursor !== file.committed;
      if (isInUse || this.#nowMs - file.activeAtMs < ms) continue;
      // The user has been warned of the copy and may repair it. Without the position, it would pass for an unrelated file.
      const copy = this.#unreadableCopies.get(file);
      if (copy !== undefined && this.unreadable.has(copy)) continue;
      const { position } = file.committed;
      if (!this.#reportLoss(file, position, 'without a copy') && mayHaveGrown) {
        const consequence = `anything that was written after offset ${position} is lost`;
        this.#warnOfLoss(`${file.name} was truncated or deleted, and no copy was found: ${consequence}`);
      }
      this.#forget(file);
    }
  }

  #reportLoss(file: TrackedFile, from: number, circumstance: string): boolean {
    const bytes = file.verifiedSize - from;
    if (bytes <= 0 || file.isExcluded) return false;
    this.counts.lostBytes += bytes;
    const lost = `${bytes} bytes from offset ${from} are lost`;
    this.#warnOfLoss(`${file.name} was truncated or deleted ${circumstance}: ${lost}`);
    return true;
  }

  #warnOfLoss(message: string): void {
    this.#options.settings.warn(message);
    this.#options.settings.onLoss?.(message);
  }

  #forget(file: TrackedFile): void {
    this.#logs.detach(file);
    this.#setInode(file, '');
    this.files.delete(file);
    this.#missing.delete(file);
    this.forgotten.add(file.id);
    this.counts.changes++;
  }
}

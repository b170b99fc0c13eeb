/** The library's mirroring. Few programs need it, so its code is loaded on first use. */

import type { AdminClient } from '../../admin/admin-client.ts';
import type { RegistryClientOptions } from '../../schemas/registry-transport.ts';
import type { InventoryRow, OptionalKind } from '../inventory/rows.ts';
import type { MirrorStatus as Status } from './inspect/status.ts';
import type { SourceOffset, Translation } from './inspect/translate.ts';
import type { Comparison } from './inspect/verify.ts';
import type { Problem } from './problems.ts';

/** Selects one of the target's mirrors. */
export interface MirrorNameOptions {
  /** The name of the mirror, if the target has several. Default: `default`. */
  readonly name?: string | undefined;
}

/** The options of `startMirror`. Topics and groups are names, patterns such as `orders-*`, or Java regexes for the whole name. */
export interface StartMirrorOptions {
  /** The name of the mirror, if the target has several. Default: `default`. */
  readonly name?: string | undefined;
  /** The topics to mirror. Default: all. */
  readonly topics?: readonly string[] | undefined;
  /** The topics to leave out. */
  readonly excludeTopics?: readonly string[] | undefined;
  /** The topics with an application's state, besides `*-changelog`. Their transactions are copied after their output. */
  readonly stateTopics?: readonly string[] | undefined;
  /** The groups whose offsets are mirrored. Default: all. An empty list selects none. */
  readonly groups?: readonly string[] | undefined;
  /** The groups to leave out. */
  readonly excludeGroups?: readonly string[] | undefined;
  /** Also mirrors the ACLs of topics, groups and transactional ids. */
  readonly acls?: boolean | undefined;
  /** Also sets quotas, broker defaults and, with `acls`, the cluster's ACLs at the cutover. */
  readonly clusterSettings?: boolean | undefined;
  /** The kinds of state to leave out, which then do not count as missing. */
  readonly without?: readonly OptionalKind[] | undefined;
  /** Also mirrors the schemas, with their ids. Each registry is a URL, or the options of a `SchemaRegistry`. */
  readonly schemaRegistries?: Readonly<Record<'source' | 'target', string | RegistryClientOptions>> | undefined;
  /** For new topics. Default: the source's, but at most the number of brokers. */
  readonly replicationFactor?: number | undefined;
  /** The time between two commits while records keep arriving, from 0 to 5000. Default: 1000. */
  readonly commitIntervalMs?: number | undefined;
  /** Also copies into topics that have records of other producers. */
  readonly append?: boolean | undefined;
  /** Continues a mirror that was cut over. */
  readonly resume?: boolean | undefined;
  /** Stops the mirror, as `stop` does. */
  readonly signal?: AbortSignal | undefined;
  /** Receives a line for each change and each new problem. By default, problems are process warnings. */
  readonly log?: ((line: string) => void) | undefined;
}

/** A mirror that runs in this process. Get one from `startMirror`. */
export interface RunningMirror extends AsyncDisposable {
  /** Resolves when the mirror has ended. Rejects if another instance takes over, or if one of the clients is closed. */
  readonly done: Promise<'stopped' | 'cut-over'>;
  /** Commits the records in flight, ends the mirror, and returns `done`. A later start continues from there. */
  stop(): Promise<'stopped' | 'cut-over'>;
}

/** The options of `cutOverMirror`. */
export interface CutOverMirrorOptions {
  /** The name of the mirror, if the target has several. Default: `default`. */
  readonly name?: string | undefined;
  /** How long the source must have had no new record or commit. Default: 5000. */
  readonly quietMs?: number | undefined;
  /** When to give up, and leave the mirror running. Default: 300000. */
  readonly timeoutMs?: number | undefined;
  /** Further kinds of state to leave out. */
  readonly without?: readonly OptionalKind[] | undefined;
  /** Withdraws the request. The call still resolves if the mirror has already decided to cut over. */
  readonly signal?: AbortSignal | undefined;
  /** Receives the reason for the wait whenever it changes. */
  readonly onWaiting?: ((reason: string) => void) | undefined;
}

/** The result of `cutOverMirror`. */
export interface MirrorCutover {
  /** `incomplete` means that records were lost, which `problems` names, or that `inventory` has a missing row. */
  readonly outcome: 'complete' | 'incomplete';
  readonly cutOverAtMs: number;
  /** The result is that of an earlier cutover, so the source may have had records since. */
  readonly wasAlreadyCutOver: boolean;
  /** The number of groups whose offsets are in step. */
  readonly groups: number;
  readonly problems: readonly Problem[];
  /** What was copied, excluded or missing. */
  readonly inventory: readonly InventoryRow[];
}

/** The result of `describeMirror`: the `phase`, the `problems`, and the `partitions` with their lags. */
export type MirrorStatus = Status;

/** The result of `verifyMirror`: the counts of each of the `partitions`, and why the comparison is `incomplete`. */
export interface MirrorVerification extends Comparison {
  /** `incomplete` means that no difference was found, but records are not copied yet, lost or unreadable. */
  readonly outcome: 'equal' | 'different' | 'incomplete';
}

/** A result of `translateMirrorOffsets`: the given offset with its `targetTopic` and `targetOffset`, and whether it `isCopied`. */
export type TranslatedOffset = Translation;

const library = () => import('./library.ts');

/**
 * Starts to keep the target in step with the source, as `kts mirror run` does, and resolves once the mirror has taken
 * over from any earlier instance. Both clients must stay open until the mirror has ended.
 *
 * ```ts
 * await using mirror = await startMirror(source.admin, target.admin, { topics: ['orders'] });
 * await mirror.done;
 * ```
 */
export async function startMirror(
  source: AdminClient,
  target: AdminClient,
  options: StartMirrorOptions = {},
): Promise<RunningMirror> {
  return (await library()).start(source.cluster, target.cluster, options);
}

/**
 * Returns the phase, the problems and the lags of a mirror that runs in any process. A lag that cannot be measured is
 * null, and `unknown` says why.
 */
export async function describeMirror(
  source: AdminClient,
  target: AdminClient,
  options: MirrorNameOptions = {},
): Promise<MirrorStatus> {
  return (await library()).describe(source.cluster, target.cluster, options);
}

/** Compares the keys, values, headers and timestamps of both clusters, up to the mirror's position. */
export async function verifyMirror(
  source: AdminClient,
  target: AdminClient,
  options: MirrorNameOptions = {},
): Promise<MirrorVerification> {
  return (await library()).verify(source.cluster, target.cluster, options);
}

/**
 * Waits until the source is quiet and everything has arrived, and then ends a mirror that runs in any process. After a
 * timeout or an abort it rejects with a `KtsError` that has the reason for the wait, and the mirror keeps running.
 * The same happens at once if the target lacks a kind of state that the applications need.
 */
export async function cutOverMirror(target: AdminClient, options: CutOverMirrorOptions = {}): Promise<MirrorCutover> {
  return (await library()).finish(target.cluster, options);
}

/**
 * Translates the next offsets to read in the source into those of the target, for programs that store offsets
 * themselves. If the mirror has not reached an offset, `isCopied` is false and the result is the end of the copy.
 * It waits up to 30 seconds for a running mirror to copy the program's output, and `hasOutput` has the outcome.
 */
export async function translateMirrorOffsets(
  target: AdminClient,
  offsets: readonly SourceOffset[],
  options: MirrorNameOptions = {},
): Promise<TranslatedOffset[]> {
  return (await library()).translate(target.cluster, offsets, options);
}

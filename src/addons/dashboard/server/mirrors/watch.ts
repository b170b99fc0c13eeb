/**
 * Follows the mirrors whose target is a cluster of the dashboard. Nothing is read until a page asks for it, and a mirror
 * that is slow or unreadable delays no other.
 */

import { MIRROR_TOPIC_PREFIX } from '../../../../admin/topics/mirror-topic.ts';
import { KtsError } from '../../../../base/kts-error.ts';
import { getOrCreate } from '../../../../base/maps.ts';
import type { ClusterClient } from '../../../../client/cluster/cluster-client.ts';
import type { TimerHandle } from '../../../../runtime/runtime.ts';
import { type MirrorStatus, statusOf } from '../../../mirror/inspect/status.ts';
import { reasonOf } from '../../../mirror/problems.ts';
import type { MirrorState } from '../../../mirror/state/state.ts';
import { listMirrors, StateReader } from '../../../mirror/state/state-topic.ts';
import { SharedResult } from './shared-result.ts';

/** An older phase could show a mirror as running long after it has become silent. */
const MAX_STATE_AGE_MS = 15_000;
/** Lags are shown with their age, and thousands of lagging partitions take long to measure. */
const MAX_LAG_AGE_MS = 60_000;
/** The offset mappings can be large, so they are dropped when no page has shown the partitions for this long. */
const IDLE_MS = 600_000;

export type Reading =
  | { readonly outcome: 'read'; readonly status: MirrorStatus; readonly atMs: number }
  | { readonly outcome: 'unreadable'; readonly reason: string }
  | { readonly outcome: 'loading' };

const LOADING: Reading = { outcome: 'loading' };

export class MirrorWatch {
  readonly name: string;
  readonly stateTopic: string;
  readonly #target: ClusterClient;
  readonly #summary: SharedResult<Reading>;
  readonly #positions: SharedResult<Reading>;
  readonly #lags = new Map<ClusterClient, SharedResult<Reading>>();
  #reader: StateReader | undefined;
  #failure: Reading | undefined;
  #idleTimer: TimerHandle | undefined;

  constructor(target: ClusterClient, name: string) {
    this.name = name;
    this.stateTopic = `${MIRROR_TOPIC_PREFIX}${name}`;
    this.#target = target;
    this.#summary = this.#share((reader) => reader.read('control'));
    this.#positions = this.#share((reader) => reader.readAll());
  }

  /** Reads only what the mirror reports about itself, so the status may lack the partitions. */
  async summary(): Promise<Reading> {
    // A failure stays until the next result, because a read that times out takes longer than the age limit.
    const reading = (await this.#summary.recent(MAX_STATE_AGE_MS)) ?? this.#failure ?? LOADING;
    this.#failure = reading.outcome === 'unreadable' ? reading : undefined;
    return reading;
  }

  /** Reads the partitions too, but not their lags. */
  async positions(): Promise<Reading> {
    this.#idleTimer?.cancel();
    const drop = () => {
      this.#reader = undefined;
    };
    this.#idleTimer = this.#target.runtime.timers.after(IDLE_MS, drop, { unref: true });
    return (await this.#positions.recent(MAX_STATE_AGE_MS)) ?? LOADING;
  }

  async lags(source: ClusterClient): Promise<Reading> {
    const lags = getOrCreate(this.#lags, source, () => this.#share((reader) => reader.readAll(), source));
    return (await lags.recent(MAX_LAG_AGE_MS)) ?? LOADING;
  }

  #share(read: (reader: StateReader) => Promise<MirrorState>, source?: ClusterClient): SharedResult<Reading> {
    const { runtime } = this.#target;
    return new SharedResult<Reading>(runtime, async () => {
      try {
        this.#reader ??= new StateReader(this.#target, this.name);
        const state = await read(this.#reader);
        const atMs = runtime.clock.nowMs();
        return { outcome: 'read', status: await statusOf(this.name, state, atMs, source), atMs };
      } catch (error) {
        const hint = error instanceof KtsError && error.hint !== undefined ? `; ${error.hint}` : '';
        return { outcome: 'unreadable', reason: `${reasonOf(error)}${hint}` };
      }
    });
  }
}

function watchMirrors(target: ClusterClient): SharedResult<MirrorWatch[]> {
  // The key has the topic's id, because the offsets of a reader mean nothing in a recreated state topic.
  let watches = new Map<string, MirrorWatch>();
  return new SharedResult(target.runtime, async () => {
    const entries = (await listMirrors(target)).map((name) => {
      const key = `${name} ${target.metadata.topic(`${MIRROR_TOPIC_PREFIX}${name}`)?.id}`;
      return [key, watches.get(key) ?? new MirrorWatch(target, name)] as const;
    });
    watches = new Map(entries);
    return [...watches.values()];
  });
}

const LISTS = new WeakMap<ClusterClient, SharedResult<MirrorWatch[]>>();

/** Returns the mirrors that write to a cluster, ordered by name. */
export function mirrorsOf(target: ClusterClient): Promise<MirrorWatch[]> {
  const list = getOrCreate(LISTS, target, () => watchMirrors(target));
  return list.current();
}

/**
 * Shares the results of lookups between diagnoses, so that the load on the brokers does not grow with the number of
 * viewers, and a broker that does not respond delays a diagnosis only once.
 */

import { causeOfCode } from '../../admin/completeness/gap.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import { getOrCreate } from '../../base/maps.ts';
import { waitAtMost } from '../../client/wait-at-most.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import type { SkippedCheck } from './finding.ts';

/** The results are in the order of the suspects. An error applies to one suspect. */
export type Lookup<Suspect, Result> = (
  suspects: readonly Suspect[],
) => Promise<readonly (Result | Error | undefined)[]>;

export function each<Suspect, Result>(
  lookUp: (suspect: Suspect) => Promise<NoInfer<Result> | Error | undefined>,
): Lookup<Suspect, Result> {
  return (suspects: readonly Suspect[]) =>
    mapConcurrently(suspects, (suspect) => lookUp(suspect).catch((error: Error) => error));
}

const MAX_FRESH_MS = 300_000;
/** An idle dashboard samples twice a minute, and a slow lookup serves only the diagnosis after the one that began it. */
const KEEP_MS = 60_000;

type Seldom = { readonly freshMsPerSuspect?: number };

/** Marks a costly lookup. The more suspects it has, the longer its results are used, which bounds the load that it causes. */
export function seldom<Suspect, Result>(
  freshMsPerSuspect: number,
  lookup: NoInfer<Lookup<Suspect, Result>>,
): Lookup<Suspect, Result> {
  return Object.assign(lookup, { freshMsPerSuspect });
}

export type Outcome<Result> = { readonly result: Result } | { readonly reason: SkippedCheck['reason'] };

interface Entry {
  /** The previous outcome stays until the next one arrives. */
  outcome: Outcome<unknown>;
  /** Infinite while a request is in flight. */
  expiresAtMs: number;
  /** Resolves when the request has ended or is overdue. */
  readonly settled: Promise<void>;
}

const NO_OUTCOME: Outcome<unknown> = { reason: 'failed' };

function outcomeOf(result: unknown): Outcome<unknown> {
  if (result === undefined) return { reason: 'unsupported' };
  if (!(result instanceof Error)) return { result };
  if (!(result instanceof KafkaError)) return { reason: 'failed' };
  if (result.errorName === 'UNSUPPORTED_VERSION') return { reason: 'unsupported' };
  return { reason: causeOfCode(result.code).reason === 'denied' ? 'denied' : 'failed' };
}

export class LookupCache {
  readonly #runtime: Pick<Runtime, 'clock' | 'timers'>;
  readonly #freshMs: number;
  readonly #waitMs: number;
  /** By the lookup's name and the suspect's key. */
  readonly #entries = new Map<string, Map<unknown, Entry>>();

  constructor(runtime: Pick<Runtime, 'clock' | 'timers'>, freshMs: number, waitMs: number) {
    this.#runtime = runtime;
    this.#freshMs = freshMs;
    this.#waitMs = waitMs;
  }

  /** Forgets the suspects that no diagnosis has asked for lately. */
  prune(): void {
    const beforeMs = this.#runtime.clock.monotonicMs() - KEEP_MS;
    for (const entries of this.#entries.values()) {
      entries.forEach(({ expiresAtMs }, key) => {
        if (expiresAtMs < beforeMs) entries.delete(key);
      });
    }
  }

  /** `keys` identify the suspects among those of the lookups with this name. */
  async get<Suspect, Result>(
    name: string,
    lookup: Lookup<Suspect, Result> & Seldom,
    suspects: readonly Suspect[],
    keys: readonly unknown[],
  ): Promise<Outcome<Result>[]> {
    const { clock, timers } = this.#runtime;
    const nowMs = clock.monotonicMs();
    const known = getOrCreate(this.#entries, name, () => new Map());
    const expired = [...keys.keys()].filter((at) => (known.get(keys[at])?.expiresAtMs ?? nowMs) <= nowMs);
    if (expired.length > 0) {
      const done = lookup(expired.map((at) => suspects[at] as Suspect))
        .catch((error: Error) => expired.map(() => error))
        .then((results) => {
          const endMs = clock.monotonicMs();
          const resultMs = Math.min(MAX_FRESH_MS, keys.length * (lookup.freshMsPerSuspect ?? 0));
          for (const [at, entry] of added.entries()) {
            entry.outcome = outcomeOf(results[at]);
            entry.expiresAtMs = endMs + Math.max(this.#freshMs, 'result' in entry.outcome ? resultMs : 0);
          }
        });
      const settled = waitAtMost(timers, this.#waitMs, done);
      const added = expired.map((at): Entry => {
        const key = keys[at];
        const outcome = known.get(key)?.outcome ?? NO_OUTCOME;
        const entry = { outcome, expiresAtMs: Number.POSITIVE_INFINITY, settled };
        known.set(key, entry);
        return entry;
      });
    }
    const entries = keys.map((key) => known.get(key) as Entry);
    await Promise.all(new Set(entries.map(({ settled }) => settled)));
    return entries.map(({ outcome }) => outcome as Outcome<Result>);
  }
}

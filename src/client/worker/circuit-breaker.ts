/**
 * Decides whether a failure is the record's own or part of an outage, and stops the handlers during an outage.
 *
 * A failure alone proves nothing. The evidence is a witness: a `check` that passes or, without one, a handler that succeeds.
 * A record that fails in the same way after a witness is a suspect. A suspect's failure counts at the next witness, or once
 * the worker is idle and no failure lacks a witness. If the circuit opens first, it does not count.
 * Without a check, a record that has met an open circuit needs two witnesses with a failure between them, because a system that
 * is recovering often fails again. A kind of error from which another record has just recovered is no evidence either.
 *
 * One rule ends the wait for evidence, whether the circuit is open or closed: a record is overdue once it has failed for
 * `maxOutageMs`, and its failures then count. That time starts again when an outage ends or an overdue record leaves, so an
 * outage costs at most one record for each `maxOutageMs`.
 */

import { assert } from '../../base/assert.ts';
import { backoffMs, jittered } from '../../base/backoff.ts';
import { KtsError } from '../../base/kts-error.ts';
import { BoundedMap } from '../../base/maps.ts';
import type { TimerHandle } from '../../runtime/runtime.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import type { Attempt } from './attempt.ts';
import { handlerErrorOf, kindOf, reasonOf } from './errors.ts';
import type { Job } from './job.ts';
import type { CircuitBreakerOptions, CircuitChange, WorkerSettings } from './settings.ts';
import { hasFailedWith } from './spring-headers.ts';

const FAILURES = 5;
const MAX_TOLERANCE = 16;
const CHECK_TIMEOUT_MS = 10_000;
/** How long a recovery from a kind of error, or a change of the kind, excuses a record's failures. */
const EXCUSE_MS = 30_000;
const MAX_TRANSIENT_KINDS = 100;

/** When a call started and ended, in the breaker's own count of events. */
type Span = Pick<Attempt, 'startTick' | 'endTick'>;
type Verdict = (isCounted: boolean) => void;

export interface BreakerHost {
  readonly cluster: ClusterClient;
  readonly settings: WorkerSettings;
  readonly isIdle: () => boolean;
  /** Starts one record if it can. Returns false if the worker has no unfinished record. */
  readonly probe: (number: number) => boolean;
  readonly onClosed: () => void;
}

/** What is known about a record's failures of one kind. */
interface Evidence {
  readonly kind: string;
  /** When the record first failed, in any way. */
  readonly sinceMs: number;
  /** How many of the failures a witness has followed. */
  witnesses: number;
  needed: number;
}

type Circuit =
  | { readonly state: 'closed'; failuresInARow: number }
  | { readonly state: 'open'; readonly tick: number; error: Error; probe?: Attempt };

export class CircuitBreaker {
  readonly #host: BreakerHost;
  readonly #options: CircuitBreakerOptions;
  /** The first failure of each job that no witness has followed. */
  readonly #unexplained = new Map<Job, Span>();
  /** The failures of suspects that wait for their verdict. */
  readonly #pending = new Map<Span, Verdict>();
  readonly #evidence = new WeakMap<Job, Evidence>();
  /** When a record last recovered from each kind of error, oldest first. */
  readonly #recoveredAtMs = new BoundedMap<string, number>(MAX_TRANSIENT_KINDS);
  #circuit: Circuit = { state: 'closed', failuresInARow: 0 };
  #closedAtMs = Number.NEGATIVE_INFINITY;
  /** The only overdue record whose failures count, and when the previous one left. */
  #overdue: Job | undefined;
  #overdueLeftAtMs = Number.NEGATIVE_INFINITY;
  #tick = 0;
  /** Doubles each time that only an untried probe succeeds, so that a run of bad records needs few valid ones as witnesses. */
  #tolerance = 1;
  /** Waits for the check while one runs, for the next probe while open, and otherwise for the worker to be idle. */
  #timer: TimerHandle | undefined;
  #checking: AbortController | undefined;
  #isStopped = false;

  constructor(host: BreakerHost) {
    const { circuitBreaker } = host.settings;
    this.#host = host;
    this.#options = typeof circuitBreaker === 'object' ? circuitBreaker : {};
  }

  get isOpen(): boolean {
    return this.#circuit.state === 'open';
  }

  get #outage(): (Circuit & { readonly state: 'open' }) | undefined {
    return this.#circuit.state === 'open' ? this.#circuit : undefined;
  }

  get problem(): string | undefined {
    return this.#outage && `the circuit is open: ${reasonOf(this.#outage.error)}`;
  }

  started(attempt: Attempt): void {
    attempt.startTick = ++this.#tick;
    if (attempt.job.isAlone) attempt.witnesses = this.#evidence.get(attempt.job)?.witnesses ?? 0;
    if (this.#outage !== undefined) this.#outage.probe = attempt;
  }

  ended(attempt: Attempt): void {
    attempt.endTick = ++this.#tick;
  }

  /** A check is the better witness, because a handler may succeed without using what is down. */
  succeeded(attempt: Attempt): void {
    if (this.#options.check !== undefined) return;
    this.#tolerance =
      attempt === this.#outage?.probe && attempt.job.attempts === 1 ? Math.min(2 * this.#tolerance, MAX_TOLERANCE) : 1;
    if (attempt.job.isAlone) this.#recovered(attempt.job);
    if (attempt.job === this.#overdue) this.#overdue = undefined;
    this.#witness(attempt);
  }

  /** Notes a failure that a later witness can explain. A new kind of error may be an outage that has begun since the last one. */
  failed(attempt: Attempt, error: Error): void {
    const span = { startTick: attempt.startTick, endTick: attempt.endTick };
    const kind = this.#options.check === undefined ? kindOf(error) : '';
    for (const job of attempt.jobs) {
      let evidence = this.#evidence.get(job);
      if (evidence === undefined || (evidence.kind !== kind && (evidence.witnesses === 0 || this.#mayBeExcused(job)))) {
        evidence = { kind, sinceMs: evidence?.sinceMs ?? this.#nowMs(), witnesses: 0, needed: 1 };
        this.#evidence.set(job, evidence);
        this.#unexplained.delete(job);
        attempt.witnesses = 0;
      }
      if (this.isOpen) this.#doubt(job);
      if (evidence.witnesses < evidence.needed && !this.#unexplained.has(job)) this.#unexplained.set(job, span);
    }
    if (this.#options.check !== undefined && !this.isOpen) void this.#check(0);
  }

  /** Calls `verdict`, now or later, for the failure of a single record. */
  judge(attempt: Attempt, error: Error, verdict: Verdict): void {
    const { job } = attempt;
    // This failure has counted in the previous topic. A retry topic may hold only bad records, and so offer no witness.
    const hasCounted = job.retry !== undefined && hasFailedWith(job.record, error);
    if (this.#options.check === undefined && hasCounted && !this.#isExcused(job, error)) {
      this.#unexplained.delete(job);
      verdict(true);
      return;
    }
    const outage = this.#outage;
    this.failed(attempt, error);
    if (attempt === outage?.probe) outage.error = error;
    if (this.#isOverdue(job)) {
      verdict(true);
      return;
    }
    if (outage !== undefined) {
      verdict(false);
      return;
    }
    const isSuspect = attempt.witnesses > 0;
    const hasEvidence = attempt.witnesses >= this.#evidenceOf(job).needed;
    if (isSuspect)
      this.#pending.set(attempt, (isCounted) => verdict(isCounted && hasEvidence && !this.#isExcused(job, error)));
    else verdict(false);
    if (this.#options.check !== undefined) return;
    if (isSuspect) this.#judgeWhenIdle(error);
    else this.#countFailure(error);
  }

  /** Called when a record leaves for another topic. */
  forget(job: Job): void {
    this.#unexplained.delete(job);
    if (this.#overdue !== job) return;
    this.#overdue = undefined;
    this.#overdueLeftAtMs = this.#nowMs();
  }

  forgetDiscarded(): void {
    if (this.#overdue?.isDiscarded) this.#overdue = undefined;
    for (const job of this.#unexplained.keys()) if (job.isDiscarded) this.#unexplained.delete(job);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#checking?.abort(new KtsError('the worker is closing'));
  }

  #evidenceOf(failed: Job): Evidence {
    const evidence = this.#evidence.get(failed);
    assert(evidence !== undefined, 'a failed record has evidence');
    return evidence;
  }

  #recovered(job: Job): void {
    const kind = this.#evidence.get(job)?.kind;
    if (kind === undefined) return;
    this.#recoveredAtMs.set(kind, this.#nowMs());
  }

  #isExcused(job: Job, error: Error): boolean {
    const atMs = this.#recoveredAtMs.get(kindOf(error));
    return atMs !== undefined && this.#nowMs() - atMs < EXCUSE_MS && this.#mayBeExcused(job);
  }

  #mayBeExcused(job: Job): boolean {
    return this.#failingMs(job) < Math.min(EXCUSE_MS, this.#options.maxOutageMs ?? EXCUSE_MS);
  }

  /** How long a record has been failing since the last outage ended. */
  #failingMs(job: Job): number {
    const sinceMs = this.#evidence.get(job)?.sinceMs;
    return sinceMs === undefined ? 0 : this.#nowMs() - Math.max(sinceMs, this.#closedAtMs);
  }

  #doubt(job: Job): void {
    if (this.#options.check === undefined) this.#evidenceOf(job).needed = 2;
  }

  /** A record is probed again only if no untried one can run, so it is overdue only if it blocks all others. */
  #isOverdue(job: Job): boolean {
    const { check, maxOutageMs = Number.POSITIVE_INFINITY } = this.#options;
    const waitedMs = Math.min(this.#failingMs(job), this.#nowMs() - this.#overdueLeftAtMs);
    if (check !== undefined || !job.isAlone || waitedMs < maxOutageMs) return false;
    this.#overdue ??= job;
    return this.#overdue === job;
  }

  #witness({ startTick, endTick }: Span): void {
    if (startTick < (this.#outage?.tick ?? 0)) return;
    if (this.#circuit.state === 'closed') this.#circuit.failuresInARow = 0;
    for (const [job, failure] of this.#unexplained) {
      if (failure.startTick >= startTick || failure.endTick >= endTick) continue;
      this.#evidenceOf(job).witnesses++;
      this.#unexplained.delete(job);
    }
    this.#decide(true, startTick);
    if (this.isOpen) this.#close();
  }

  #decide(isCounted: boolean, beforeTick = Number.POSITIVE_INFINITY): void {
    for (const [failure, verdict] of this.#pending) {
      if (failure.endTick > beforeTick) continue;
      this.#pending.delete(failure);
      verdict(isCounted);
    }
  }

  #judgeWhenIdle(error: Error): void {
    this.#after(this.#host.settings.backoffMs, () => {
      if (this.#pending.size === 0) return;
      if (!this.#host.isIdle()) return this.#judgeWhenIdle(error);
      const isInDoubt = this.#unexplained.size > 0;
      this.#decide(!isInDoubt);
      if (isInDoubt) this.#countFailure(error);
    });
  }

  #countFailure(error: Error): void {
    assert(this.#circuit.state === 'closed', 'failures are counted only while the circuit is closed');
    if (++this.#circuit.failuresInARow >= this.#tolerance * (this.#options.failures ?? FAILURES)) this.#open(error);
  }

  #open(error: Error): void {
    assert(!this.isOpen, 'only a closed circuit opens');
    this.#circuit = { state: 'open', tick: ++this.#tick, error };
    for (const job of this.#unexplained.keys()) this.#doubt(job);
    this.#decide(false);
    this.#probeLater(0);
    const until = this.#options.check ? 'the check passes' : 'a record succeeds (or set circuitBreaker.check)';
    this.#report({ state: 'open', error }, `${this.problem}; probing until ${until}`);
  }

  #close(): void {
    assert(this.isOpen, 'only an open circuit closes');
    this.#circuit = { state: 'closed', failuresInARow: 0 };
    this.#closedAtMs = this.#nowMs();
    this.#overdue = undefined;
    this.#timer?.cancel();
    this.#report({ state: 'closed', error: undefined }, 'the circuit is closed again');
    this.#host.onClosed();
  }

  #probeLater(probes: number): void {
    const { settings, cluster, probe } = this.#host;
    const delayMs = backoffMs({ firstMs: Math.max(1, settings.backoffMs), maxMs: settings.maxBackoffMs }, probes);
    this.#after(jittered(delayMs, cluster.runtime.random), () => {
      if (this.#options.check !== undefined) void this.#check(probes + 1);
      else if (this.#mustProbeWait()) this.#probeLater(probes);
      else if (probe(probes)) this.#probeLater(probes + 1);
      else this.#close();
    });
  }

  /** The previous probe must have ended, and the failed records must be ready to run when the circuit closes. */
  #mustProbeWait(): boolean {
    return (
      (this.#outage?.probe?.index ?? -1) >= 0 || [...this.#unexplained.keys()].some(({ timer }) => timer !== undefined)
    );
  }

  async #check(probes: number): Promise<void> {
    if (this.#checking !== undefined || this.#isStopped) return;
    const startTick = ++this.#tick;
    this.#checking = new AbortController();
    const error = await this.#callCheck(this.#checking);
    this.#checking = undefined;
    this.#timer?.cancel();
    if (this.#isStopped) return;
    if (error === undefined) {
      this.#witness({ startTick, endTick: startTick });
      if (this.#pending.size + this.#unexplained.size > 0) void this.#check(0);
    } else if (this.#outage === undefined) this.#open(error);
    else {
      this.#outage.error = error;
      this.#probeLater(probes);
    }
  }

  /** Resolves with the reason if the check fails. */
  #callCheck(controller: AbortController): Promise<Error | undefined> {
    const { signal } = controller;
    const timeoutMs = Math.min(CHECK_TIMEOUT_MS, this.#host.settings.handlerTimeoutMs);
    const call = async (): Promise<Error | undefined> =>
      (await this.#options.check?.({ signal })) === false ? new KtsError('the check returned false') : undefined;
    return new Promise((resolve) => {
      this.#after(timeoutMs, () => {
        controller.abort(new KtsError(`the check did not finish within ${timeoutMs} ms`));
        resolve(signal.reason);
      });
      void call().catch(handlerErrorOf).then(resolve);
    });
  }

  #report(change: CircuitChange, line: string): void {
    const { reporter } = this.#host.cluster;
    reporter.log(change.state === 'open' ? 'warn' : 'info', () => line);
    const notify = async (): Promise<void> => this.#options.onChange?.(change);
    notify().catch((thrown: unknown) => reporter.callbackFailed('onChange', handlerErrorOf(thrown)));
  }

  #after(ms: number, action: () => void): void {
    this.#timer?.cancel();
    if (!this.#isStopped) this.#timer = this.#host.cluster.runtime.timers.after(Math.max(1, ms), action);
  }

  #nowMs(): number {
    return this.#host.cluster.runtime.clock.monotonicMs();
  }
}

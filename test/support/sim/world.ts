/**
 * The scheduler of a simulation: a queue of events in virtual time. Everything happens in an event, and promises are
 * drained after each one, so the real event loop takes no part and cannot interfere. All events are folded into a hash;
 * two runs of a seed are identical if their hashes match.
 */

import { Seeded } from '../../../src/base/seeded.ts';
import type { TimerHandle } from '../../../src/runtime/runtime.ts';

/** The owner of an event. The event is dropped if its owner is dead, and postponed if its owner is paused. */
export interface Owner {
  readonly name: string;
  readonly alive: boolean;
  /** The owner runs nothing before this time. */
  readonly heldUntilMs: number;
}

class Event implements TimerHandle {
  readonly owner: Owner;
  readonly kind: string;
  readonly sequence: number;
  run: (() => void) | null;
  atMs: number;
  readonly #cancelled: Count;

  constructor(at: Pick<Event, 'atMs' | 'sequence' | 'owner' | 'kind'>, run: () => void, cancelled: Count) {
    this.atMs = at.atMs;
    this.sequence = at.sequence;
    this.owner = at.owner;
    this.kind = at.kind;
    this.run = run;
    this.#cancelled = cancelled;
  }

  cancel(): void {
    if (this.run === null) return;
    this.run = null;
    this.#cancelled.value++;
  }
}

interface Count {
  value: number;
}

/** Cancelled events are purged once there are this many and they outnumber the others. Most timers are cancelled. */
const MAX_CANCELLED = 500;

/** The owner of the simulation's own events, such as faults and checks. */
export const WORLD_OWNER: Owner = { name: '*', alive: true, heldUntilMs: 0 };

export type Trace = (line: string) => void;

/** Runs all ready promise callbacks, including those that they enable. Works only outside a promise callback. */
const drain = (process as unknown as { _tickCallback(): void })._tickCallback;

export class World {
  readonly seed: string;
  readonly random: Seeded;
  /** If null, no trace lines are built. */
  readonly trace: Trace | null;
  nowMs = 0;
  events = 0;
  /** Set if a process dies in this event, so that the rest of the event does not count. */
  isVoid = false;
  /** The first failure found in this run. */
  failure: string | null = null;
  /** A temporary directory of the real machine. Its name is random, so the hash leaves it out. */
  realDirectory: string | null = null;
  #queue: Event[] = [];
  readonly #cancelled: Count = { value: 0 };
  readonly #behind: (() => void)[] = [];
  #sequence = 0;
  #hashA = 0x811c9dc5 | 0;
  #hashB = 0x9e3779b9 | 0;

  constructor(seed: string, trace: Trace | null = null) {
    this.seed = seed;
    this.random = new Seeded(seed);
    this.trace = trace;
  }

  get hash(): string {
    return (this.#hashA >>> 0).toString(16).padStart(8, '0') + (this.#hashB >>> 0).toString(16).padStart(8, '0');
  }

  fail(reason: string): void {
    if (this.failure !== null) return;
    this.failure = reason;
    this.trace?.(`${this.nowMs.toFixed(3)} FAILED ${reason}`);
  }

  /** `a`, `b` and `text` describe the event, and must be deterministic for a given seed. */
  note(owner: Owner, kind: string, text = '', a = 0, b = 0): void {
    this.#mix(this.nowMs * 1000);
    this.#mixText(owner.name);
    this.#mixText(kind);
    this.#mixText(this.realDirectory === null ? text : text.replace(this.realDirectory, ''));
    this.#mix(a);
    this.#mix(b);
    if (this.trace !== null) {
      this.trace(`${this.nowMs.toFixed(3).padStart(12)} ${owner.name.padEnd(6)} ${kind} ${text} ${a} ${b}`);
    }
  }

  /** Adds a trace line that is not included in the hash. */
  say(owner: Owner, text: () => string): void {
    this.trace?.(`${this.nowMs.toFixed(3).padStart(12)} ${owner.name.padEnd(6)} ${text()}`);
  }

  at(atMs: number, owner: Owner, kind: string, run: () => void): TimerHandle {
    const when = { atMs: Math.max(atMs, this.nowMs), sequence: this.#sequence++, owner, kind };
    const event = new Event(when, run, this.#cancelled);
    if (this.#cancelled.value > Math.max(MAX_CANCELLED, this.#queue.length / 2)) this.#tidy();
    this.#push(event);
    return event;
  }

  after(delayMs: number, owner: Owner, kind: string, run: () => void): TimerHandle {
    return this.at(this.nowMs + delayMs, owner, kind, run);
  }

  /** Runs the callback after the current event and all of its promises have completed. */
  behind(run: () => void): void {
    this.#behind.push(run);
  }

  /**
   * Runs until the given time, a failure, or `until` returns true (checked between events). Returns true if it stopped
   * early.
   */
  run(untilMs: number, until?: () => boolean): boolean {
    drain();
    for (;;) {
      if (this.failure !== null || until?.()) return true;
      const next = this.#queue[0];
      if (next === undefined || next.atMs > untilMs) {
        this.nowMs = untilMs;
        return false;
      }
      this.#pop();
      this.#happen(next);
    }
  }

  #happen(event: Event): void {
    const { owner, run } = event;
    if (run === null) this.#cancelled.value--;
    if (run === null || !owner.alive) return;
    if (owner.heldUntilMs > event.atMs) {
      // The queue preserves sequence numbers, so postponed events keep their order.
      event.atMs = owner.heldUntilMs;
      this.#push(event);
      return;
    }
    this.nowMs = event.atMs;
    this.events++;
    this.note(owner, event.kind);
    event.run = null;
    run();
    drain();
    while (this.#behind.length > 0) {
      (this.#behind.shift() as () => void)();
      drain();
    }
  }

  #mix(value: number): void {
    // Include the fractional part in the hash as well.
    const whole = Math.floor(value);
    this.#hashA = Math.imul(this.#hashA ^ (whole | 0), 0x01000193);
    this.#hashB = Math.imul((this.#hashB << 5) ^ (this.#hashB >>> 27) ^ (whole | 0), 0x85ebca6b);
  }

  #mixText(text: string): void {
    let a = this.#hashA;
    let b = this.#hashB;
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i);
      a = Math.imul(a ^ code, 0x01000193);
      b = Math.imul(((b << 5) | (b >>> 27)) ^ code, 0x85ebca6b);
    }
    this.#hashA = a;
    this.#hashB = b;
  }

  #tidy(): void {
    // A sorted array is a valid heap.
    this.#queue = this.#queue.filter(({ run }) => run !== null).sort((a, b) => (isBefore(a, b) ? -1 : 1));
    this.#cancelled.value = 0;
  }

  #push(event: Event): void {
    const queue = this.#queue;
    let at = queue.length;
    queue.push(event);
    while (at > 0) {
      const up = (at - 1) >> 1;
      const other = queue[up] as Event;
      if (!isBefore(event, other)) break;
      queue[at] = other;
      at = up;
    }
    queue[at] = event;
  }

  #pop(): void {
    const queue = this.#queue;
    const last = queue.pop() as Event;
    if (queue.length === 0) return;
    let at = 0;
    for (;;) {
      let down = 2 * at + 1;
      if (down >= queue.length) break;
      if (down + 1 < queue.length && isBefore(queue[down + 1] as Event, queue[down] as Event)) down++;
      if (!isBefore(queue[down] as Event, last)) break;
      queue[at] = queue[down] as Event;
      at = down;
    }
    queue[at] = last;
  }
}

function isBefore(one: Event, other: Event): boolean {
  return one.atMs < other.atMs || (one.atMs === other.atMs && one.sequence < other.sequence);
}

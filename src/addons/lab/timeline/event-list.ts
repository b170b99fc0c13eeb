/** The most recent events. A burst keeps its first events and its latest one, so that a busy client hides nothing else. */
import { BoundedMap } from '../../../base/maps.ts';
import type { Clock } from '../../../runtime/runtime.ts';
import type { EventRequest, TimelineEvent } from './event-types.ts';
import type { Finding } from './finding.ts';

export const MAX_EVENTS: number = 500;
/** A burst ends after a pause of this length, or with the learner's next action. */
const BURST_GAP_MS = 2_000;
const EVENTS_PER_BURST = 6;

export class EventList {
  readonly #clock: Clock;
  readonly #events = new Set<TimelineEvent>();
  readonly #bursts = new BoundedMap<string, { readonly length: number; readonly last: TimelineEvent }>(MAX_EVENTS);
  #startMs: number;
  #nextId = 1;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#startMs = clock.monotonicMs();
  }

  add({ kind, subject, en, zh }: Finding, requests: readonly EventRequest[]): TimelineEvent {
    const atMs = Math.round(this.#clock.monotonicMs() - this.#startMs);
    const key = `${kind} ${subject}`;
    const burst = this.#bursts.get(key);
    const length = burst !== undefined && atMs - burst.last.atMs < BURST_GAP_MS ? burst.length + 1 : 1;
    const count = Math.max(1, length - EVENTS_PER_BURST + 1);
    if (burst !== undefined && count > 1) this.#events.delete(burst.last);
    const event = { id: this.#nextId++, atMs, kind, text: { en, zh }, count, requests };
    if (subject !== undefined) this.#bursts.set(key, { length, last: event });
    const [oldest = event] = this.#events.add(event);
    if (this.#events.size > MAX_EVENTS) this.#events.delete(oldest);
    return event;
  }

  remove(event: TimelineEvent): void {
    this.#events.delete(event);
  }

  endBursts(): void {
    this.#bursts.clear();
  }

  newest(limit: number): TimelineEvent[] {
    return [...this.#events].reverse().slice(0, limit);
  }

  clear(): void {
    this.#events.clear();
    this.#bursts.clear();
    this.#startMs = this.#clock.monotonicMs();
  }
}

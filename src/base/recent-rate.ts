/**
 * The per-second rate of a growing total over about the last minute. It samples only when read, so it needs no timer.
 */
const WINDOW_MS = 60_000;
const NOTE_EVERY_MS = 10_000;

interface Note {
  readonly atMs: number;
  readonly total: number;
}

export class RecentRate {
  readonly #notes: Note[];

  /** `startMs` is the time at which the total was 0. */
  constructor(startMs: number) {
    this.#notes = [{ atMs: startMs, total: 0 }];
  }

  /** Returns null if no time has passed. */
  perSecond(total: number, nowMs: number): number | null {
    const notes = this.#notes;
    while (notes.length > 1 && nowMs - (notes[1] as Note).atMs >= WINDOW_MS) notes.shift();
    const oldest = notes[0] as Note;
    if (nowMs - (notes.at(-1) as Note).atMs >= NOTE_EVERY_MS) notes.push({ atMs: nowMs, total });
    return nowMs <= oldest.atMs ? null : ((total - oldest.total) * 1000) / (nowMs - oldest.atMs);
  }
}

/** An event as a watcher reports it, before it gets its place in the timeline. */
import { excerpt } from '../../../base/excerpt.ts';
import { printable } from '../../../base/printable.ts';
import type { EventKind, Sentence } from './event-types.ts';
import type { SeenRequest } from './seen-request.ts';

const MAX_LISTED = 6;

export interface Finding extends Sentence {
  readonly kind: EventKind;
  /** Findings of one kind with the same subject are merged if they come in a burst. */
  readonly subject?: string;
  /** Selects the requests behind the event from the recent ones. */
  readonly isCause?: (request: SeenRequest) => boolean;
  /** Whether the event can follow the responses to its requests. By default, only requests in flight are selected. */
  readonly followsResponse?: boolean;
}

/** Fits a name that a client has chosen into a sentence. */
export function nameText(name: string | null): string {
  return name ? printable(excerpt(name, 60)) : '""';
}

/** A list that reads the same in both languages. */
export function itemsText(items: readonly (string | number)[]): string {
  return [...items.slice(0, MAX_LISTED), ...(items.length > MAX_LISTED ? ['…'] : [])].join(', ');
}

/** Describes the offsets in [from, to). */
export function offsetsText(from: number, to: number): Sentence {
  if (to - from === 1) return { en: `offset ${from}`, zh: `偏移量 ${from}` };
  return { en: `offsets ${from} to ${to - 1}`, zh: `偏移量 ${from} 至 ${to - 1}` };
}

/**
 * Detects searches whose result depends on JSON quotes or escapes. A key or value with a string schema is decoded as
 * `"u1"`, so `^u1` does not match it and `\W` does. Scripts rely on these results, so they are reported, not changed.
 */
import { stringContent, type TextTest } from './json-escapes.ts';

export type QuotedPart = 'key' | 'value';

/** Receives a key or value, and whether the search has matched it. */
export type QuoteObserver = (part: QuotedPart, text: string | Buffer, isMatch: boolean) => void;

const QUOTE = 0x22;
const CHARACTER_CLASS = /\[(?:\[:\w+:\]|\\.|[^[\]\\])*\]/gs;

/** Whether the pattern was written for the quotes, as `^"u` was. `"` and `[^"]` may refer to quotes in the content. */
function expectsQuotes(pattern: string): boolean {
  return !/^\\?"$/.test(pattern) && pattern.replace(CHARACTER_CLASS, '').includes('"');
}

export class QuoteCheck {
  /** The parts for which a search has had another result than it would have had for the string's content. */
  readonly parts: QuotedPart[] = [];
  readonly #onFound: ((part: QuotedPart) => void) | undefined;

  /** `onFound` is called once for each part. */
  constructor(onFound?: (part: QuotedPart) => void) {
    this.#onFound = onFound;
  }

  /** Returns the observer of one search. `test` searches text for `pattern`, which is a regex or a literal. */
  observerOf(pattern: string, test: TextTest): QuoteObserver {
    const isForQuotes = expectsQuotes(pattern);
    return (part, text, isMatch) => {
      if ((typeof text === 'string' ? text.charCodeAt(0) : text[0]) !== QUOTE) return;
      if ((isMatch && isForQuotes) || this.parts.includes(part)) return;
      const content = stringContent(text.toString());
      if (content === undefined || test(content) === isMatch) return;
      this.parts.push(part);
      this.#onFound?.(part);
    };
  }
}

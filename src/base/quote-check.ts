/**
 * Detects searches whose result depends on JSON quotes or escapes. A key or value with a string schema is decoded as
 * `"u1"`, so `^u1` does not match it and `\W` does. Scripts rely on these results, so they are reported, not changed.
 */
import { mayBeJsonString, stringContent, type TextTest } from './json-escapes.ts';

export type QuotedPart = 'key' | 'value';

/** Receives a key or value, and whether the search has matched it. */
export type QuoteObserver = (part: QuotedPart, text: string | Buffer, isMatch: boolean) => void;

const ESCAPE_OR_CLASS = /\\.|\[\^?\]?(?:\[:\w+:\]|\\.|[^\]\\])*\]/gs;

/** Whether a regex has a class such as `[^"]`. */
export function excludesQuote(pattern: string): boolean {
  return pattern.match(ESCAPE_OR_CLASS)?.some((part) => part.startsWith('[^') && /"|\\x22/.test(part)) ?? false;
}

/** Whether the pattern has a quote next to an anchor or a word, as `^"u` and `"u1"` do. Other quotes may be content. */
function expectsQuotes(pattern: string): boolean {
  const literal = pattern.replace(ESCAPE_OR_CLASS, (part) => (part === '\\"' ? '"' : '.'));
  return /[\^\p{L}\p{N}]"|"[$\p{L}\p{N}]/u.test(literal);
}

export class QuoteCheck {
  /** The parts for which a string and its content have given different results. */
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
      if (!mayBeJsonString(text)) return;
      if ((isMatch && isForQuotes) || this.parts.includes(part)) return;
      const content = stringContent(text.toString());
      if (content !== undefined && test(content) !== isMatch) this.report(part);
    };
  }

  report(part: QuotedPart): void {
    if (this.parts.includes(part)) return;
    this.parts.push(part);
    this.#onFound?.(part);
  }
}

/** The wording that each area needs in each language. A missing text is a compile error. */
import type { Advice, Area, Cause } from './finding.ts';

/** The terms and formats in which the terminal and the dashboard differ. */
export interface Style {
  readonly record: 'record' | 'message';
  readonly bytes: (bytes: number) => string;
  readonly span: (ms: number) => string;
}

/** An English headline starts in lower case, and never with a name. */
export type Wording = readonly [headline: string, ...evidence: string[]];

export interface AreaText<Own extends Area = Area> {
  readonly causes: {
    readonly [Name in Own['cause']['cause']]: (cause: Own['cause'] & { cause: Name }, say: Style) => Wording;
  };
  /** Each text names the possible cause, and says how to tell it from the others. */
  readonly possibleCauses: Readonly<Record<Own['possibleCause'], string>>;
  /** Advice has no final period, because a command may follow it. */
  readonly advice: {
    readonly [Name in Own['advice']['action']]:
      | string
      | ((advice: Own['advice'] & { action: Name }, say: Style) => string);
  };
  readonly checks: Readonly<Record<Own['check'], string>>;
}

type Joined<Texts> = Texts extends readonly [infer First, ...infer Rest] ? First & Joined<Rest> : unknown;

/** A later text replaces an earlier one of the same name. */
export function joinTexts<Texts extends readonly Partial<Record<keyof AreaText, object>>[]>(
  ...texts: Texts
): Joined<Texts> {
  const parts = ['causes', 'possibleCauses', 'advice', 'checks'] as const;
  const entries = parts.map((part) => [part, Object.assign({}, ...texts.map((text) => text[part]))]);
  return Object.fromEntries(entries);
}

/** Only for constant texts, since a topic may be named `records`. */
export function inStyle(text: string, say: Style): string {
  return text.replace(/(?<![\w.-])record(?=s?\b(?![.-]\w))/g, say.record);
}

export function wordCause({ causes }: AreaText, cause: Cause, say: Style): Wording {
  return (causes[cause.cause] as (cause: Cause, say: Style) => Wording)(cause, say);
}

export function wordAdvice({ advice }: AreaText, one: Advice, say: Style): string {
  const text = advice[one.action] as string | ((advice: Advice, say: Style) => string);
  return typeof text === 'string' ? inStyle(text, say) : text(one, say);
}

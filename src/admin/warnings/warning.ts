/**
 * Warnings about a change that destroys data or cannot do what it seems to. Brokers accept all of these changes, so a
 * warning never prevents one. Each warning has the facts from which the dashboard words it in other languages.
 */
import { counted } from '../../base/plural.ts';

/** The number of topics or groups that a warning names. */
const MAX_NAMES = 10;

export interface Names {
  /** The first ten names. */
  readonly names: readonly string[];
  readonly count: number;
}

/** The facts of a warning about an ACL. `value` is the resource name, principal or host. */
export type AclFacts = { readonly value: string } & (
  | { readonly kind: 'literal-asterisk' | 'prefix-asterisk'; readonly prefix: string | null }
  | { readonly kind: 'topic-name' | 'principal-type' | 'principal-list' | 'principal-asterisk' | 'principal-quotes' }
  | { readonly kind: 'host'; readonly address: string | null }
);

export interface RetentionLoss {
  readonly topics: Names;
  /** Counted in offsets, so it is too high for compacted topics and transactions. */
  readonly records: number;
  /** The limit is a size, so `records` assumes that all records are equally large. */
  readonly isEstimate: boolean;
  /** Some partitions could not be measured, so more records may be deleted. */
  readonly isPartial: boolean;
  /** The consumer groups that have not read all of these records. */
  readonly unreadBy: Names;
  readonly areGroupsPartial: boolean;
}

export type WarningFacts =
  | AclFacts
  | ({ readonly kind: 'retention-deletes' } & RetentionLoss)
  | { readonly kind: 'retention-unit'; readonly key: string; readonly ms: number }
  | { readonly kind: 'retention-ignored' | 'compaction-starts' | 'compaction-stops'; readonly topics: Names }
  | { readonly kind: 'remote-deletes'; readonly topics: Names }
  | { readonly kind: 'min-isr-above-replicas' | 'min-isr-above-isr'; readonly topics: Names; readonly minIsr: number }
  | { readonly kind: 'overridden'; readonly key: string; readonly topics: Names }
  | { readonly kind: 'unclean-election' }
  | { readonly kind: 'static-config' | 'unknown-config'; readonly key: string }
  | { readonly kind: 'keys-move'; readonly topic: string; readonly isCertain: boolean }
  | { readonly kind: 'unchecked'; readonly reason: string };

/** A consequence of a change that its author may not expect. `kind` identifies the case. */
export type ChangeWarning = WarningFacts & {
  /** One line in English. */
  readonly message: string;
  /** The change deletes records, or may do so. */
  readonly isDestructive: boolean;
};

export function warning(facts: WarningFacts, message: string, isDestructive = false): ChangeWarning {
  return { ...facts, message, isDestructive };
}

export function namesOf(all: readonly string[]): Names {
  return { names: all.toSorted().slice(0, MAX_NAMES), count: all.length };
}

/** `topic orders`, or `12 topics (a, b, …)`. */
export function namesText({ names, count }: Names, noun: string): string {
  if (count === 1) return `${noun} ${names[0]}`;
  return `${counted(count, noun)} (${names.join(', ')}${count > names.length ? ', …' : ''})`;
}

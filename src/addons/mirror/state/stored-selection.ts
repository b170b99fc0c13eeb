/** The selection in a mirror's status. Its format has two versions, which read a star differently. */
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { expandWildcards, hasRegexSyntax, spellRepetitions } from '../../../base/name-pattern.ts';
import type { Selection } from '../settings.ts';

export interface StoredSelection extends Selection {
  /** Without this mark, every pattern is a regex. With it, only those with regex syntax are. */
  readonly hasWildcards?: boolean;
}

const LISTS = ['topics', 'excludedTopics', 'groups', 'excludedGroups'] as const;

export function toStored(selection: Selection): StoredSelection {
  if (selection.policy !== undefined) return selection;
  return {
    ...mapPatterns(selection, (pattern) => (hasRegexSyntax(pattern) ? expandWildcards(pattern) : pattern)),
    hasWildcards: true,
  };
}

export function fromStored(stored: StoredSelection): Selection {
  if (stored.policy !== undefined) return stored;
  return mapPatterns(stored, (pattern) =>
    stored.hasWildcards && !hasRegexSyntax(pattern) ? pattern : spellRepetitions(pattern),
  );
}

function mapPatterns(selection: Selection, convert: (pattern: string) => string): Selection {
  return { ...selection, ...Object.fromEntries(LISTS.map((list) => [list, selection[list].map(convert)])) };
}

/** Throws if the mirror has read one of the given patterns as a regex, and would select other names with it now. */
export function checkSameReading(given: Selection, stored: StoredSelection | undefined): void {
  if (stored === undefined || stored.hasWildcards || given.policy !== undefined) return;
  const pattern = LISTS.flatMap((list) => given[list].filter((text) => stored[list].includes(text))).find(
    (text) => expandWildcards(text) !== text,
  );
  if (pattern === undefined) return;
  throw new KtsError(`this mirror has read '${pattern}' as a regex, but its star is a wildcard`, {
    hint: `write '${spellRepetitions(pattern)}' to select the same names, or '${expandWildcards(pattern)}' for a wildcard`,
    exitCode: EXIT.usage,
  });
}

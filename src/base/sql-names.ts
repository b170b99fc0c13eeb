/** What the dashboard's editor and the shell's completion need to know about a query that is still being typed. */

/** The keywords that SQLite does not accept as the name of a column, and that fields often have. */
const KEYWORDS = new Set(
  'all and as by case check default distinct else exists from group having in index is join limit not null on or order select set table then to transaction unique update values when where'.split(
    ' ',
  ),
);

/** Returns the topic after the last FROM or JOIN. */
export function topicOfQuery(sql: string): string | undefined {
  return [...sql.matchAll(/\b(?:from|join)\s+(?:latest\s*\(\s*)?["`]?([\w.-]+)/gi)].at(-1)?.[1];
}

/** Writes a column's name as a query must spell it. */
export function columnReference(name: string): string {
  const isPlain = (part: string) => /^[\p{L}_][\p{L}\p{N}_]*$/u.test(part) && !KEYWORDS.has(part.toLowerCase());
  const parts = name.split('.');
  return (parts.includes('') ? [name] : parts)
    .map((part) => (isPlain(part) ? part : `"${part.replaceAll('"', '""')}"`))
    .join('.');
}

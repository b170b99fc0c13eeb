/** Shortens input and lists for messages. The input may be a whole line of a file that was named by mistake. */

/** Returns the beginning of `text`. */
export function excerpt(text: string, maxLength = 80): string {
  return text.length > maxLength ? `${text.slice(0, maxLength).toWellFormed()}…` : text;
}

/** Lists the first `limit` names and counts the others, as in `a, b and 3 more`. */
export function listExcerpt(names: readonly string[], limit: number): string {
  const shown = names.slice(0, limit).join(', ');
  return names.length > limit ? `${shown} and ${names.length - limit} more` : shown;
}

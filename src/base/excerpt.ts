/** Quotes a user's input in a message. The input may be a whole line of a file that was named by mistake. */

/** Returns the beginning of `text`. */
export function excerpt(text: string, maxLength = 80): string {
  return text.length > maxLength ? `${text.slice(0, maxLength).toWellFormed()}…` : text;
}

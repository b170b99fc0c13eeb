/** Quotes a user's input in a message. The input may be a whole line of a file that was named by mistake. */
import { printable } from './printable.ts';

/** Returns the beginning of `text`, with control characters escaped. */
export function excerpt(text: string, maxLength = 80): string {
  const shown = printable(text.slice(0, maxLength + 1));
  return shown.length > maxLength ? `${shown.slice(0, maxLength).toWellFormed()}…` : shown;
}

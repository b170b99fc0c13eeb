/**
 * Tests for the keys and values that affect an operation even though it allows for JSON quotes. The same content can be
 * stored with different escapes, and with white space around the quotes.
 */
import { isJsonString, isQuoted, mayBeJsonString, type TextTest, unescapeJson } from '../../base/json-escapes.ts';
import { likeTest } from './like-test.ts';

/** Patterns are tried on the main thread. In a longer string, any escape counts. */
const MAX_TRIED_LENGTH = 32 << 10;

/** Whether the text is a JSON string with escapes or surrounding white space. */
export function isEscapedOrPadded(text: string): boolean {
  if (!mayBeJsonString(text)) return false;
  const json = text.trim();
  return (json.length < text.length || json.includes('\\')) && isJsonString(json);
}

/** Whether the text is a JSON string that differs from the usual form of its content, which a schema decodes to. */
export function hasUnusualForm(text: string): boolean {
  return isEscapedOrPadded(text) && (!isQuoted(text) || text !== JSON.stringify(JSON.parse(text)));
}

/** Returns a test of whether escapes or padding change the result of LIKE. For example, `%n%` finds the `n` of `\n`. */
export function affectsLike(pattern: string): TextTest {
  const matches = likeTest(pattern);
  // A single phrase between two `%` cannot reach beyond the quotes.
  const maySeePadding = !/^%[^\s_%](?:[^%"]*[^\s_%"])?%$/.test(pattern);
  return (text) => {
    if (!mayBeJsonString(text)) return false;
    if (text.length > MAX_TRIED_LENGTH) return isEscapedOrPadded(text);
    const hasPadding = maySeePadding && !isQuoted(text);
    // LIKE also tries the resolved text, so an escape can add a match, but cannot hide one.
    if (!hasPadding && !(text.includes('\\') && matches(text))) return false;
    const resolved = unescapeJson(text);
    return (!hasPadding || matches(text) || matches(resolved)) !== matches(resolved.trim()) && isEscapedOrPadded(text);
  };
}

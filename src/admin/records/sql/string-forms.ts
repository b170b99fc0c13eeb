/**
 * Tests for the keys and values that affect an operation even though it allows for JSON quotes. The same content can be
 * stored with different escapes, and with white space around the quotes.
 */
import { isJsonString, mayBeJsonString, type TextTest, unescapeJson, unquoted } from '../../../base/json-escapes.ts';
import { likeTest } from './like-test.ts';

/** Whether the text is a JSON string that is more than its content between two quotes. */
export function isEscapedOrPadded(text: string): boolean {
  if (!mayBeJsonString(text)) return false;
  const json = text.trim();
  return (json.length < text.length || json.includes('\\')) && isJsonString(json);
}

/** Whether the text is a JSON string that differs from the usual form of its content, which a schema decodes to. */
export function hasUnusualForm(text: string): boolean {
  return isEscapedOrPadded(text) && text !== JSON.stringify(unquoted(text));
}

/** Returns a test of whether escapes or padding change the result of LIKE. For example, `%n%` finds the `n` of `\n`. */
export function affectsLike(pattern: string): TextTest {
  const matches = likeTest(pattern);
  return (text) => {
    if (!isEscapedOrPadded(text)) return false;
    const resolved = unescapeJson(text);
    return (matches(text) || matches(resolved)) !== matches(resolved.trim());
  };
}

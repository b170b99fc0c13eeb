/** Evaluates SQLite's LIKE without SQLite. */
import type { TextTest } from '../../base/json-escapes.ts';

/** SQLite ignores the case of ASCII letters only. */
function sourceOf(character: string): string {
  if (/[a-zA-Z]/.test(character)) return `[${character.toLowerCase()}${character.toUpperCase()}]`;
  return character === '_' ? '.' : `\\u{${character.codePointAt(0)?.toString(16)}}`;
}

/** Compiles a pattern of LIKE without ESCAPE. Its parts are searched for in turn, because one regex would backtrack. */
export function likeTest(pattern: string): TextTest {
  const sources = pattern.split('%').map((part) => [...part].map(sourceOf).join(''));
  const parts = `^${sources.join('%')}$`
    .replace(/%\$$/, '')
    .split('%')
    .map((source) => new RegExp(source, 'gsu'));
  return (text) => {
    let at = 0;
    for (const part of parts) {
      part.lastIndex = at;
      if (!part.test(text)) return false;
      at = part.lastIndex;
    }
    return true;
  };
}

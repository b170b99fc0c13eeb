/** The backslash escapes that kcat accepts in format strings and delimiters. */

const TOKEN = /\\x[\da-fA-F]{1,2}|\\.?|[^\\]+/gsu;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

function bytesOf(token: string): Buffer {
  if (!token.startsWith('\\') || token === '\\') return Buffer.from(token);
  if (/^\\x./.test(token)) return Buffer.of(Number.parseInt(token.slice(2), 16));
  return Buffer.from(ESCAPES[token.slice(1)] ?? token.slice(1));
}

export function unescapeBytes(text: string): Buffer {
  return Buffer.concat((text.match(TOKEN) ?? []).map(bytesOf));
}

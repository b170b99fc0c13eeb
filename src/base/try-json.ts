/** Parses JSON, or returns undefined. The parser's error is dropped because it quotes the text, which may hold a secret. */
export function tryJson(text: string, reviver?: Parameters<typeof JSON.parse>[1]): unknown {
  try {
    return JSON.parse(text, reviver);
  } catch {
    return undefined;
  }
}

/** Returns the fields of a JSON object. Any other text has no named fields. */
export function jsonFields(text: string): Readonly<Record<string, unknown>> {
  return Object(tryJson(text));
}

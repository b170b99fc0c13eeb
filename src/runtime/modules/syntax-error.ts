/** Finds the file and line of a syntax error that Node reported while loading a module. */
import { isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runInNewContext } from 'node:vm';

/** Returns `FILE:LINE`, or undefined for any other error. May prepend the location to the error's stack trace. */
export function syntaxErrorLocation(error: unknown): string | undefined {
  if (!(error instanceof SyntaxError)) return undefined;
  const { stack } = error;
  try {
    // For an ES module, Node keeps the location private until the error is uncaught or passes through a vm script.
    runInNewContext('throw error', { error });
  } catch {
    // The stack trace of `error` now starts with the location.
  }
  const [, source = '', line] = /^(.+):(\d+)\n/.exec(error.stack ?? '') ?? [];
  const file = source.startsWith('file:') ? fileURLToPath(source) : source;
  if (isAbsolute(file)) return `${file}:${line}`;
  // The error is not from a module, for example from JSON.parse, so the location is that of the script above.
  error.stack = stack;
  return undefined;
}

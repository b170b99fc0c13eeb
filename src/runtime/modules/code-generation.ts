/**
 * The only use of `new Function`. The source always comes from kts's own compiler, never from external input. If the
 * process disallows code generation (`--disallow-code-generation-from-strings`, a content security policy), callers
 * fall back to a slower implementation.
 */

/** Compiles a function, or returns null if code generation is disallowed. */
export function functionFromSource(
  parameters: readonly string[],
  body: string,
): ((...values: never[]) => unknown) | null {
  try {
    return new Function(...parameters, body) as (...values: never[]) => unknown;
  } catch (error) {
    // A SyntaxError is a bug in the compiler and must not be mistaken for disallowed code generation.
    if (error instanceof EvalError) return null;
    throw error;
  }
}

/** Throws the first error of an operation that reports one outcome per item. Errors with `ignoredCode` do not count. */
export function throwFirstError(outcomes: Iterable<unknown>, ignoredCode?: number): void {
  for (const outcome of outcomes) {
    if (!(outcome instanceof Error)) continue;
    if (ignoredCode === undefined || (outcome as { code?: unknown }).code !== ignoredCode) throw outcome;
  }
}

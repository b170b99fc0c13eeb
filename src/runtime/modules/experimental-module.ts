/** Uses Node's experimental modules without the warning that Node prints, on which kts's users cannot act. */

export function withoutWarnings<T>(use: () => T): T {
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return use();
  } finally {
    process.emitWarning = emitWarning;
  }
}

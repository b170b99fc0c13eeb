/** Tells the single executable, which scripts/build-executable.ts builds, from Node.js running the package. */

/**
 * The executable ignores this first argument. kts passes it wherever it would pass Node the path of bin/kts.js, so that
 * scripts and command lines have the same form in both cases.
 */
export const EXECUTABLE_SCRIPT = 'kts.js';

export function isExecutable(): boolean {
  // Bun and Deno may lack the module.
  return process.getBuiltinModule('node:sea')?.isSea() === true;
}

/** What a plugin shares with the process that runs it: packages and the exit code. */
import { createRequire, registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';

declare const __KTS_BUILT__: boolean | undefined;

const KTS = /^kts(?:\/(client|broker|kafkajs|schemas|plugin))?$/;
const OCLIF = /^@oclif\/core(?:\/|$)/;

let isResolving = false;

/** Resolves a package as kts itself would. `require.resolve` calls the hook again, which `isResolving` bypasses. */
function resolveFromHost(specifier: string): string {
  const entry = typeof __KTS_BUILT__ === 'undefined' ? KTS.exec(specifier) : null;
  if (entry !== null) return new URL(`../../entry/${entry[1] ?? 'index'}.ts`, import.meta.url).href;
  isResolving = true;
  try {
    return pathToFileURL(createRequire(import.meta.url).resolve(specifier)).href;
  } finally {
    isResolving = false;
  }
}

/**
 * Makes `kts` and its entry points resolve to the running kts, wherever the importing file is installed. A plugin that
 * has no `@oclif/core` gets kts's copy.
 */
export function provideHostPackages(): void {
  registerHooks({
    resolve(specifier, context, next) {
      if (isResolving) return next(specifier, context);
      try {
        if (!KTS.test(specifier)) return next(specifier, context);
      } catch (error) {
        if (!OCLIF.test(specifier)) throw error;
      }
      return { url: resolveFromHost(specifier), shortCircuit: true };
    },
  });
}

/** The exit code that a plugin has set, or 0. */
export function pendingExitCode(): number {
  return Number(process.exitCode ?? 0);
}

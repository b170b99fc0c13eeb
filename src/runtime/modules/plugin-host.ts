/** What kts shares with plugins and other oclif programs in one process: packages, streams, signals and the exit code. */
import { createRequire, registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';
import { isMainThread } from 'node:worker_threads';

declare const __KTS_BUILT__: boolean | undefined;

const KTS = /^kts(?:\/(client|broker|kafkajs|schemas|plugin))?$/;
const OCLIF = /^@oclif\/core(?:\/|$)/;

let isResolving = false;
let isProvided = false;

/** Resolves a package as kts itself would. `require.resolve` calls the hook again, which `isResolving` bypasses. */
function resolveFromHost(specifier: string): string {
  const entry = typeof __KTS_BUILT__ === 'undefined' ? KTS.exec(specifier) : null;
  if (entry !== null) return new URL(`../../entry/${entry[1] ?? 'index'}.ts`, import.meta.url).href;
  isResolving = true;
  try {
    const require = createRequire(import.meta.url);
    // A package resolves itself by the name in its manifest, which a release may have changed.
    return pathToFileURL(require.resolve(specifier.replace(/^kts/, () => require('#package').name))).href;
  } finally {
    isResolving = false;
  }
}

/**
 * Makes `kts` and its entry points resolve to the running kts, wherever the importing file is installed. A plugin that
 * has no `@oclif/core` gets kts's copy.
 */
export function provideHostPackages(): void {
  if (isProvided) return;
  isProvided = true;
  // A runtime other than Node.js may lack the function. Hooks that import neither package still work there.
  registerHooks?.({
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

/** Whether writes to the descriptors would miss the program's capture of stdout or stderr, such as that of @oclif/test. */
export function isOutputCaptured(): boolean {
  const isReplaced = (stream: NodeJS.WriteStream) => stream.write !== Object.getPrototypeOf(stream).write;
  return !isMainThread || isReplaced(process.stdout) || isReplaced(process.stderr);
}

/** Replaces the `io` of bin/kts.js when another program runs a command. A second signal has its default effect. */
export const hostIo = {
  get env() {
    return process.env;
  },
  get stdin() {
    return process.stdin;
  },
  get stdout() {
    return process.stdout;
  },
  onStop(stop: (signal: 'SIGINT' | 'SIGTERM') => void): () => void {
    const interrupt = () => stop('SIGINT');
    const terminate = () => stop('SIGTERM');
    process.once('SIGINT', interrupt).once('SIGTERM', terminate);
    return () => process.off('SIGINT', interrupt).off('SIGTERM', terminate);
  },
};

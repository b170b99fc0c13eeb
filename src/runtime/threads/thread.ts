/**
 * Starts worker threads, each from its own `-worker.ts` file. The build bundles each such file separately, next to the
 * main bundle. Node's modules are loaded on first use, because most processes never start a thread.
 */
import type { ResourceLimits, Worker as Thread } from 'node:worker_threads';

/** Set by the build. */
declare const __KTS_BUILT__: boolean | undefined;

const BUILT_FOLDER = '/dist/';

/** `name` is the file's path relative to src, without the extension. Throws if the thread cannot be started. */
export function startThread(name: string, workerData: unknown, resourceLimits: ResourceLimits = {}): Thread {
  const file = workerFile(name);
  // Otherwise the thread would fail later, with an error that looks like a disk failure.
  if (!process.getBuiltinModule('node:fs').existsSync(file)) {
    throw new Error(`${file.pathname} is missing: kts was removed or replaced while it was running; restart it`);
  }
  const { Worker } = process.getBuiltinModule('node:worker_threads');
  // The thread's stdout and stderr are not forwarded, because that would make the descriptors non-blocking.
  return new Worker(file, { stdout: true, stderr: true, workerData, resourceLimits });
}

export function workerFile(name: string): URL {
  const here = import.meta.url;
  if (typeof __KTS_BUILT__ === 'undefined') return new URL(`../../${name}.ts`, here);
  const root = here.slice(0, here.lastIndexOf(BUILT_FOLDER) + BUILT_FOLDER.length);
  return new URL(`${name}.js`, root);
}

/** Rebuilds a system error from the errno that a thread reported. */
export function systemError(errno: number, call: string): Error {
  const code = process.getBuiltinModule('node:util').getSystemErrorName(errno);
  return Object.assign(new Error(`${code}: ${call}`), { code, errno });
}

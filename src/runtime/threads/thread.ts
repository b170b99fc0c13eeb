/**
 * Starts worker threads, each from its own `-worker.ts` file. The build bundles each such file separately, next to the
 * main bundle. Node's modules are loaded on first use, because most processes never start a thread.
 */
import fs from 'node:fs';
import path from 'node:path';
import type { ResourceLimits, Worker as Thread } from 'node:worker_threads';
import { ownFile } from '../modules/installed-files.ts';

/** Set by the build. */
declare const __KTS_BUILT__: boolean | undefined;
/** Set by the builds of the library, which a service may bundle. */
declare const __KTS_LIBRARY__: boolean | undefined;

export const MARK_AS_EXTERNAL =
  "mark kts as external (esbuild: --external:kts; webpack: externals: /^kts\\b/ with externalsType: 'commonjs'; " +
  "Vite: ssr.external: ['kts']; Next.js: serverExternalPackages: ['kts'])";

/** `name` is the file's path relative to src, without the extension. Throws if the thread cannot be started. */
export function startThread(name: string, workerData: unknown, resourceLimits: ResourceLimits = {}): Thread {
  const { Worker } = process.getBuiltinModule('node:worker_threads');
  // A thread inherits Node's options, and with this one Node rejects a file as the entry point.
  const inherited = process.execArgv.some((option) => option.startsWith('--input-type')) ? { execArgv: [] } : {};
  // The thread's stdout and stderr are not forwarded, because that would make the descriptors non-blocking.
  return new Worker(workerFile(name), { stdout: true, stderr: true, workerData, resourceLimits, ...inherited });
}

/** Returns undefined if this code does not run from the package's folder. */
function workerPath(name: string): string | undefined {
  const [folder, extension] = typeof __KTS_BUILT__ === 'undefined' ? ['src', 'ts'] : ['dist', 'js'];
  const own = ownFile() ?? '';
  const at = own.lastIndexOf(`${path.sep}${folder}${path.sep}`);
  return at < 0 ? undefined : path.join(own.slice(0, at + 1), folder, `${name}.${extension}`);
}

/** False in a service's bundle, which lacks the workers' files. */
export function canStartThreads(): boolean {
  return fs.existsSync(workerPath('runtime/node/write-worker') ?? '');
}

/** Throws if the file is missing. The worker would fail later, with an error that looks like a disk failure. */
export function workerFile(name: string): string {
  const file = workerPath(name);
  if (file !== undefined && fs.existsSync(file)) return file;
  const replaced = 'kts was removed or replaced while it was running; restart it';
  if (typeof __KTS_LIBRARY__ === 'undefined') throw new Error(`${file} is missing: ${replaced}`);
  throw new Error(
    `kts cannot find its file ${name}.js. If the program is bundled, ${MARK_AS_EXTERNAL}. Otherwise ${replaced}`,
  );
}

/** Rebuilds a system error from the errno that a thread reported. */
export function systemError(errno: number, call: string): Error {
  const code = process.getBuiltinModule('node:util').getSystemErrorName(errno);
  return Object.assign(new Error(`${code}: ${call}`), { code, errno });
}

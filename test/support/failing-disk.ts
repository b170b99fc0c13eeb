/** The real runtime, with file operations that fail on demand. */
import { nodeFollowedFiles } from '../../src/runtime/files/followed-files.ts';
import { nodeRuntime } from '../../src/runtime/node/node-runtime.ts';
import type { Runtime } from '../../src/runtime/runtime.ts';

export class FailingDisk {
  /** Receives each call as `METHOD PATH`, such as `writeSync /data/a.log`. A call that fails has no effect. */
  fails: (call: string) => boolean = () => false;
  code = 'ENOSPC';
  readonly runtime: Runtime = { ...nodeRuntime, files: this.#intercept(nodeRuntime.files, 'Sync') };
  readonly followedFiles = this.#intercept(nodeFollowedFiles, '');

  failAt(calls: RegExp, code = 'ENOSPC'): void {
    this.fails = (call) => calls.test(call);
    this.code = code;
  }

  repair(): void {
    this.fails = () => false;
  }

  /** The names of the target's synchronous methods end with `syncSuffix`. */
  #intercept<Target extends object>(target: Target, syncSuffix: string, openedPath?: string): Target {
    return new Proxy({} as Target, {
      get: (_, name) => {
        const member: unknown = Reflect.get(target, name);
        if (typeof member !== 'function') return member;
        return (...args: unknown[]) => {
          const [method, path] = [String(name), openedPath ?? String(args[0])];
          if (method !== 'close' && this.fails(`${method} ${path}`)) {
            const error = Object.assign(new Error(`${this.code}: ${method} ${path}`), { code: this.code, path });
            if (method === 'open') Object.assign(error, { syscall: method });
            if (method.endsWith(syncSuffix)) throw error;
            return Promise.reject(error);
          }
          const result = member.apply(target, args);
          return method === `open${syncSuffix}` ? this.#intercept(result, syncSuffix, path) : result;
        };
      },
    });
  }
}

/** The real runtime, with file operations that fail on demand. */
import { nodeRuntime } from '../../src/runtime/node/node-runtime.ts';
import type { Runtime } from '../../src/runtime/runtime.ts';

export class FailingDisk {
  /** Receives each call as `METHOD PATH`, such as `writeSync /data/a.log`. A call that fails has no effect. */
  fails: (call: string) => boolean = () => false;
  code = 'ENOSPC';
  readonly runtime: Runtime = { ...nodeRuntime, files: this.#intercept(nodeRuntime.files) };

  failAt(calls: RegExp, code = 'ENOSPC'): void {
    this.fails = (call) => calls.test(call);
    this.code = code;
  }

  repair(): void {
    this.fails = () => false;
  }

  #intercept<Target extends object>(target: Target, openedPath?: string): Target {
    return new Proxy({} as Target, {
      get: (_, name) => {
        const member: unknown = Reflect.get(target, name);
        if (typeof member !== 'function') return member;
        return (...args: unknown[]) => {
          const [method, path] = [String(name), openedPath ?? String(args[0])];
          if (method !== 'close' && this.fails(`${method} ${path}`)) {
            const error = Object.assign(new Error(`${this.code}: ${method} ${path}`), { code: this.code, path });
            if (method.endsWith('Sync')) throw error;
            return Promise.reject(error);
          }
          const result = member.apply(target, args);
          return method === 'openSync' ? this.#intercept(result, path) : result;
        };
      },
    });
  }
}

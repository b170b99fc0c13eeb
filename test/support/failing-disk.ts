/** The real runtime, with file operations that fail on demand. */

import { nodeFollowedFiles } from '../../src/runtime/files/followed-files.ts';
import { nodeRuntime } from '../../src/runtime/node/node-runtime.ts';
import type { Runtime } from '../../src/runtime/runtime.ts';
import { withFaults } from './file-faults.ts';

export class FailingDisk {
  /** Receives each call as `METHOD PATH`, such as `writeSync /data/a.log`. A call that fails has no effect. */
  fails: (call: string) => boolean = () => false;
  code = 'ENOSPC';
  readonly #faultOf = (method: string, path: string) =>
    this.fails(`${method} ${path}`) ? { code: this.code } : undefined;
  readonly runtime: Runtime = { ...nodeRuntime, files: withFaults(nodeRuntime.files, this.#faultOf) };
  readonly followedFiles = withFaults(nodeFollowedFiles, this.#faultOf, '');

  failAt(calls: RegExp, code = 'ENOSPC'): void {
    this.fails = (call) => calls.test(call);
    this.code = code;
  }

  repair(): void {
    this.fails = () => false;
  }
}

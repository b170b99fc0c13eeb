/** Makes the writes or syncs of real nodes slow or hang, through a preloaded library. Needs Linux and a C compiler. */
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';

type Stall = 'slow-writes' | 'hung-writes' | 'hung-syncs';

export class Stalls {
  readonly #directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-stalls-'));
  /** The variables for a node that is to be affected. */
  readonly env = { LD_PRELOAD: path.join(this.#directory, 'stall.so'), KTS_TEST_STALLS: this.#directory };

  /** Returns the stalls, or the reason why they are unavailable. */
  static build(): Stalls | string {
    if (process.platform !== 'linux') return 'a preloaded library needs Linux';
    const stalls = new Stalls();
    const source = path.join(import.meta.dirname, 'stall.c');
    const built = spawnSync('cc', ['-shared', '-fPIC', '-o', stalls.env.LD_PRELOAD, source, '-ldl'], {
      encoding: 'utf8',
    });
    if (built.status === 0) return stalls;
    stalls.remove();
    return `cc failed: ${built.error?.message ?? built.stderr}`;
  }

  /** Affects the files whose paths start with `prefix`. */
  begin(stall: Stall, prefix: string): void {
    fs.writeFileSync(path.join(this.#directory, stall), prefix);
  }

  endAll(): void {
    for (const stall of ['slow-writes', 'hung-writes', 'hung-syncs']) {
      fs.rmSync(path.join(this.#directory, stall), { force: true });
    }
  }

  remove(): void {
    fs.rmSync(this.#directory, { recursive: true, force: true });
  }
}

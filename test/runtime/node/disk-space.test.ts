import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { afterEach, expect, it, vi } from 'vitest';
import { diskSpace } from '../../../src/runtime/node/disk-space.ts';

afterEach(() => vi.restoreAllMocks());

const report = (stat: object) =>
  vi.spyOn(fs, 'statfsSync').mockReturnValue({ blocks: 10, bavail: 3, ...stat } as never);

it('counts fragments, not the transfer size', () => {
  report({ bsize: 1 << 20, frsize: 4096 });
  expect(diskSpace(tmpdir())).toEqual({ totalBytes: 40_960, usableBytes: 12_288 });
});

// Other systems have only one block size in this call.
it.runIf(process.platform === 'linux')('asks the system for the fragment size if Node does not report it', () => {
  const real = fs.statfsSync(tmpdir());
  report({ bsize: 256 * real.bsize });
  expect(diskSpace(tmpdir()).totalBytes).toBe(10 * (real.frsize ?? real.bsize));
});

/**
 * Reads the size of a file system. Its blocks are counted in fragments (`frsize`), not in the preferred transfer size
 * (`bsize`). The two are equal on local disks, but `bsize` is 256 times larger on the bind mounts of Docker Desktop.
 */
import fs from 'node:fs';
import { getOrCreate } from '../../base/maps.ts';
import type { Files } from '../runtime.ts';

/** A larger `bsize` may be a transfer size. */
const USUAL_BLOCK_BYTES = 4096;

/** The fragment sizes that `stat` has reported, by path. */
const askedSizes = new Map<string, number>();

export function diskSpace(path: string): ReturnType<Files['freeBytesSync']> {
  const stat = fs.statfsSync(path);
  const fragmentBytes = stat.frsize || askFragmentBytes(path, stat.bsize);
  return { totalBytes: stat.blocks * fragmentBytes, usableBytes: stat.bavail * fragmentBytes };
}

/** Node 22 and 24 do not report `frsize`. Only Linux distinguishes it from `bsize` in this call. */
function askFragmentBytes(path: string, blockBytes: number): number {
  if (blockBytes <= USUAL_BLOCK_BYTES || process.platform !== 'linux') return blockBytes;
  return getOrCreate(askedSizes, path, () => {
    const { spawnSync } = process.getBuiltinModule('node:child_process');
    return Number(spawnSync('stat', ['-f', '-c', '%S', '--', path], { encoding: 'utf8' }).stdout) || blockBytes;
  });
}

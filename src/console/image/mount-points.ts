/** Lists the volumes, directories and files that are mounted into this container. */
import type { Files } from '../../runtime/runtime.ts';

/**
 * The mount point is the fifth field of each line. Spaces are escaped as \040, but none of the paths of interest
 * contains one.
 */
export function mountPoints(files: Pick<Files, 'readFileSync'>): ReadonlySet<string> {
  try {
    const lines = files.readFileSync('/proc/self/mountinfo').toString('latin1').split('\n');
    return new Set(lines.map((line) => line.split(' ')[4] ?? ''));
  } catch {
    return new Set();
  }
}

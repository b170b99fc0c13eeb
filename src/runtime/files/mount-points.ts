/** Inspects the volumes, directories and files that are mounted into this container. */
import type { Files } from '../runtime.ts';

type MountFiles = Pick<Files, 'readFileSync'>;

/** A container's own layer, memory, an anonymous volume of Docker or Podman, or a pod's emptyDir. */
const EPHEMERAL = / - (?:overlay|tmpfs) |\/volumes\/[0-9a-f]{64}\/_data |\/kubernetes\.io~empty-dir\//;

/**
 * Returns the kernel's line for each mount point, which is the line's fifth field. Spaces are escaped as \040, but none of
 * the paths of interest contains one.
 */
function mountLines(files: MountFiles): ReadonlyMap<string, string> {
  try {
    const lines = files.readFileSync('/proc/self/mountinfo').toString('latin1').trim().split('\n');
    return new Map(lines.map((line) => [line.split(' ')[4] ?? '', line]));
  } catch {
    return new Map();
  }
}

export function mountPoints(files: MountFiles): ReadonlySet<string> {
  return new Set(mountLines(files).keys());
}

/** Whether the content of a directory is lost when the container is removed and created again. */
export function isEphemeral(directory: string, files: MountFiles): boolean {
  const lines = mountLines(files);
  const enclosing = [...lines.keys()].filter((point) => `${directory}/`.startsWith(`${point}/`));
  return EPHEMERAL.test(lines.get(enclosing.sort().at(-1) ?? '/') ?? '');
}

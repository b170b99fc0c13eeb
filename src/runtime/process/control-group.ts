/**
 * Finds the memory limit that Linux enforces for this process. Node's own `constrainedMemory` misses the limit of a parent group,
 * such as a systemd slice or an ECS task, and takes a mere reservation for a limit.
 */
import fs from 'node:fs';
import path from 'node:path';
import { tryOr } from '../../base/try-or.ts';

/** Without a limit, version 1 reports a number close to 2^63. */
const MAX_LIMIT_BYTES = 2 ** 50;
const MOUNT = '/sys/fs/cgroup';

type ReadText = (file: string) => string;

function readText(file: string): string {
  return tryOr(() => fs.readFileSync(file, 'utf8'), '');
}

/** Returns the lowest limit of the process's control group and its parents, or null if there is none. */
export function containerLimitBytes(read: ReadText = readText): number | null {
  const groups = read('/proc/self/cgroup');
  const version1 = /^\d+:(?:[^:\n]*,)?memory(?:,[^:\n]*)?:(\/.*)$/m.exec(groups)?.[1];
  const version2 = /^0::(\/.*)$/m.exec(groups)?.[1];
  const limits = version1 === undefined ? limitsOfVersion2(version2, read) : limitsOfVersion1(version1, read);
  const lowest = Math.min(...limits.map((text) => Number.parseInt(text, 10)).filter((bytes) => bytes > 0));
  return lowest < MAX_LIMIT_BYTES ? lowest : null;
}

/** The statistics include the limits of parents that a container cannot see. */
function limitsOfVersion1(group: string, read: ReadText): string[] {
  return folders(`${MOUNT}/memory`, group).flatMap((folder) => [
    read(`${folder}/memory.limit_in_bytes`),
    /^hierarchical_memory_limit (\d+)$/m.exec(read(`${folder}/memory.stat`))?.[1] ?? '',
  ]);
}

/** Above `memory.high`, the kernel does not kill the process, but all but stops it. */
function limitsOfVersion2(group: string | undefined, read: ReadText): string[] {
  if (group === undefined) return [];
  return folders(MOUNT, group).flatMap((folder) => [read(`${folder}/memory.max`), read(`${folder}/memory.high`)]);
}

/** Returns the group's folder and its parents. A container may have its own group mounted as the root. */
function folders(mount: string, group: string): string[] {
  const parent = path.posix.dirname(group);
  return group === '/' ? [mount] : [`${mount}${group}`, ...folders(mount, parent)];
}

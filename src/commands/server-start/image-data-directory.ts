/**
 * Finds the data directory of a node in the container image. Users who switch from another image keep their volumes,
 * which are mounted at that image's path. The node prefers a directory that already has data, and then a mounted
 * volume.
 */

import { mountPoints } from '../../runtime/files/mount-points.ts';
import type { Files } from '../../runtime/runtime.ts';

/** The only volume that the kts image declares, so any other mount was made on purpose. */
const KTS_DIRECTORY = '/var/lib/kts';

interface DataLocation {
  /** The possible mount points, innermost first. */
  readonly volumes: readonly string[];
  readonly directory: string;
}

const LOCATIONS: readonly DataLocation[] = [
  { volumes: ['/bitnami/kafka/data', '/bitnami/kafka', '/bitnami'], directory: '/bitnami/kafka/data' },
  { volumes: ['/var/lib/kafka/data', '/var/lib/kafka'], directory: '/var/lib/kafka/data' },
  { volumes: ['/tmp/kraft-combined-logs'], directory: '/tmp/kraft-combined-logs' },
  { volumes: ['/tmp/kafka-logs'], directory: '/tmp/kafka-logs' },
  { volumes: ['/kafka/data'], directory: '/kafka/data/kts' },
  // wurstmeister's image appends the container name to this path, so every container there starts without data.
  { volumes: ['/kafka'], directory: '/kafka/kafka-logs' },
];

/** Returns undefined outside the image. */
export function imageDataDirectory(files: Pick<Files, 'statSync' | 'readFileSync'>): string | undefined {
  if (files.statSync(KTS_DIRECTORY) === null) return undefined;
  const directories = [KTS_DIRECTORY, ...LOCATIONS.map(({ directory }) => directory)];
  const used = directories.find((directory) => files.statSync(`${directory}/meta.properties`) !== null);
  if (used !== undefined) return used;
  const mounts = mountPoints(files);
  return LOCATIONS.find(({ volumes }) => volumes.some((path) => mounts.has(path)))?.directory ?? KTS_DIRECTORY;
}

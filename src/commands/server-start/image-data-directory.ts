/**
 * Finds the data directory of a node in the container image. People who replace another image by this one keep their
 * volumes, which are mounted at that image's path: the node uses the directory with existing data, else the mounted
 * volume.
 */

import { mountPoints } from '../../console/image/mount-points.ts';
import type { Files } from '../../runtime/runtime.ts';

/** The path of our own image, and the only volume that it declares. Any other mount was made on purpose. */
const OWN = '/var/lib/kts';

interface Place {
  /** The possible mount points, the inner path first. */
  readonly volumes: readonly string[];
  readonly directory: string;
}

const PLACES: readonly Place[] = [
  { volumes: ['/bitnami/kafka/data', '/bitnami/kafka', '/bitnami'], directory: '/bitnami/kafka/data' },
  { volumes: ['/var/lib/kafka/data', '/var/lib/kafka'], directory: '/var/lib/kafka/data' },
  { volumes: ['/tmp/kraft-combined-logs'], directory: '/tmp/kraft-combined-logs' },
  { volumes: ['/tmp/kafka-logs'], directory: '/tmp/kafka-logs' },
  // wurstmeister's image appends the container's name to the path, so that each container begins without data.
  { volumes: ['/kafka'], directory: '/kafka/kafka-logs' },
];

/** Undefined outside of the image's containers. */
export function imageDataDirectory(files: Pick<Files, 'statSync' | 'readFileSync'>): string | undefined {
  if (files.statSync(OWN) === null) return undefined;
  const directories = [OWN, ...PLACES.map(({ directory }) => directory)];
  const used = directories.find((directory) => files.statSync(`${directory}/meta.properties`) !== null);
  if (used !== undefined) return used;
  const mounts = mountPoints(files);
  return PLACES.find(({ volumes }) => volumes.some((path) => mounts.has(path)))?.directory ?? OWN;
}

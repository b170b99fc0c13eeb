/**
 * Finds a server.properties that was mounted where another image expects it. As in those images, environment variables
 * take precedence.
 */
import { parseProperties } from '../../config/sources/properties.ts';
import { mountPoints } from '../../runtime/files/mount-points.ts';
import type { Files } from '../../runtime/runtime.ts';

const NAME = 'server.properties';
/** The configuration directories of Apache's and Bitnami's images, which are empty in the kts image. */
const CONFIG_DIRECTORIES = ['/mnt/shared/config', '/bitnami/kafka/config'];
/** This directory holds the image's sample files, so it is read only if something is mounted there. */
const IMAGE_CONFIG_DIRECTORY = '/opt/kafka/config';

export interface MountedConfig {
  readonly path: string;
  readonly properties: ReadonlyMap<string, string>;
}

export function mountedConfig(files: Pick<Files, 'statSync' | 'readFileSync'>): MountedConfig | undefined {
  const mounts = mountPoints(files);
  const isMounted = mounts.has(IMAGE_CONFIG_DIRECTORY) || mounts.has(`${IMAGE_CONFIG_DIRECTORY}/${NAME}`);
  const folders = isMounted ? [...CONFIG_DIRECTORIES, IMAGE_CONFIG_DIRECTORY] : CONFIG_DIRECTORIES;
  const path = folders.map((folder) => `${folder}/${NAME}`).find((file) => files.statSync(file) !== null);
  return path === undefined ? undefined : { path, properties: parseProperties(files.readFileSync(path)) };
}

/**
 * Decides whether a node may format the empty entries among its directories. An empty directory may be the mount point of
 * a disk that is not mounted. Serving it would hide that disk's records, and use their offsets again.
 */

import { join } from 'node:path';
import { nodeIdOf } from '../../base/broker-hosts.ts';
import { KtsError } from '../../base/kts-error.ts';
import { counted } from '../../base/plural.ts';
import { isSamePath } from '../../base/same-path.ts';
import { shellQuoted } from '../../base/shell-words.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { REPLACED_LOG_DIRS } from '../../config/keys/kts-keys.ts';
import { MetadataDelta } from '../../metadata/delta.ts';
import { EMPTY_IMAGE, type PartitionImage } from '../../metadata/image.ts';
import type { Files } from '../../runtime/runtime.ts';
import { readMetaProperties } from '../../storage/directories/meta-properties.ts';
import { addedDirectory, METADATA_TOPIC_DIRECTORY, partitionDirectory } from '../../storage/file-names.ts';
import { StoredMetadata } from './stored-metadata.ts';

export interface NodeDirectories {
  readonly formatted: readonly string[];
  readonly empty: readonly string[];
}

/** Throws a KtsError unless the formatted directories hold everything that the node has stored, or the loss is accepted. */
export function checkNothingMissing(config: BrokerConfig, files: Files, directories: NodeDirectories): void {
  const { formatted, empty } = directories;
  if (empty.every((directory) => config[REPLACED_LOG_DIRS].some((entry) => isSamePath(entry, directory)))) return;
  const { isController, logDirs, metadataLogDir, nodeId } = config;
  const missing = (what: string): KtsError =>
    new KtsError(
      `${empty.join(' and ')} has no meta.properties, and this node is missing ${what}. Is the disk mounted?`,
      {
        hint: `If the disk was replaced, accept the loss of its data by starting once with: kts server-start FILE --override ${shellQuoted(`${REPLACED_LOG_DIRS}=${empty.join(',')}`)}`,
      },
    );
  const source = formatted.includes(metadataLogDir)
    ? metadataLogDir
    : formatted.find((directory) => files.statSync(join(directory, METADATA_TOPIC_DIRECTORY)) !== null);
  if (source === undefined) {
    // A broker's metadata log is only a copy. Without that copy, however, the broker cannot check its log directories.
    if (isController || empty.some((directory) => logDirs.includes(directory))) throw missing('its metadata log');
    return;
  }
  if (isController && source !== metadataLogDir) {
    throw new KtsError(
      `This controller's metadata log is in ${source}, but the configuration expects it in ${metadataLogDir}.`,
      {
        hint: `Set metadata.log.dir to ${source}. Without that key, the first entry of log.dirs holds the metadata.`,
      },
    );
  }
  const replicas = [...missingReplicas(nodeId, files, source, formatted)];
  const onlyCopies = replicas.filter(({ isOnlyCopy }) => isOnlyCopy);
  const example = onlyCopies[0] ?? replicas[0];
  if (example === undefined) return;
  const loss = onlyCopies.length === 0 ? '' : ` (${onlyCopies.length} without another copy)`;
  throw missing(`${counted(replicas.length, 'replica')}${loss}, such as ${example.name}`);
}

interface MissingReplica {
  readonly name: string;
  readonly isOnlyCopy: boolean;
}

/** Yields the replicas of the node's brokers that have neither their assigned directory nor a log in another one. */
function* missingReplicas(
  nodeId: number,
  files: Files,
  source: string,
  formatted: readonly string[],
): Generator<MissingReplica> {
  const delta = new MetadataDelta(EMPTY_IMAGE);
  new StoredMetadata(files, source, delta);
  const isPresent = (name: string, brokerId: number, { replicas, directories }: PartitionImage): boolean =>
    formatted.some((parent) => {
      const directory = brokerId === nodeId ? parent : addedDirectory(parent, brokerId);
      if (files.statSync(join(directory, name)) !== null) return true;
      const assignedId = directories[replicas.indexOf(brokerId)];
      return assignedId !== undefined && assignedId === readMetaProperties(files, directory)?.directoryId;
    });
  for (const topic of delta.topics.values()) {
    for (const partition of topic.partitions.values()) {
      const name = partitionDirectory(topic.name, partition.partitionId);
      const own = partition.replicas.filter((id) => id === nodeId || nodeIdOf(id) === nodeId);
      if (own.some((id) => !isPresent(name, id, partition)))
        yield { name, isOnlyCopy: partition.replicas.length === 1 };
    }
  }
}

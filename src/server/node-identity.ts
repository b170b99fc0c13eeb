/**
 * A node's identity, as recorded in its directories. They must all agree with each other and with the configuration. A
 * new empty directory among formatted ones gets the same identity, unless it may stand in for a disk that is not mounted.
 * An unreadable directory is not formatted: a new directory.id would make it a different voter and would not match its
 * assigned replicas.
 */

import { join } from 'node:path';
import { KtsError } from '../base/kts-error.ts';
import type { Logger } from '../base/logger.ts';
import { randomUuid, type Uuid } from '../base/uuid.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import { REPLACED_LOG_DIRS } from '../config/keys/kts-keys.ts';
import { makePrivateDirectory } from '../runtime/files/private-files.ts';
import type { FileLock, Files, Runtime } from '../runtime/runtime.ts';
import {
  type MetaProperties,
  readMetaProperties,
  writeMetaProperties,
} from '../storage/directories/meta-properties.ts';
import { LOCK_FILE, METADATA_TOPIC_DIRECTORY } from '../storage/file-names.ts';
import { formatCommand, namesOtherNodes, needsVoterOption } from './format/format-command.ts';
import { checkNothingMissing } from './stored-state/missing-directories.ts';

export interface NodeIdentity {
  readonly clusterId: string;
  /** The `directory.id` of the directory that holds the metadata log. */
  readonly metadataDirectoryId: Uuid;
}

export function loadNodeIdentity(config: BrokerConfig, runtime: Runtime, logger: Logger): NodeIdentity {
  const directories = [...new Set([config.metadataLogDir, ...config.logDirs])];
  const found = new Map<string, MetaProperties>();
  const unreadable = new Set<string>();
  for (const directory of directories) {
    try {
      const properties = readMetaProperties(runtime.files, directory);
      if (properties !== null) found.set(directory, properties);
    } catch (error) {
      if (error instanceof KtsError) throw error;
      logger.error(`Error while reading meta.properties file ${join(directory, 'meta.properties')}`, error);
      if (directory === config.metadataLogDir) throw unreadableMetadata(directory, error);
      // The log manager handles directories that cannot be read.
      unreadable.add(directory);
    }
  }
  const first = found.get(config.metadataLogDir) ?? found.values().next().value;
  if (!first) {
    const hint = formatHint(
      config,
      runtime.files.statSync(join(config.metadataLogDir, METADATA_TOPIC_DIRECTORY)) !== null,
    );
    throw new KtsError('No readable meta.properties files found.', { hint });
  }
  for (const [directory, properties] of found)
    check(join(directory, 'meta.properties'), properties, first, config.nodeId);
  const empty = directories.filter((directory) => !found.has(directory) && !unreadable.has(directory));
  checkNothingMissing(config, runtime.files, { formatted: [...found.keys()], empty });
  if (empty.length === 0 && config[REPLACED_LOG_DIRS].length > 0)
    logger.warn(`Remove ${REPLACED_LOG_DIRS}. While it is set, a disk that is not mounted is served as an empty one`);
  const ids = new Map<string, Uuid>();
  for (const directory of directories) {
    if (unreadable.has(directory)) continue;
    const known = found.get(directory)?.directoryId;
    ids.set(directory, known ?? adopt(directory, { ...first, directoryId: null }, runtime, logger));
  }
  return { clusterId: first.clusterId, metadataDirectoryId: ids.get(config.metadataLogDir) as Uuid };
}

/** A directory with data must not get another cluster's id, and a new directory.id would make it a different voter. */
function formatHint(config: BrokerConfig, hasData: boolean): string {
  const { logDirs, metadataLogDir } = config;
  if (hasData)
    return `${metadataLogDir} contains data. Restore its meta.properties, or format it with the cluster's id, which kts cluster cluster-id prints.`;
  const where = `(log.dirs: ${logDirs.join(', ')})`;
  if (!namesOtherNodes(config))
    return `Format the storage first: ${formatCommand(config, '--cluster-id "$(kts storage random-uuid)"')} ${where}.`;
  const voters = needsVoterOption(config)
    ? ', and the same --initial-controllers instead of --no-initial-controllers'
    : '';
  return (
    `Is the disk mounted ${where}? If it is new, join the cluster with: ${formatCommand(config, '--cluster-id CLUSTER_ID')}. ` +
    `kts cluster cluster-id prints the id of a running cluster. To create a cluster, give all its nodes the same id from kts storage random-uuid${voters}.`
  );
}

function unreadableMetadata(directory: string, error: unknown): KtsError {
  return new KtsError(
    `Encountered I/O error in metadata log directory ${directory}. Cannot continue: ${(error as Error).message}`,
    { hint: 'Check the disk. If it is lost, replace it and format the new one with kts storage format.' },
  );
}

function check(path: string, properties: MetaProperties, first: MetaProperties, nodeId: number): void {
  if (properties.clusterId !== first.clusterId) {
    throw new KtsError(
      `Invalid cluster.id in: ${path}. Expected ${first.clusterId}, but read ${properties.clusterId}`,
      { hint: 'All log.dirs must belong to the same cluster. Remove the directory that does not.' },
    );
  }
  if (properties.nodeId !== nodeId) {
    throw new KtsError(
      `Stored node id ${properties.nodeId} doesn't match previous node id ${nodeId} in ${path}. If you moved your data, ` +
        'make sure your configured node id matches. If you intend to create a new node, you should remove all data in ' +
        'your data directories.',
      {
        hint: `The directory belongs to node ${properties.nodeId}, and the file now sets the id ${nodeId}. If you have just corrected the id of a new node, empty its data directories.`,
      },
    );
  }
}

function adopt(directory: string, properties: MetaProperties, runtime: Runtime, logger: Logger): Uuid {
  const directoryId = randomUuid((size) => runtime.random.bytes(size));
  try {
    makePrivateDirectory(runtime.files, directory);
    writeMetaProperties(runtime.files, directory, { ...properties, directoryId });
    logger.info(`Initializing ${directory} with directory.id ${directoryId}`);
  } catch (error) {
    logger.error(`meta.properties could not be written in ${directory}`, error);
  }
  return directoryId;
}

// Locks a directory that holds the metadata log but no partitions. The directories in log.dirs have their own locks.

/** Throws with Kafka's message if another process holds the lock. */
export function lockDirectory(files: Files, directory: string): FileLock {
  const lock = files.lockSync(join(directory, LOCK_FILE));
  if (lock !== null) return lock;
  throw new KtsError(
    `Failed to acquire lock on file .lock in ${directory}. A Kafka instance in another process or thread is using this directory.`,
    { hint: 'Stop the other node first, or give this one its own directories in metadata.log.dir and log.dirs.' },
  );
}

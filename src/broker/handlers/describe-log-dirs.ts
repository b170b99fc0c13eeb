/** DescribeLogDirs: lists the log directories, their replicas and their disk usage (KIP-113, KIP-827). */
import { type ApiRow, apiRow } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import {
  type DescribeLogDirsRequest,
  describeLogDirsRequest,
  describeLogDirsResponse,
} from '../../protocol/messages/describe-log-dirs.ts';
import { Operation } from '../../security/authorizer/acl.ts';
import type { LogDirectory } from '../../storage/directories/log-directory.ts';
import { isDiskError } from '../../storage/log/log-context.ts';
import type { UnifiedLog } from '../../storage/log/unified-log.ts';
import type { Partition } from '../partition/partition.ts';
import type { BrokerServices } from '../services.ts';

export function describeLogDirsRow(services: BrokerServices): ApiRow {
  return apiRow({
    request: describeLogDirsRequest,
    response: describeLogDirsResponse,
    handle: (request, context) => {
      services.authorization.authorizeCluster(context, Operation.DESCRIBE);
      const replicas = wantedPartitions(services, request).flatMap((partition) => replicasOf(services, partition));
      const hosted = Map.groupBy(replicas, ({ log }) => log.directory);
      return {
        throttleTimeMs: 0,
        errorCode: ErrorCode.NONE,
        results: services.logs.directories.map((directory) => {
          const space = spaceOf(services, directory);
          if (space === null) {
            return { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, logDir: directory.path, topics: [] };
          }
          return {
            errorCode: ErrorCode.NONE,
            logDir: directory.path,
            topics: topicsOf(hosted.get(directory.path) ?? []),
            totalBytes: space.totalBytes,
            usableBytes: space.usableBytes,
            isCordoned: directory.isCordoned,
          };
        }),
      };
    },
    errorResponse: (_request, code) => ({ throttleTimeMs: 0, errorCode: code, results: [] }),
  });
}

/** Returns null if the directory is offline, or if its disk has failed and no log has noticed yet. */
function spaceOf({ runtime, logger }: BrokerServices, { path, offline }: LogDirectory) {
  if (offline) return null;
  try {
    return runtime.files.freeBytesSync(path);
  } catch (error) {
    if (!isDiskError(error)) throw error;
    logger.error(`Error while describing replica in dir ${path}`, error);
    return null;
  }
}

function wantedPartitions(services: BrokerServices, request: DescribeLogDirsRequest): Partition[] {
  if (request.topics === null) return [...services.replicas.all()];
  const wanted: Partition[] = [];
  for (const { topic, partitions } of request.topics) {
    for (const index of partitions) {
      const partition = services.replicas.get(topic, index);
      if (partition) wanted.push(partition);
    }
  }
  return wanted;
}

interface LocalReplica {
  readonly partition: Partition;
  readonly log: UnifiedLog;
  /** The offset that lag is measured against: the high watermark, or for a future log the current log's end offset. */
  readonly goal: number;
}

/** Returns the replica's log and, during a move, its future log in the other directory. */
function replicasOf(services: BrokerServices, partition: Partition): LocalReplica[] {
  const { log } = partition;
  const future = services.logs.futures.get(partition.name);
  const present = { partition, log, goal: log.highWatermark };
  return future === null ? [present] : [present, { partition, log: future, goal: log.logEndOffset }];
}

function topicsOf(replicas: readonly LocalReplica[]) {
  const byTopic = Map.groupBy(replicas, ({ partition }) => partition.topic);
  return [...byTopic].map(([name, hosted]) => ({
    name,
    partitions: hosted.map(({ partition, log, goal }) => ({
      partitionIndex: partition.id,
      partitionSize: log.sizeInBytes,
      offsetLag: Math.max(0, goal - log.logEndOffset),
      isFutureKey: log !== partition.log,
    })),
  }));
}

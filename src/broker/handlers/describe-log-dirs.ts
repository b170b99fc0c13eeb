/** DescribeLogDirs: lists the log directories, their replicas and their disk usage (KIP-113, KIP-827). */
import { resolve } from 'node:path';
import type { Steps } from '../../base/steps.ts';
import { MV } from '../../metadata/features.ts';
import { metadataVersionOf } from '../../metadata/image.ts';
import { type ApiRow, apiRow, SlicedResponse } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import {
  type DescribeLogDirsRequest,
  describeLogDirsRequest,
  describeLogDirsResponse,
} from '../../protocol/messages/describe-log-dirs.ts';
import type { Encodable } from '../../protocol/schema.ts';
import { Operation } from '../../security/authorizer/acl.ts';
import type { LogDirectory } from '../../storage/directories/log-directory.ts';
import { isDiskError } from '../../storage/log/log-context.ts';
import type { Partition } from '../partition/partition.ts';
import type { BrokerServices } from '../services.ts';

type Response = Encodable<typeof describeLogDirsResponse>;
type ReplicaResponse = Response['results'][number]['topics'][number]['partitions'][number];

export function describeLogDirsRow(services: BrokerServices): ApiRow {
  return apiRow({
    request: describeLogDirsRequest,
    response: describeLogDirsResponse,
    handle: (request, context) => {
      services.authorization.authorizeCluster(context, Operation.DESCRIBE);
      return new SlicedResponse(() => describeLogDirs(services, request));
    },
    errorResponse: (_request, code) => ({ throttleTimeMs: 0, errorCode: code, results: [] }),
  });
}

function* describeLogDirs(services: BrokerServices, request: DescribeLogDirsRequest): Steps<Response> {
  yield* services.replicas.deferred?.hostRemaining() ?? [];
  const hosted = new Map(services.logs.directories.map(({ path }) => [path, new HostedTopics()]));
  for (const partition of wantedPartitions(services, request)) {
    const { log } = partition;
    // Lag is measured against the high watermark, and for a future log against the current log's end offset.
    const add = (replica: Partition['log'], goal: number) =>
      hosted.get(replica.directory)?.add(partition.topic, {
        partitionIndex: partition.id,
        partitionSize: replica.sizeInBytes,
        offsetLag: Math.max(0, goal - replica.logEndOffset),
        isFutureKey: replica !== log,
      });
    add(log, log.highWatermark);
    const future = services.logs.futures.get(partition.name);
    if (future !== null) add(future, log.logEndOffset);
    yield;
  }
  // Below this version the controller does not know about cordons, and keeps placing replicas on the broker.
  const supportsCordons = metadataVersionOf(services.image()) >= MV.cordonedDirs;
  const results = services.logs.directories.map((directory) => {
    const logDir = resolve(directory.path);
    const space = spaceOf(services, directory);
    if (space === null) return { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, logDir, topics: [] };
    return {
      errorCode: ErrorCode.NONE,
      logDir,
      topics: hosted.get(directory.path)?.topics ?? [],
      totalBytes: space.totalBytes,
      usableBytes: space.usableBytes,
      isCordoned: supportsCordons && directory.isCordoned,
    };
  });
  return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, results };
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

function* wantedPartitions(services: BrokerServices, request: DescribeLogDirsRequest): Iterable<Partition> {
  if (request.topics === null) yield* services.replicas.all();
  for (const { topic, partitions } of request.topics ?? []) {
    for (const index of partitions) {
      const partition = services.replicas.get(topic, index);
      if (partition) yield partition;
    }
  }
}

/** The replicas in one directory, grouped by topic. */
class HostedTopics {
  readonly topics: { readonly name: string; readonly partitions: ReplicaResponse[] }[] = [];
  readonly #byName = new Map<string, ReplicaResponse[]>();

  add(name: string, replica: ReplicaResponse): void {
    let partitions = this.#byName.get(name);
    if (partitions === undefined) {
      partitions = [];
      this.#byName.set(name, partitions);
      this.topics.push({ name, partitions });
    }
    partitions.push(replica);
  }
}

/** A transaction coordinator with in-memory logs and a manual clock. Tests can make partitions reject markers. */
import { partitionFor } from '../../../src/base/java/partition-for.ts';
import { buildRecordBatch } from '../../../src/coordinator/record-batches.ts';
import type { ProducerResponse } from '../../../src/coordinator/transaction/decision.ts';
import type {
  EndMarker,
  MarkerSender,
  PartitionMarkerResult,
} from '../../../src/coordinator/transaction/marker-sender.ts';
import type { TransactionCoordinatorConfig } from '../../../src/coordinator/transaction/transaction-config.ts';
import { TransactionCoordinator } from '../../../src/coordinator/transaction/transaction-coordinator.ts';
import {
  newTransactionalId,
  type TopicPartitions,
  type TransactionMetadata,
} from '../../../src/coordinator/transaction/transaction-metadata.ts';
import {
  decodeRecord,
  encodeRecord,
  type TransactionRecord,
} from '../../../src/coordinator/transaction/transaction-records.ts';
import { MetadataDelta } from '../../../src/metadata/delta.ts';
import { EMPTY_IMAGE } from '../../../src/metadata/image.ts';
import { type Limits, MemoryLogs, SimulatedTime, seededRandom, settled, warningLogger } from '../group/harness.ts';

export const PARTITIONS = 5;

export const DEFAULT_CONFIG: TransactionCoordinatorConfig = {
  maxTimeoutMs: 900_000,
  idExpirationMs: 604_800_000,
  abortIntervalMs: 10_000,
  expirationIntervalMs: 3_600_000,
  isTwoPhaseCommitEnabled: false,
  commitTimeoutMs: 30_000,
};

export interface WrittenMarker extends EndMarker {
  readonly partition: string;
}

/** The topic partitions that receive markers. */
export class FakePartitions implements MarkerSender {
  readonly written: WrittenMarker[] = [];
  /** The error that a partition returns for a marker, by `topic-partition`. */
  readonly refusals = new Map<string, number>();
  /** Responses wait for `release`. */
  isHolding = false;
  #held: (() => void)[] = [];

  async send(marker: EndMarker, partitions: TopicPartitions): Promise<readonly PartitionMarkerResult[]> {
    if (this.isHolding) await new Promise<void>((resolve) => this.#held.push(resolve));
    const responses: PartitionMarkerResult[] = [];
    for (const [topic, indexes] of partitions) {
      for (const partition of indexes) {
        const name = `${topic}-${partition}`;
        const errorCode = this.refusals.get(name) ?? 0;
        if (errorCode === 0) this.written.push({ ...marker, partition: name });
        responses.push({ topic, partition, errorCode });
      }
    }
    return responses;
  }

  async release(): Promise<void> {
    for (const resolve of this.#held.splice(0)) resolve();
    await settled();
  }
}

export interface Harness {
  readonly time: SimulatedTime;
  readonly logs: MemoryLogs;
  readonly partitions: FakePartitions;
  readonly coordinator: TransactionCoordinator;
  readonly config: TransactionCoordinatorConfig;
  leaderEpoch: number;
  nextProducerId: number;
}

export interface StartOptions
  extends Partial<Pick<Harness, 'time' | 'logs' | 'partitions' | 'nextProducerId'>>,
    Limits {
  readonly warnings?: string[];
  readonly config?: Partial<TransactionCoordinatorConfig>;
  /** The level of `transaction.version`. */
  readonly level?: number;
  readonly leaderEpoch?: number;
}

/** A coordinator that leads every partition. */
export async function startCoordinator(options: StartOptions = {}): Promise<Harness> {
  const { time = new SimulatedTime(), logs = new MemoryLogs(), partitions = new FakePartitions() } = options;
  const config = { ...DEFAULT_CONFIG, ...options.config };
  const harness = {
    time,
    logs,
    partitions,
    config,
    leaderEpoch: options.leaderEpoch ?? 0,
    nextProducerId: options.nextProducerId ?? 1000,
  } as Harness & { coordinator: TransactionCoordinator };
  harness.coordinator = new TransactionCoordinator({
    nodeId: 1,
    clock: time,
    timers: time,
    random: seededRandom(1),
    logger: warningLogger(options.warnings ?? []),
    config: () => config,
    writer: logs,
    unpackedBytes: options.unpackedBytes ?? 0,
    maxListed: options.maxListed ?? Number.POSITIVE_INFINITY,
    partitionOf: (id) => partitionFor(id, options.shards ?? PARTITIONS),
    markers: partitions,
    producerIds: { next: async () => harness.nextProducerId++ },
    onBug: (failure) => {
      throw failure;
    },
  });
  const image = { ...EMPTY_IMAGE, features: new Map([['transaction.version', options.level ?? 2]]) };
  harness.coordinator.onMetadataUpdate(new MetadataDelta(EMPTY_IMAGE), image);
  await elect(harness);
  return harness;
}

export async function elect({ coordinator, logs, leaderEpoch }: Harness): Promise<void> {
  for (let p = 0; p < PARTITIONS; p++) coordinator.onElected(p, leaderEpoch, logs.loader(p));
  for (;;) {
    try {
      coordinator.list({ states: new Set(), producerIds: new Set(), durationMs: -1 });
      break;
    } catch {
      await settled();
    }
  }
  await settled();
}

/** Stops the broker and lets another one lead the same logs. */
export function restart(harness: Harness, options: StartOptions = {}): Promise<Harness> {
  harness.coordinator.shutdown();
  const { time, logs, partitions, nextProducerId } = harness;
  return startCoordinator({ time, logs, partitions, nextProducerId, leaderEpoch: harness.leaderEpoch + 1, ...options });
}

export const ID = 'tx';

interface Expected {
  readonly producerId: number;
  readonly producerEpoch: number;
}

export async function init(
  { coordinator }: Harness,
  options: { expected?: Expected; timeoutMs?: number; id?: string; twoPhase?: boolean; keep?: boolean } = {},
): Promise<ProducerResponse> {
  return coordinator.initProducerId({
    transactionalId: options.id ?? ID,
    timeoutMs: options.timeoutMs ?? 60_000,
    expected: options.expected ?? null,
    enableTwoPhaseCommit: options.twoPhase ?? false,
    keepPreparedTransaction: options.keep ?? false,
  });
}

export const topic = (name: string, ...partitions: number[]): TopicPartitions => new Map([[name, new Set(partitions)]]);

export function add(
  { coordinator }: Harness,
  { producerId, producerEpoch }: Expected,
  partitions: TopicPartitions = topic('t', 0),
  version = 2,
): Promise<number> {
  return coordinator.addPartitions({ transactionalId: ID, producerId, producerEpoch, partitions }, version);
}

export function end(
  { coordinator }: Harness,
  { producerId, producerEpoch }: Expected,
  isCommit: boolean,
  version = 2,
): Promise<ProducerResponse> {
  return coordinator.endTransaction({
    transactionalId: ID,
    producerId,
    producerEpoch,
    isCommit,
    clientTransactionVersion: version,
  });
}

/** Logs that end with this state for the id. */
export function logsWith(change: Partial<TransactionMetadata>, id = ID): MemoryLogs {
  const logs = new MemoryLogs();
  const metadata = { ...newTransactionalId(1000), producerEpoch: 0, timeoutMs: 60_000, ...change };
  const bytes = encodeRecord({ transactionalId: id, metadata, valueVersion: 1 });
  logs.append(
    partitionFor(id, PARTITIONS),
    buildRecordBatch([bytes], 1, { baseSequence: -1, compression: 0, partitionLeaderEpoch: 0 }),
    0,
  );
  return logs;
}

export function records({ logs }: Harness, id = ID): TransactionRecord[] {
  const found: TransactionRecord[] = [];
  for (const { key, value } of logs.raw(partitionFor(id, PARTITIONS))) {
    const record = decodeRecord(key, value);
    if (record?.transactionalId === id) found.push(record);
  }
  return found;
}

/** The logged states, oldest first. */
export function states(harness: Harness, id = ID): string[] {
  return records(harness, id).map(({ metadata }) => metadata?.state ?? 'gone');
}

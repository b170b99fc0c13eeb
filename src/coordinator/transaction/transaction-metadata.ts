/**
 * The state of one transactional id, with its transitions as pure functions (KIP-98, KIP-360, KIP-890). Each transition
 * creates a new object, which is written to `__transaction_state` as one record.
 *
 * Invariant: an epoch is given to a client only if a higher one remains for fencing it.
 */
import { assert } from '../../base/assert.ts';
import { NO_PRODUCER_ID } from '../../protocol/batch/batch.ts';

/** In the order of their ids in records. Kafka never writes the last two. */
export const TRANSACTION_STATES = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
  'Dead',
  'PrepareEpochFence',
] as const;
export type TransactionState = (typeof TRANSACTION_STATES)[number];

/** Partitions by topic. */
export type TopicPartitions = ReadonlyMap<string, ReadonlySet<number>>;
export const NO_PARTITIONS: TopicPartitions = new Map();

export const NO_PRODUCER_EPOCH = -1;
const MAX_EPOCH = 32_767;
/** From this level of `transaction.version` on, the end of each transaction bumps the epoch (KIP-890). */
export const EPOCH_BUMP_VERSION = 2;
/**
 * The timeout value of a two-phase transaction (KIP-939), which only its external coordinator ends. It never times out.
 */
export const TWO_PHASE_TIMEOUT_MS = 2_147_483_647;

export interface TransactionMetadata {
  readonly producerId: number;
  /** The producer id before the last transition. It identifies a retry of the request that changed the id. */
  readonly previousProducerId: number;
  /** The producer id to use after the transaction ends, because the current id's epochs are exhausted. */
  readonly nextProducerId: number;
  readonly producerEpoch: number;
  /** The epoch before the last bump. It is not written to the log, so another coordinator cannot recognize a retry. */
  readonly lastProducerEpoch: number;
  readonly timeoutMs: number;
  readonly state: TransactionState;
  readonly partitions: TopicPartitions;
  /** When the first partition was added, or -1 if there is no transaction. */
  readonly startTimestampMs: number;
  readonly lastUpdateTimestampMs: number;
  /** The level of `transaction.version` that the client used for the last transition. */
  readonly clientTransactionVersion: number;
}

const PREVIOUS_STATES: Readonly<Record<TransactionState, readonly TransactionState[]>> = {
  Empty: ['Empty', 'CompleteCommit', 'CompleteAbort'],
  Ongoing: ['Ongoing', 'Empty', 'CompleteCommit', 'CompleteAbort'],
  PrepareCommit: ['Ongoing'],
  PrepareAbort: ['Ongoing', 'Empty', 'CompleteCommit', 'CompleteAbort'],
  CompleteCommit: ['PrepareCommit'],
  CompleteAbort: ['PrepareAbort'],
  Dead: [],
  PrepareEpochFence: [],
};

function transition(from: TransactionMetadata, change: Partial<TransactionMetadata>): TransactionMetadata {
  const next = { ...from, previousProducerId: from.producerId, ...change };
  assert(PREVIOUS_STATES[next.state].includes(from.state), `illegal transition from ${from.state} to ${next.state}`);
  assert(next.producerId >= 0 && next.producerEpoch >= 0, `invalid id or epoch of producer ${next.producerId}`);
  return next;
}

export function isEnding({ state }: TransactionMetadata): boolean {
  return state === 'PrepareCommit' || state === 'PrepareAbort';
}

/** Whether the id has no transaction that is open or ending. */
export function isFinished({ state }: { readonly state: string }): boolean {
  return state === 'Empty' || state === 'CompleteCommit' || state === 'CompleteAbort';
}

/** The last epoch is reserved for fencing the producer. */
export function isEpochExhausted(epoch: number): boolean {
  return epoch >= MAX_EPOCH - 1;
}

/** Returns the state of a new transactional id, which has no epoch yet. */
export function newTransactionalId(producerId: number): TransactionMetadata {
  return {
    producerId,
    previousProducerId: NO_PRODUCER_ID,
    nextProducerId: NO_PRODUCER_ID,
    producerEpoch: NO_PRODUCER_EPOCH,
    lastProducerEpoch: NO_PRODUCER_EPOCH,
    timeoutMs: 0,
    state: 'Empty',
    partitions: NO_PARTITIONS,
    startTimestampMs: -1,
    lastUpdateTimestampMs: -1,
    clientTransactionVersion: 0,
  };
}

export interface Initialization {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly lastProducerEpoch: number;
  readonly timeoutMs: number;
  readonly nowMs: number;
}

/** The InitProducerId transition: the new epoch or id fences the previous producer. */
export function initialized(from: TransactionMetadata, { nowMs, ...change }: Initialization): TransactionMetadata {
  return transition(from, {
    ...change,
    state: 'Empty',
    partitions: NO_PARTITIONS,
    startTimestampMs: -1,
    lastUpdateTimestampMs: nowMs,
  });
}

export interface PartitionsAdded {
  readonly partitions: TopicPartitions;
  readonly clientTransactionVersion: number;
  readonly nowMs: number;
}

export function withPartitions(from: TransactionMetadata, added: PartitionsAdded): TransactionMetadata {
  return transition(from, {
    state: 'Ongoing',
    partitions: union(from.partitions, added.partitions),
    startTimestampMs: from.state === 'Ongoing' ? from.startTimestampMs : added.nowMs,
    lastUpdateTimestampMs: added.nowMs,
    clientTransactionVersion: added.clientTransactionVersion,
  });
}

export interface Ending {
  readonly isCommit: boolean;
  readonly clientTransactionVersion: number;
  /** The next producer id if the epochs are exhausted, otherwise NO_PRODUCER_ID. */
  readonly nextProducerId: number;
  readonly nowMs: number;
}

/**
 * The decision to commit or abort, which is final once committed. With version 2 it bumps the epoch, so that a late
 * record from the ended transaction cannot open the next one.
 */
export function prepared(from: TransactionMetadata, ending: Ending): TransactionMetadata {
  const { isCommit, clientTransactionVersion, nextProducerId, nowMs } = ending;
  const bumps = clientTransactionVersion >= EPOCH_BUMP_VERSION;
  return transition(from, {
    state: isCommit ? 'PrepareCommit' : 'PrepareAbort',
    producerEpoch: bumps ? nextEpoch(from) : from.producerEpoch,
    lastProducerEpoch: bumps ? from.producerEpoch : from.lastProducerEpoch,
    nextProducerId,
    startTimestampMs: from.state === 'Ongoing' ? from.startTimestampMs : nowMs,
    lastUpdateTimestampMs: nowMs,
    clientTransactionVersion,
  });
}

/** An abort initiated by the coordinator, which fences the producer with a higher epoch. */
export function fenced(from: TransactionMetadata, ending: Omit<Ending, 'isCommit'>): TransactionMetadata {
  if (ending.clientTransactionVersion >= EPOCH_BUMP_VERSION) return prepared(from, { ...ending, isCommit: false });
  const bumped = { ...from, producerEpoch: nextEpoch(from), lastProducerEpoch: NO_PRODUCER_EPOCH };
  return prepared(bumped, { ...ending, isCommit: false });
}

/** The transition after every partition has the marker. */
export function completed(from: TransactionMetadata, nowMs: number): TransactionMetadata {
  return transition(from, {
    ...successor(from),
    state: from.state === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort',
    nextProducerId: NO_PRODUCER_ID,
    partitions: NO_PARTITIONS,
    lastUpdateTimestampMs: nowMs,
  });
}

/** Returns the producer id and epoch that the client uses after the transaction. */
export function successor(ending: TransactionMetadata): Pick<TransactionMetadata, 'producerId' | 'producerEpoch'> {
  const rotates = ending.clientTransactionVersion >= EPOCH_BUMP_VERSION && ending.nextProducerId !== NO_PRODUCER_ID;
  return rotates
    ? { producerId: ending.nextProducerId, producerEpoch: 0 }
    : { producerId: ending.producerId, producerEpoch: ending.producerEpoch };
}

function nextEpoch({ producerEpoch }: TransactionMetadata): number {
  return Math.min(MAX_EPOCH, producerEpoch + 1);
}

export function containsAll(partitions: TopicPartitions, others: TopicPartitions): boolean {
  for (const [topic, indexes] of others) {
    const known = partitions.get(topic);
    for (const index of indexes) if (known === undefined || !known.has(index)) return false;
  }
  return true;
}

function union(partitions: TopicPartitions, others: TopicPartitions): TopicPartitions {
  const all = new Map(partitions);
  for (const [topic, indexes] of others) all.set(topic, (all.get(topic) ?? new Set<number>()).union(indexes));
  return all;
}

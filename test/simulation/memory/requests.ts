/** The requests that the well-behaved application and those with mistakes have in common. */
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import {
  FIND_COORDINATOR,
  INIT_PRODUCER_ID,
  METADATA,
  OFFSET_COMMIT,
  PRODUCE,
} from '../../e2e/cluster/support/apis.ts';
import { BareConnection } from '../bare-connection.ts';
import type { Topic } from './clients.ts';
import type { Stage } from './stage.ts';

/** Only the first node has these partitions. */
export const EVENTS: Topic = { name: 'events', partitions: 400 };
const EVENT_PARTITIONS = Array.from({ length: 20 }, (_, index) => index);
/** A few hundred requests fill this pool. */
export const POOL_BYTES = 128 * 1024;
export const SMALL_POOL = { 'kts.memory.state.bytes': String(POOL_BYTES) };
export const KeyType = { group: 0, transaction: 1 } as const;

/** Like real clients, it begins with a small request, from which the node learns the client id. */
export async function open({ runtime, nodes }: Stage, clientId: string, host = nodes[0].name): Promise<BareConnection> {
  const connection = await BareConnection.open(runtime, host, clientId);
  await connection.call(METADATA, { topics: [], allowAutoTopicCreation: false });
  return connection;
}

export async function findCoordinator(stage: Stage, connection: BareConnection, key: string, keyType: number) {
  for (;;) {
    const { errorCode, host } = await connection.call(FIND_COORDINATOR, { key, keyType });
    if (errorCode === ErrorCode.NONE) return host;
    await pause(stage.runtime, 100);
  }
}

export function produceBody(name: string, indexes: readonly number[], records: Buffer) {
  const partitionData = indexes.map((index) => ({ index, records }));
  return { transactionalId: null, acks: -1, timeoutMs: 60_000, topicData: [{ name, partitionData }] };
}

export function initProducer(connection: BareConnection, transactionalId: string | null = null) {
  return connection.call(INIT_PRODUCER_ID, { transactionalId, transactionTimeoutMs: 60_000 });
}

export interface StateKind {
  readonly name: string;
  /** Null if the state is on the leader of `EVENTS`. */
  readonly keyType: number | null;
  /** The error for a request that finds no room. */
  readonly noRoomCode: number;
  /** Returns the error code. */
  create(connection: BareConnection, id: string, nowMs: number): Promise<number | undefined>;
}

/** The kinds of state that any client can create. */
export const STATE_KINDS: readonly StateKind[] = [
  {
    name: 'producer',
    keyType: null,
    noRoomCode: ErrorCode.NOT_ENOUGH_REPLICAS,
    async create(connection, _id, timestamp) {
      const { errorCode, producerId, producerEpoch } = await initProducer(connection);
      if (errorCode !== ErrorCode.NONE) return errorCode;
      const batch = buildBatch([{ value: null, timestamp }], { producerId, producerEpoch, baseSequence: 0 });
      const { responses } = await connection.call(PRODUCE, produceBody(EVENTS.name, EVENT_PARTITIONS, batch));
      return responses[0]?.partitionResponses[0]?.errorCode;
    },
  },
  {
    name: 'group',
    keyType: KeyType.group,
    noRoomCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
    async create(connection, groupId) {
      const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: null }];
      const request = { groupId, memberId: '', topics: [{ name: EVENTS.name, partitions }] };
      return (await connection.call(OFFSET_COMMIT, request)).topics[0]?.partitions[0]?.errorCode;
    },
  },
  {
    name: 'transactional id',
    keyType: KeyType.transaction,
    noRoomCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
    create: async (connection, id) => (await initProducer(connection, id)).errorCode,
  },
];

/** Creates state as a short-lived client does, and returns the error code. */
export async function createState(stage: Stage, kind: StateKind, clientId: string, id: string) {
  const first = await open(stage, clientId);
  const host = kind.keyType === null ? null : await findCoordinator(stage, first, id, kind.keyType);
  const connection = host === null ? first : await open(stage, clientId, host);
  const errorCode = await kind.create(connection, id, stage.runtime.clock.nowMs());
  for (const { socket } of [first, connection]) socket.destroy();
  return errorCode;
}

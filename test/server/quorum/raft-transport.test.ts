/** Raft messages sent as Kafka requests and responses, from one node's transport to another's listener. */
import { beforeEach, describe, expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../src/base/logger.ts';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { PLAINTEXT } from '../../../src/network/client/channel-security.ts';
import { handlerTable } from '../../../src/network/server/handler.ts';
import { RequestServer } from '../../../src/network/server/request-server.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { NodeAddress, RaftRequest, RaftResponse } from '../../../src/raft/messages.ts';
import type { Runtime } from '../../../src/runtime/runtime.ts';
import { raftRows } from '../../../src/server/quorum/raft-rows.ts';
import { RaftLinks } from '../../../src/server/quorum/raft-transport.ts';
import { ManualTime } from '../../support/manual-time.ts';
import { MemorySockets } from '../../support/memory-sockets.ts';

const DIRECTORY = 'JEXY6aqzQY-32P5TStzaFg';
const OTHER = 'KEXY6aqzQY-32P5TStzaFg';
const ENDPOINT = { name: 'CONTROLLER', host: 'h', port: 65_535 };
const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

const clusterId = 'c';
const replica = { id: 3, directoryId: OTHER };
const HEAD = { errorCode: 0, errorMessage: null, leaderId: 2, epoch: 7, nodes: [{ id: 2, host: 'h', port: 9093 }] };
const FETCHED = { highWatermark: 9, logStartOffset: 4, diverging: null, snapshotId: null, records: Buffer.alloc(0) };
const ID = { endOffset: 100, epoch: 6 };

const vote: RaftRequest = {
  kind: 'vote',
  clusterId,
  voter: { id: 2, directoryId: DIRECTORY },
  epoch: 8,
  candidate: replica,
  lastEpoch: 7,
  endOffset: 2 ** 40,
  preVote: false,
};
const begin: RaftRequest = { kind: 'begin', clusterId, voter: replica, leaderId: 2, epoch: 7, endpoints: [ENDPOINT] };
const end: RaftRequest = {
  kind: 'end',
  clusterId,
  leaderId: 2,
  epoch: 7,
  candidates: [replica, { id: 1, directoryId: DIRECTORY }],
};
const fetch: RaftRequest = {
  kind: 'fetch',
  clusterId,
  replica,
  epoch: 7,
  offset: 12,
  lastEpoch: 6,
  highWatermark: 9,
  maxBytes: 1_000,
  maxWaitMs: 500,
};
const snapshot: RaftRequest = { kind: 'snapshot', clusterId, replica, epoch: 7, id: ID, position: 5, maxBytes: 10 };
const add: RaftRequest = {
  kind: 'addVoter',
  clusterId,
  voter: replica,
  endpoints: [ENDPOINT],
  timeoutMs: 5,
  ackWhenCommitted: false,
};
const remove: RaftRequest = { kind: 'removeVoter', clusterId, voter: replica };
const update: RaftRequest = {
  kind: 'updateVoter',
  clusterId,
  epoch: 7,
  voter: replica,
  endpoints: [ENDPOINT],
  kraftVersion: { min: 0, max: 1 },
};
const slice = { id: ID, size: 20, position: 5, bytes: Buffer.from('parts') };
const rejection = {
  errorCode: ErrorCode.DUPLICATE_VOTER,
  errorMessage: 'already there',
  leaderId: -1,
  epoch: -1,
  nodes: [],
};

const EXCHANGES: [name: string, message: RaftRequest, response: RaftResponse][] = [
  ['a vote', vote, { ...HEAD, granted: true }],
  ['a pre-vote', { ...vote, preVote: true }, { ...HEAD, granted: false }],
  ['a rejected vote', vote, { ...HEAD, errorCode: ErrorCode.FENCED_LEADER_EPOCH, granted: false }],
  ['a new epoch', begin, HEAD],
  ['the end of one, with successors', end, HEAD],
  ['a fetch', fetch, { ...HEAD, fetched: { ...FETCHED, records: Buffer.from('batches') } }],
  ['a fetch that diverges', fetch, { ...HEAD, fetched: { ...FETCHED, diverging: { epoch: 5, offset: 11 } } }],
  ['a fetch that is too late', fetch, { ...HEAD, fetched: { ...FETCHED, snapshotId: ID } }],
  [
    'a fetch without a leader',
    fetch,
    {
      ...HEAD,
      errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
      leaderId: -1,
      nodes: [],
      fetched: { ...FETCHED, highWatermark: -1, logStartOffset: -1 },
    },
  ],
  ['a part of a snapshot', snapshot, { ...HEAD, slice }],
  ['a new voter', add, rejection],
  ['a voter less', remove, rejection],
  ['a voter that has moved', update, HEAD],
];

class World {
  readonly time = new ManualTime();
  readonly sockets = new MemorySockets();
  readonly refused: NodeAddress[] = [];
  asked: RaftRequest[] = [];
  answer: RaftResponse = HEAD;
  #server: RequestServer | null = null;
  readonly #runtime = { clock: this.time, timers: this.time, sockets: this.sockets } as unknown as Runtime;
  readonly links = new RaftLinks({
    runtime: this.#runtime,
    security: PLAINTEXT,
    logger: SILENT_LOGGER,
    nodeId: 3,
    connectTimeoutMs: 1_000,
  });
  readonly to = { id: 2, host: 'h', port: 9_093 };

  constructor() {
    this.links.start({ refused: (address) => this.refused.push(address) });
  }

  async listen(rows = raftRows): Promise<void> {
    const handle = (message: RaftRequest): RaftResponse => {
      this.asked.push(message);
      return this.answer;
    };
    this.#server = new RequestServer({
      runtime: this.#runtime,
      logger: SILENT_LOGGER,
      socketRequestMaxBytes: 1 << 20,
      queuedMaxRequestBytes: -1,
      connectionsMaxIdleMs: -1,
      backlog: 50,
      features: () => ({
        supported: [{ name: 'kraft.version', minVersion: 0, maxVersion: 1 }],
        finalizedEpoch: -1,
        finalized: [],
      }),
      onBug: (error) => {
        throw error;
      },
    });
    const table = handlerTable(rows({ handle }));
    await this.#server.listen({ name: 'CONTROLLER', host: 'h', port: this.to.port, table, isProtected: true });
  }

  async stop(): Promise<void> {
    await this.#server?.close(0);
  }

  async send(message: RaftRequest): Promise<RaftResponse | Error> {
    return this.links.send(this.to, message, 1_000).catch((error: Error) => error);
  }
}

let world: World;
beforeEach(() => {
  world = new World();
});

describe('raft on the wire', () => {
  it.each(EXCHANGES)('round-trips %s and its response', async (_name, message, response) => {
    await world.listen();
    world.answer = response;
    const came = await world.send(message);
    expect(world.asked).toEqual([message]);
    const { granted, fetched, slice: part, ...head } = came as RaftResponse;
    // Only the response to a voter change has an error message.
    expect({
      ...head,
      errorMessage: message.kind === 'addVoter' || message.kind === 'removeVoter' ? head.errorMessage : null,
    }).toEqual({
      errorCode: response.errorCode,
      errorMessage: response.errorMessage,
      leaderId: response.leaderId,
      epoch: response.epoch,
      nodes: response.nodes,
    });
    expect(granted).toBe(response.granted);
    if (response.fetched !== undefined)
      expect({ ...fetched, records: text(fetched?.records) }).toEqual({
        ...response.fetched,
        records: text(response.fetched.records),
      });
    if (response.slice !== undefined)
      expect({ ...part, bytes: text(part?.bytes as Uint8Array) }).toEqual({ ...response.slice, bytes: 'parts' });
  });

  it('reports a cluster id mismatch as a top-level error', async () => {
    await world.listen();
    world.answer = { ...HEAD, errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID };
    for (const message of [vote, begin, end, fetch, snapshot]) {
      expect(await world.send(message)).toMatchObject({
        errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID,
        leaderId: -1,
        epoch: -1,
      });
    }
  });

  it('does not mistake a peer without the Vote API for a voter that predates pre-votes', async () => {
    await world.listen((raft) => raftRows(raft).filter(({ apiKey }) => apiKey !== 52));
    expect(await world.send({ ...vote, preVote: true })).toBeInstanceOf(Error);
  });

  it.each([
    [52, 0, vote],
    [53, 0, begin],
    [54, 0, end],
    [1, 12, fetch],
    [59, 0, snapshot],
  ] as const)('responds to API %i in version %i, which has no leader endpoints', async (apiKey, version, message) => {
    await world.listen((raft) =>
      raftRows(raft).map((row) => (row.apiKey === apiKey ? { ...row, maxVersion: version } : row)),
    );
    expect(await world.send(message)).toMatchObject({ leaderId: 2, epoch: 7, nodes: [] });
  });

  it("reports a node's supported kraft.version range", async () => {
    await world.listen();
    expect(await world.links.kraftVersionsOf(world.to, 1_000)).toEqual({ min: 0, max: 1 });
  });
});

describe('a dead node', () => {
  it('is detected when its connection closes and the next one is refused', async () => {
    await world.listen();
    await world.send(begin);
    await world.stop();
    await settle();
    expect(world.refused).toEqual([world.to]);
  });

  it('is reached again once it listens', async () => {
    await world.listen();
    await world.send(begin);
    await world.stop();
    await settle();
    world.refused.length = 0;
    await world.listen();
    world.time.advance(50);
    await settle();
    expect(await world.send(begin)).toMatchObject({ errorCode: 0 });
    expect(world.refused).toEqual([]);
  });

  it('is redialled when its connection closed in the same turn that it opened', async () => {
    await world.listen();
    const { sockets } = world;
    const connect = sockets.connect.bind(sockets);
    sockets.connect = async (options) => {
      const connection = await connect(options);
      sockets.connect = connect;
      const onData = connection.onData.bind(connection);
      connection.onData = (receive) =>
        onData((bytes) => {
          receive(bytes);
          connection.destroy();
        });
      return connection;
    };
    expect(await world.send(begin)).toBeInstanceOf(Error);
    await settle();
    expect(await world.send(begin)).toMatchObject({ errorCode: 0 });
  });

  it('is redialled with backoff', async () => {
    const times: number[] = [];
    const began = world.time.nowMs();
    for (let count = 0; count < 6; count++) {
      const sent = world.send({ ...vote, voter: { id: 2, directoryId: ZERO_UUID } });
      while (world.refused.length === count) {
        world.time.advance(5);
        await settle();
      }
      expect(await sent).toBeInstanceOf(Error);
      times.push(world.time.nowMs() - began);
    }
    const pauses = times.slice(1).map((time, index) => time - (times[index] as number));
    expect(pauses).toEqual([20, 40, 80, 160, 200]);
  });
});

function text(bytes: Uint8Array | undefined): string {
  return Buffer.from(bytes ?? []).toString();
}

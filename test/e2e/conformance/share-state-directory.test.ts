/** Both engines take turns on one directory with share partition state, and each continues from the other's records. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Seeded } from '../../../src/base/seeded.ts';
import { createTopicsRequest, createTopicsResponse } from '../../../src/protocol/messages/create-topics.ts';
import { findCoordinatorRequest, findCoordinatorResponse } from '../../../src/protocol/messages/find-coordinator.ts';
import {
  initializeShareGroupStateRequest,
  initializeShareGroupStateResponse,
} from '../../../src/protocol/messages/initialize-share-group-state.ts';
import { listOffsetsRequest, listOffsetsResponse } from '../../../src/protocol/messages/list-offsets.ts';
import {
  readShareGroupStateRequest,
  readShareGroupStateResponse,
} from '../../../src/protocol/messages/read-share-group-state.ts';
import {
  readShareGroupStateSummaryRequest,
  readShareGroupStateSummaryResponse,
} from '../../../src/protocol/messages/read-share-group-state-summary.ts';
import {
  writeShareGroupStateRequest,
  writeShareGroupStateResponse,
} from '../../../src/protocol/messages/write-share-group-state.ts';
import { RawConnection } from '../../support/raw-connection.ts';
import { runTool } from '../../support/run-tool.ts';
import { type Engine, type Home, makeHome, startNode } from './support/node.ts';
import { KAFKA_JARS, kafkaOk } from './support/tools.ts';

const TURNS: readonly Engine[] = ['kts', 'kafka', 'kts'];
const GROUPS = ['one', 'two'];
const PARTITIONS = [0, 1, 2];
const WRITES = 60;
/** The timestamp that asks for the first offset. */
const EARLIEST = -2n;
const PROPERTIES = {
  'share.coordinator.state.topic.num.partitions': '1',
  'share.coordinator.snapshot.update.records.per.snapshot': '10',
  'share.coordinator.state.topic.prune.interval.ms': '300',
};

describe.skipIf(KAFKA_JARS === undefined)('the state of share partitions in a directory', () => {
  const random = new Seeded('share directory');
  let home: Home;
  let topicId: string;
  let state: unknown;
  let redundant = 0;

  beforeAll(async () => {
    home = await makeHome(PROPERTIES);
  });

  afterAll(() => home?.remove());

  const partitionsWith = (fields: () => object) => [
    { topicId, partitions: PARTITIONS.map((partition) => ({ partition, ...fields() })) },
  ];

  async function untilReady(connection: RawConnection): Promise<void> {
    const keys = { keyType: 2, coordinatorKeys: [`one:${topicId}:0`] };
    for (;;) {
      const found = await connection.send(findCoordinatorRequest, findCoordinatorResponse, 6, keys);
      if (found.coordinators[0]?.errorCode === 0) break;
      await sleep(50);
    }
    const request = { groupId: 'one', topics: partitionsWith(() => ({ leaderEpoch: 0 })) };
    for (;;) {
      const { results } = await connection.send(
        ...([readShareGroupStateSummaryRequest, readShareGroupStateSummaryResponse, 1] as const),
        request as never,
      );
      if (results[0]?.partitions.every(({ errorCode }) => errorCode === 0)) break;
      await sleep(50);
    }
  }

  async function initialize(connection: RawConnection): Promise<void> {
    for (const groupId of GROUPS) {
      const topics = partitionsWith(() => ({ stateEpoch: 1, startOffset: random.int(5) }));
      const [request, response] = [initializeShareGroupStateRequest, initializeShareGroupStateResponse];
      await connection.send(request, response, 0, { groupId, topics } as never);
    }
  }

  async function read(connection: RawConnection, leaderEpoch: number): Promise<unknown> {
    const responses: unknown[] = [];
    for (const groupId of GROUPS) {
      const request = { groupId, topics: partitionsWith(() => ({ leaderEpoch })) } as never;
      const { results } = await connection.send(readShareGroupStateRequest, readShareGroupStateResponse, 0, request);
      const partitions = results.flatMap((topic) => topic.partitions);
      responses.push(partitions.sort((a, b) => a.partition - b.partition));
    }
    return responses;
  }

  async function write(connection: RawConnection, turn: number): Promise<void> {
    for (let i = 0; i < WRITES; i++) {
      const topics = partitionsWith(() => {
        const startOffset = turn * WRITES + i;
        const firstOffset = startOffset + random.int(40);
        const lastOffset = firstOffset + random.int(9);
        const stateBatches = [
          { firstOffset, lastOffset, deliveryState: 2 * random.int(3), deliveryCount: 1 + (i % 4) },
        ];
        return { stateEpoch: 1, leaderEpoch: turn, startOffset, deliveryCompleteCount: i, stateBatches };
      });
      const request = { groupId: GROUPS[i % 2], topics } as never;
      const answer = await connection.send(writeShareGroupStateRequest, writeShareGroupStateResponse, 1, request);
      expect(answer.results[0]?.partitions.map(({ errorCode }) => errorCode)).toEqual([0, 0, 0]);
    }
  }

  /** Waits until the records that snapshots made redundant are deleted. */
  async function untilPruned(connection: RawConnection): Promise<void> {
    const topics = [{ name: '__share_group_state', partitions: [{ partitionIndex: 0, timestamp: EARLIEST }] }];
    const start = async () => {
      const answer = await connection.send(listOffsetsRequest, listOffsetsResponse, 6, { replicaId: -1, topics });
      return answer.topics[0]?.partitions[0]?.offset;
    };
    await expect.poll(start, { timeout: 60_000 }).toBeGreaterThan(redundant);
  }

  it.each(TURNS.map((engine, turn) => [engine, turn] as const))(
    '%s serves and continues it (turn %i)',
    async (engine, turn) => {
      const node = await startNode(home, engine);
      const connection = await RawConnection.open(home.bootstrap);
      try {
        if (turn === 0) {
          const topics = [{ name: 't', numPartitions: 3, replicationFactor: 1, assignments: [], configs: [] }];
          const made = await connection.send(createTopicsRequest, createTopicsResponse, 7, {
            topics,
            timeoutMs: 30_000,
          });
          topicId = made.topics[0]?.topicId as string;
        }
        await untilReady(connection);
        if (turn === 0) await initialize(connection);
        else expect(await read(connection, turn)).toEqual(state);
        await write(connection, turn);
        await untilPruned(connection);
        state = await read(connection, turn);
      } finally {
        connection.close();
        await node.stop();
      }
      const starts = readFileSync(path.join(home.logDirectory, 'log-start-offset-checkpoint'), 'utf8');
      const start = Number(/^__share_group_state 0 (\d+)$/m.exec(starts)?.[1]);
      expect(start).toBeGreaterThan(redundant);
      redundant = start;
    },
  );

  it('is printed identically by both engines', async () => {
    const log = path.join(home.logDirectory, '__share_group_state-0/00000000000000000000.log');
    const words = ['--share-group-state-decoder', '--files', log];
    const { stdout } = await runTool(['dump-log', ...words], { mode: 'strict' });
    expect(stdout.split('\n').length).toBeGreaterThan(3 * WRITES);
    expect(stdout).toBe(await kafkaOk('dump-log', words));
  });
});

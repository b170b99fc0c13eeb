/**
 * Seeded random broker requests to a share coordinator: leader changes, reinitialized states, overlapping batches and
 * invalid numbers. Each response and each resulting record becomes one line, to compare two coordinators.
 */

import { Seeded } from '../../../../src/base/seeded.ts';
import type { ShareStateBatch } from '../../../../src/coordinator/share/persister.ts';
import type { ShareRecord } from '../../../../src/coordinator/share/share-records.ts';
import {
  deleteShareGroupStateRequest,
  deleteShareGroupStateResponse,
} from '../../../../src/protocol/messages/delete-share-group-state.ts';
import {
  initializeShareGroupStateRequest,
  initializeShareGroupStateResponse,
} from '../../../../src/protocol/messages/initialize-share-group-state.ts';
import {
  readShareGroupStateRequest,
  readShareGroupStateResponse,
} from '../../../../src/protocol/messages/read-share-group-state.ts';
import {
  readShareGroupStateSummaryRequest,
  readShareGroupStateSummaryResponse,
} from '../../../../src/protocol/messages/read-share-group-state-summary.ts';
import {
  writeShareGroupStateRequest,
  writeShareGroupStateResponse,
} from '../../../../src/protocol/messages/write-share-group-state.ts';
import type { Message } from '../../../../src/protocol/schema.ts';

export const REQUESTS = 4000;
/** Small, so that snapshots are frequent. */
export const UPDATES_PER_SNAPSHOT = 5;

interface AnyResponse {
  readonly results: readonly {
    readonly topicId: string;
    readonly partitions: readonly ({ readonly partition: number; readonly errorCode: number } & Partial<State>)[];
  }[];
}

interface State {
  readonly errorMessage: string | null;
  readonly stateEpoch: number;
  readonly leaderEpoch: number;
  readonly startOffset: number;
  readonly deliveryCompleteCount: number;
  readonly stateBatches: readonly ShareStateBatch[];
}

export interface Target {
  /** The ids of `t` (three partitions), `u` (one partition) and an unknown topic. */
  readonly topicIds: readonly string[];
  send(request: Message, response: Message, version: number, body: object): Promise<AnyResponse>;
}

/** Epochs increase as the scenario proceeds. */
type Draw = (random: Seeded, step: number) => object;

const startOffset = (random: Seeded) => random.int(40) - (random.chance(0.1) ? 41 : 0);
const epoch = (random: Seeded, newest: number) => {
  if (random.chance(0.01)) return -1;
  return random.chance(0.05) ? random.int(newest + 1) : newest;
};
const stateEpoch = (random: Seeded, step: number) => epoch(random, Math.floor(step / 1000));
const leaderEpoch = (random: Seeded, step: number) => epoch(random, Math.floor(step / 100));

const batches = (random: Seeded) =>
  Array.from({ length: random.int(5) }, () => {
    const firstOffset = random.int(60);
    const [deliveryCount, deliveryState] = [1 + random.int(4), random.pick([0, 2, 4])];
    return { firstOffset, lastOffset: firstOffset + random.int(12), deliveryState, deliveryCount };
  });

/** Weighted so that most draws find a state to change. */
const KINDS: readonly [share: number, Message, Message, version: number, Draw][] = [
  [
    0.04,
    ...([initializeShareGroupStateRequest, initializeShareGroupStateResponse, 0] as const),
    (random, step) => ({ stateEpoch: stateEpoch(random, step), startOffset: startOffset(random) }),
  ],
  [
    0.12,
    ...([readShareGroupStateRequest, readShareGroupStateResponse, 0] as const),
    (random, step) => ({ leaderEpoch: leaderEpoch(random, step) }),
  ],
  [
    0.15,
    ...([readShareGroupStateSummaryRequest, readShareGroupStateSummaryResponse, 1] as const),
    (random, step) => ({ leaderEpoch: leaderEpoch(random, step) }),
  ],
  [0.155, ...([deleteShareGroupStateRequest, deleteShareGroupStateResponse, 0] as const), () => ({})],
  [
    1,
    ...([writeShareGroupStateRequest, writeShareGroupStateResponse, 1] as const),
    (random, step) => ({
      ...{ stateEpoch: stateEpoch(random, step), leaderEpoch: leaderEpoch(random, step) },
      startOffset: startOffset(random),
      ...{ deliveryCompleteCount: random.int(20) - 1, stateBatches: batches(random) },
    }),
  ],
];

export async function run({ topicIds, send }: Target): Promise<string[]> {
  const random = new Seeded('share coordinator');
  const lines: string[] = [];
  const messages: string[] = [];
  for (let i = 0; i < REQUESTS; i++) {
    const drawn = random.float();
    const [, request, response, version, draw] = KINDS.find(([share]) => drawn < share) as (typeof KINDS)[number];
    const topicId = topicIds[random.chance(0.02) ? 2 : random.int(2)] as string;
    const indexes = random.chance(0.01) ? [-1] : random.chance(0.2) ? [0, 1, 2] : [0];
    const partitions = indexes.map((partition) => ({ partition, ...draw(random, i) }));
    const groupId = random.chance(0.01) ? '' : `g${random.int(2)}`;
    const reply = await send(request, response, version, { groupId, topics: [{ topicId, partitions }] });
    lines.push(`${i} ${request.name.replace(/Share.*/, '')} ${responseText(reply, messages)}`);
  }
  return lines;
}

/** A message is printed once and referenced by number afterwards. */
function responseText({ results }: AnyResponse, messages: string[]): string {
  const partitions = results.flatMap((topic) => topic.partitions).sort((a, b) => a.partition - b.partition);
  const texts = partitions.map((one) => {
    if (one.errorCode === 0) return stateText(one);
    const message = one.errorMessage ?? 'null';
    const known = messages.indexOf(message);
    if (known < 0) messages.push(message);
    return `error ${one.errorCode} ${known < 0 ? message : `(${known})`}`;
  });
  return texts.join(' | ');
}

function stateText(state: Partial<State>): string {
  const { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount, stateBatches = [] } = state;
  const numbers = [stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount].filter((one) => one !== undefined);
  const ranges = stateBatches.map((batch) => {
    return `${batch.firstOffset}-${batch.lastOffset}:${batch.deliveryState}x${batch.deliveryCount}`;
  });
  return [...numbers, ...ranges].join(' ');
}

/** Omits timestamps. */
export function recordText(record: ShareRecord, topicIds: readonly string[]): string {
  const { groupId, topicId, partition } = record.key;
  const name = `${groupId} ${'tu'[topicIds.indexOf(topicId)]}-${partition}`;
  if ('update' in record) return `update ${name} ${record.update.snapshotEpoch} ${stateText(record.update)}`;
  const { snapshot } = record;
  return snapshot === null ? `deleted ${name}` : `snapshot ${name} ${snapshot.snapshotEpoch} ${stateText(snapshot)}`;
}

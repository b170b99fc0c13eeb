/** Applications that make the mistakes behind well-known outages. Each resolves when it has done its harm. */
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { ErrorCode, errorName } from '../../../src/protocol/error-codes.ts';
import { joinGroupRequest, joinGroupResponse } from '../../../src/protocol/messages/join-group.ts';
import { pause } from '../../../src/runtime/scheduling/deadline.ts';
import { METADATA, PRODUCE } from '../../e2e/cluster/support/apis.ts';
import type { BareConnection } from '../bare-connection.ts';
import {
  createState,
  EVENTS,
  findCoordinator,
  KeyType,
  open,
  produceBody,
  STATE_KINDS,
  type StateKind,
} from './requests.ts';
import type { Stage } from './stage.ts';

const JOIN_GROUP = { request: joinGroupRequest, response: joinGroupResponse, version: 3 };
/** The smallest budget has room for 1,536. */
const LEAKED_CONNECTIONS = 1_700;
/** Several times as many as fit the limits of this simulation. */
const MAX_LEAKED_IDS = 5_000;

function times<Result>(count: number, run: (index: number) => Promise<Result>): Promise<Result[]> {
  return Promise.all(Array.from({ length: count }, (_, index) => run(index)));
}

/** A process freezes while its producers are at random points of their uploads. */
export async function freezeUploads(stage: Stage, name: string): Promise<void> {
  const { random, runtime } = stage;
  const connections = await times(random.pick([3, 20, 60]), (index) => open(stage, `${name}-${index}`));
  for (const connection of connections) {
    const batch = buildBatch([{ value: Buffer.alloc(random.pick([100_000, 400_000, 900_000])) }]);
    const frame = connection.frame(PRODUCE, produceBody(EVENTS.name, [0], batch));
    connection.socket.write(frame.subarray(0, 1 + random.int(random.pick([100, frame.length - 1]))));
    await pause(runtime, random.between(0, 20));
  }
}

/** The JoinGroup requests take more than the memory for requests, and must still form one generation. */
async function joinLargeGroup(stage: Stage): Promise<void> {
  const groupId = 'large';
  const host = await findCoordinator(stage, await open(stage, 'member'), groupId, KeyType.group);
  const protocols = [{ name: 'range', metadata: Buffer.alloc(stage.random.pick([40_000, 60_000])) }];
  const timeouts = { sessionTimeoutMs: 30_000, rebalanceTimeoutMs: 10_000 };
  const request = { groupId, ...timeouts, memberId: '', protocolType: 'sink', protocols };
  // At the limit of connections, a member may have to wait for longer than the group does.
  const members = await times(170, (index) => open(stage, `member-${index}`, host));
  const generations = await times(members.length, async (index) => {
    const member = members[index] as BareConnection;
    const { errorCode, generationId } = await member.call(JOIN_GROUP, request);
    member.socket.destroy();
    if (errorCode !== ErrorCode.NONE) throw new Error(`a JoinGroup failed with ${errorName(errorCode)}`);
    return generationId;
  });
  if (new Set(generations).size > 1) throw new Error('the large group did not form in one generation');
}

/** Half of the clients never read their responses. */
async function requestAllMetadata(stage: Stage): Promise<void> {
  const request = { topics: null, allowAutoTopicCreation: false };
  const connections = await times(stage.random.pick([50, 300]), (index) => open(stage, `storm-${index}`));
  for (const connection of connections.splice(connections.length / 2)) {
    connection.socket.pause();
    connection.socket.write(connection.frame(METADATA, request));
  }
  await Promise.all(connections.map((connection) => connection.call(METADATA, request)));
}

async function leakConnections(stage: Stage): Promise<void> {
  const connections = [];
  while (connections.length < LEAKED_CONNECTIONS) connections.push(await open(stage, `pool-${connections.length}`));
  await pause(stage.runtime, 100);
  if (!connections.some(({ isClosed }) => isClosed)) throw new Error('no leaked connection was closed');
}

async function leakState(stage: Stage, kind: StateKind): Promise<void> {
  for (let index = 0; index < MAX_LEAKED_IDS; index++) {
    const errorCode = await createState(stage, kind, 'leak', `random-${index}`);
    if (errorCode === kind.noRoomCode) return;
    await pause(stage.runtime, stage.random.between(0, 40));
  }
  throw new Error(`the application that leaks a ${kind.name} per request was never rejected`);
}

export const MISTAKES: Readonly<Record<string, (stage: Stage) => Promise<void>>> = {
  'frozen uploads': (stage) => freezeUploads(stage, 'uploader'),
  'more frozen uploads': (stage) => freezeUploads(stage, 'importer'),
  'large group': joinLargeGroup,
  'metadata storm': requestAllMetadata,
  'leaked connections': leakConnections,
  ...Object.fromEntries(STATE_KINDS.map((kind) => [`leaked ${kind.name}s`, (stage: Stage) => leakState(stage, kind)])),
};

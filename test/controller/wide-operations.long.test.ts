/** A wide operation takes many turns, and has the same effect as if it had taken one. */

import { beforeEach, expect, it } from 'vitest';
import { deleteTopicsHandler } from '../../src/controller/handlers/delete-topics.ts';
import { createTopics } from '../../src/controller/topics/create-topics.ts';
import { encodeRecords, metadataRecord } from '../../src/metadata/records.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { codeOf, Harness } from './harness.ts';

const NAMES = Array.from({ length: 200 }, (_, i) => `t${i}`);

let harness: Harness;
let turns: (() => void)[];

/** Every reading of the clock takes a millisecond, so each step has its own turn. */
async function start(): Promise<void> {
  harness = await Harness.started();
  await harness.join(1);
  const { time } = harness;
  turns = [];
  time.soon = (run) => turns.push(run);
  time.monotonicMs = () => {
    time.sleep(1);
    return time.nowMs();
  };
}

beforeEach(start);

function runTurns(limit = Infinity): number {
  let count = 0;
  for (; count < limit && turns.length > 0; count++) turns.shift()?.();
  return count;
}

function create(names = NAMES) {
  const topics = names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }));
  return harness.controller.submit('create', (context) =>
    createTopics(context, { topics, timeoutMs: 1, validateOnly: false }),
  );
}

const topicCount = () => [...harness.controller.image.topics.names()].length;

/** Runs `check` for an operation that is suspended after each of its turns. */
async function afterEachTurn(check: (creating: Promise<unknown>) => Promise<void>): Promise<void> {
  void create();
  const total = runTurns();
  expect(total).toBeGreaterThan(15);
  for (let count = 0; count < total; count++) {
    await start();
    const creating = create();
    runTurns(count);
    await check(creating);
  }
}

it('writes one batch, which a later operation sees', () =>
  afterEachTurn(async () => {
    expect(topicCount()).toBe(0);
    const later = create(['t199']);
    runTurns();
    expect(await later).toMatchObject([{ errorCode: ErrorCode.TOPIC_ALREADY_EXISTS }]);
    expect(harness.raft.log.map((batch) => batch.length)).toEqual([400]);
  }));

it('creates its topics before a later deletion looks up their names', async () => {
  void create();
  const deps = { controller: harness.controller, authorization: { authorize: () => true } };
  const deleting = deleteTopicsHandler(deps as never, { topics: [], topicNames: ['t0'], timeoutMs: 1 }, {
    apiVersion: 5,
  } as never);
  runTurns();
  expect([await deleting, topicCount()]).toMatchObject([[{ errorCode: ErrorCode.NONE }], 199]);
});

it('writes nothing if the leadership ends, even if it returns', () =>
  afterEachTurn(async (creating) => {
    const outcomes = Promise.all([creating, create(['waiting'])].map(codeOf));
    harness.raft.follow(2, 2);
    harness.raft.lead(3);
    runTurns();
    expect(await outcomes).toEqual(new Array(2).fill(expect.stringContaining('NOT_CONTROLLER')));
    expect([topicCount(), harness.take()]).toEqual([0, []]);
  }));

it('follows the control records that Raft writes meanwhile', () =>
  afterEachTurn(async (creating) => {
    harness.raft.upgradeKraftVersion(1, 1, false);
    runTurns();
    await creating;
    expect([topicCount(), harness.controller.committedImage.offset]).toEqual([200, harness.raft.nextOffset() - 1]);
  }));

it('does not fence a broker whose heartbeat waits behind it', async () => {
  harness.time.advance(8_000);
  const waiting = Promise.all([create(), harness.heartbeat(1)]);
  harness.time.advance(3_000);
  runTurns();
  await waiting;
  const isFenced = () => harness.controller.image.brokers.get(1)?.fenced;
  expect(isFenced()).toBe(false);
  harness.time.advance(20_000);
  expect(isFenced()).toBe(true);
});

/** Leaves a standby in the middle of a large batch. */
function commitOnStandby(): void {
  const { raft, controller } = harness;
  const records = NAMES.map((name) =>
    metadataRecord('config', 0, { resourceType: 4, resourceName: '9', name, value: 'x' }),
  );
  raft.scheduleAppend(1, encodeRecords(records));
  raft.follow(2, 2);
  raft.commit();
  expect(controller.image.configs.get('4:9')).toBeUndefined();
}

it("does not overwrite a standby's later snapshot", () => {
  commitOnStandby();
  harness.controller.onSnapshot({
    id: { endOffset: 900, epoch: 2 },
    lastContainedLogTimestampMs: 7,
    batches: () => [].values(),
  });
  runTurns();
  expect(harness.controller.image.offset).toBe(899);
});

it('is replayed completely by a standby before that becomes active', () => {
  const { raft, controller } = harness;
  commitOnStandby();
  raft.lead(3);
  expect([controller.isActive, controller.image.configs.get('4:9')?.size]).toEqual([true, 200]);
});

/** The reset policy applies to the partitions that a share group finds when it subscribes. Later ones start at offset 0. */
import { expect, it } from 'vitest';
import { Seeded } from '../../../../src/base/seeded.ts';
import { uuidFromBytes } from '../../../../src/base/uuid.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { T, Topics } from '../consumer/consumers.ts';
import { elect, type Harness, loaded, PARTITIONS, startCoordinator } from '../harness.ts';
import { ShareMember, settle } from './shares.ts';

const SEEDS = [1, 2].map((run) => `${process.env['KTS_TEST_SEED'] ?? 1}/${run}`);

async function start() {
  const harness = await startCoordinator();
  const topics = new Topics(harness);
  topics.grow('t', T, 0, 2);
  return { harness, topics, member: new ShareMember(harness, 'm') };
}

async function failOver(harness: Harness, leaderEpoch: number): Promise<void> {
  for (let partition = 0; partition < PARTITIONS; partition++) harness.coordinator.onResigned(partition);
  elect(harness, leaderEpoch);
  await loaded(harness);
}

function startOffsets({ persister }: Harness, topicId: string, length: number): (number | undefined)[] {
  return Array.from({ length }, (_, partition) => persister.states.get(`g ${topicId} ${partition}`)?.startOffset);
}

it.each(SEEDS)('holds through absences, failures, failovers and recreations (seed %s)', async (seed) => {
  const random = new Seeded(seed);
  const { harness, topics, member } = await start();
  let topicId = T;
  let expected = [-1, -1];
  for (let step = 1; step <= 12; step++) {
    if (random.chance(0.5)) harness.persister.failNext = ErrorCode.COORDINATOR_NOT_AVAILABLE;
    await settle(harness, member);
    await settle(harness, member);
    expect(startOffsets(harness, topicId, expected.length)).toEqual(expected);
    const isAway = random.chance(0.3);
    if (isAway) await member.leave();
    const isRecreated = random.chance(0.4);
    if (isRecreated) {
      topics.remove(topicId);
      topicId = uuidFromBytes(Buffer.alloc(16, step));
      expected = [];
    }
    const count = 1 + random.int(2);
    topics.grow('t', topicId, expected.length, expected.length + count);
    expected.push(...Array(count).fill(isRecreated && isAway ? -1 : 0));
    if (random.chance(0.4)) await failOver(harness, step);
  }
});

it('holds when another coordinator repeats the initialization of an added partition', async () => {
  const { harness, topics, member } = await start();
  await settle(harness, member);
  topics.grow('t', T, 2, 4);
  harness.persister.failNext = ErrorCode.COORDINATOR_NOT_AVAILABLE;
  await settle(harness, member);
  await failOver(harness, 1);
  await settle(harness, member);
  expect(startOffsets(harness, T, 4)).toEqual([-1, -1, 0, 0]);
});

it('applies the reset policy again after the offsets are deleted', async () => {
  const { harness, member } = await start();
  harness.persister.failNext = ErrorCode.COORDINATOR_NOT_AVAILABLE;
  await settle(harness, member);
  await member.leave();
  await harness.coordinator.shares.offsets.delete('g', [T]);
  await settle(harness, member);
  expect(startOffsets(harness, T, 2)).toEqual([-1, -1]);
});

it('treats the partitions that an offset reset omits as added, as Kafka does', async () => {
  const { harness, member } = await start();
  await harness.coordinator.shares.offsets.alter('g', new Map([[T, new Map([[0, 7]])]]));
  await settle(harness, member);
  expect(startOffsets(harness, T, 2)).toEqual([7, 0]);
});

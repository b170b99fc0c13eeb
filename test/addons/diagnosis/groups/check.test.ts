import { describe, expect, it } from 'vitest';
import { always, HOUR_MS, reader, setUp, topicOf, up } from '../support.ts';

describe('groups', () => {
  it('keeps a stuck consumer while it is stopped for the repair, until its offset moves', async () => {
    const { causes } = setUp();
    expect(await causes(6, { groups: [reader('g', 5)] })).toEqual([]);
    expect(await causes(1, { groups: [reader('g', 5)] })).toEqual(['warning consumer-stuck']);
    expect(await causes(9, { groups: [reader('g', 5, { members: 0 })] })).toEqual(['warning consumer-stuck']);
    expect(await causes(1, { groups: [reader('g', 6, { members: 0 })] })).toEqual([]);
  });

  it('does not call a slow, stopped or unsubscribed group stuck', async () => {
    const unsubscribed = { ...reader('c', 5), members: { count: 1, idHashes: [0], assigned: [] } };
    const groups = (step: number) => [
      reader('a', step),
      reader('b', 5, { members: step === 19 ? 1 : 0 }),
      unsubscribed,
    ];
    expect(await setUp().causes(20, (step) => ({ groups: groups(step) }))).toEqual([]);
  });

  it('blames the broker while groups cannot commit', async () => {
    const topics = [topicOf('t', {}), topicOf('__consumer_offsets', { replicas: [1, 3], isr: [1] })];
    const { diagnoseAfter, diagnose } = setUp();
    expect((await diagnoseAfter(7, { brokers: up(3), topics, groups: [reader('g', 5)] })).findings).toHaveLength(1);
    const { findings } = await diagnose({ isRestricted: true }, { topics: new Map([['t', topicOf('t', {})]]) });
    expect(findings).toMatchObject([{ cause: 'broker-down', symptoms: [{ symptom: 'groups-unavailable' }] }]);
  });

  it('blames a hanging transaction for all groups that wait at it', async () => {
    const producer = { producerId: 7, producerEpoch: 0, lastSequence: 0, lastTimestamp: 0, coordinatorEpoch: 0 };
    const { diagnoseAfter } = setUp({
      producers: always([{ ...producer, transactionStartOffset: 5 }]),
      nextRecord: async (places) =>
        places.map(({ offset }) =>
          offset < 4 ? { first: 1, firstCommitted: 1, end: 1 } : { first: null, firstCommitted: null, end: 5 },
        ),
      transactionOwner: always({ transactionalId: null, isHanging: true }),
    });
    const { findings } = await diagnoseAfter(7, { groups: [reader('a', 5), reader('b', 4), reader('c', 1)] });
    const command = 'transactions abort --topic t --partition 0 --start-offset 5'.split(' ');
    expect(findings).toMatchObject([
      { cause: 'open-transaction', producerId: 7, symptoms: [{ groups: ['a', 'b'] }], repairs: [{ command }] },
      { cause: 'consumer-stuck', group: 'c' },
    ]);
  });

  it('distinguishes members that start together from members that keep changing', async () => {
    const changing = (last: number) => (step: number) => ({
      groups: [reader('g', 100, { idHashes: [Math.min(step, last)] })],
    });
    expect(await setUp().causes(7, changing(3))).toEqual([]);
    const { causes } = setUp();
    expect(await causes(7, changing(7))).toEqual(['warning group-rebalancing']);
    expect(await causes(7, { groups: [reader('g', 100, { idHashes: [6] })] })).toEqual([]);
  });

  it('warns of a rolling deployment only when its new members leave again', async () => {
    const rolling = (first: number) => (step: number) => ({
      groups: [reader('g', 100, { idHashes: Array.from({ length: 8 }, (_, at) => first + step + at) })],
    });
    const { causes, diagnose } = setUp();
    expect(await causes(9, rolling(0))).toEqual(['notice group-rebalancing']);
    expect((await diagnose()).findings).toMatchObject([{ mayBeDeployment: true }]);
    expect(await causes(1, rolling(9))).toEqual(['warning group-rebalancing']);
  });

  it('warns of a large group whose members crash in turn, however long each of them lives', async () => {
    const crashing = (step: number) => ({
      groups: [reader('g', 100, { idHashes: Array.from({ length: 20 }, (_, at) => Math.floor(step / 4) + at) })],
    });
    expect(await setUp().causes(80, crashing)).toEqual(['notice group-rebalancing']);
    expect(await setUp().causes(90, crashing)).toEqual(['warning group-rebalancing']);
  });

  it('allows a cooperative group a second rebalance for each new member, but no third', async () => {
    const growing = (stepsPerMember: number) => (step: number) => {
      const idHashes = Array.from({ length: 1 + Math.floor(step / stepsPerMember) }, (_, at) => at);
      const state = step % stepsPerMember === 0 || step % 2 === 0 ? 'Stable' : 'PreparingRebalance';
      return { groups: [{ ...reader('g', 100, { idHashes }), state }] };
    };
    expect(await setUp().causes(12, growing(3))).toEqual(['notice group-rebalancing']);
    expect(await setUp().causes(12, growing(5))).toEqual(['warning group-rebalancing']);
  });

  it('warns of a single consumer that crashes whenever it has joined', async () => {
    const crashing = (step: number) => {
      const group = reader('g', 100, { members: step % 2, idHashes: [step] });
      return { groups: [step % 2 === 0 ? group : { ...group, state: 'CompletingRebalance' }] };
    };
    expect(await setUp().causes(8, crashing)).toEqual(['warning group-rebalancing']);
  });

  it('finds a rebalance that does not end, and does not call the group stuck', async () => {
    const groups = [{ ...reader('g', 5), state: 'PreparingRebalance' }];
    expect(await setUp().causes(7, { groups })).toEqual(['warning group-rebalancing']);
  });

  it('warns of retention only if the group does not gain on the log', async () => {
    const moving = (sign: number) => (step: number) => ({
      groups: [reader('g', step, { ageMs: 9 * HOUR_MS + sign * step })],
    });
    expect(await setUp().causes(7, moving(-1))).toEqual([]);
    expect(await setUp().causes(7, moving(1))).toEqual(['warning records-expiring']);
  });

  it('finds unread records that are close to retention.bytes', async () => {
    const { diagnoseAfter } = setUp({ topicLimits: always({ minIsr: 1, retentionMs: -1, retentionBytes: 1000 }) });
    const groups = [reader('near', 10, { members: 0 }), reader('far', 50, { members: 0 })];
    const { findings } = await diagnoseAfter(1, { topics: [topicOf('t', { sizeBytes: 1000 })], groups });
    expect(findings).toMatchObject([{ group: 'near', config: 'retention.bytes', repairs: [{ value: 2000 }, {}] }]);
  });
});

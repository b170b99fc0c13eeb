import { describe, expect, it } from 'vitest';
import type { BrokerSnapshot } from '../../../src/admin/cluster/snapshot.ts';
import { toKafkaError } from '../../../src/client/error-text.ts';
import { diagnosisLines } from '../../../src/commands/cluster/diagnosis-text.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { broker } from '../../web/server/samples.ts';
import { always, HOUR_MS, reader, setUp, topicOf, up } from './support.ts';

function holding(base: BrokerSnapshot, topic: string): BrokerSnapshot {
  const replicas = [{ topic, partition: 0, sizeBytes: 1, offsetLag: 0, isFuture: false }];
  return { ...base, directories: base.directories.map((one) => ({ ...one, replicas })) };
}

describe('balance', () => {
  const topics = [topicOf('t', ...Array.from({ length: 30 }, () => ({})))];

  it('mentions a skew in the first sample, and warns of it after the grace period', async () => {
    const { causes } = setUp();
    expect(await causes(1, { topics })).toEqual(['notice leaders-skewed']);
    expect(await causes(6, { topics })).toEqual(['warning leaders-skewed']);
  });

  it('checks the other brokers after one was drained and stopped', async () => {
    const brokers = [...up(), broker(4, false)];
    expect(await setUp().causes(7, { topics, brokers })).toEqual(['warning leaders-skewed', 'notice broker-down']);
  });

  it('does not judge the balance from the topics that ACLs leave visible', async () => {
    const brokers = up().with(1, holding(broker(2, true), 'hidden'));
    const unchecked = { findings: [], skipped: [{ check: 'balance', reason: 'denied' }], isComplete: false };
    expect(await setUp().diagnoseAfter(7, { topics, brokers })).toMatchObject(unchecked);
    const blind = up().map((one) => ({ ...one, gaps: [{ what: 'size', reason: 'denied' }] as const }));
    expect(await setUp().diagnoseAfter(7, { topics, brokers: blind })).toMatchObject({
      ...unchecked,
      skipped: [{ check: 'hidden-groups', reason: 'denied' }, ...unchecked.skipped],
    });
  });

  it('does not take a topic that was just created for a hidden one', async () => {
    const { diagnoseAfter } = setUp();
    await diagnoseAfter(7, {});
    expect((await diagnoseAfter(1, { brokers: up().with(1, holding(broker(2, true), 'new')) })).skipped).toEqual([]);
  });
});

describe('nodes', () => {
  it('finds nothing in a healthy cluster, and looks up no topic', async () => {
    const { diagnoseAfter, lookups } = setUp();
    expect(await diagnoseAfter(1, {})).toMatchObject({
      findings: [],
      skipped: [{ check: 'trends', reason: 'too-early' }],
    });
    expect(await diagnoseAfter(7, { groups: [reader('g', 100)] })).toMatchObject({
      findings: [],
      skipped: [],
      gaps: [],
    });
    expect(lookups.topicLimits).not.toHaveBeenCalled();
    expect(lookups.producers).not.toHaveBeenCalled();
  });

  it('gives a stopped broker a notice, and a warning after the grace period', async () => {
    const { causes } = setUp();
    const stopped = { brokers: up(3), topics: [topicOf('t', { isr: [1, 2] })] };
    expect(await causes(6, stopped)).toEqual(['notice broker-down']);
    expect(await causes(1, stopped)).toEqual(['warning broker-down']);
    expect(await causes(6, { topics: stopped.topics })).toEqual([]);
    expect(await causes(1, { topics: stopped.topics })).toEqual(['warning follower-behind']);
  });

  it('says that one sample cannot show a lagging follower', async () => {
    const diagnosis = await setUp().diagnoseAfter(1, { topics: [topicOf('t', { isr: [1, 2] })] });
    expect(diagnosisLines(diagnosis, [])).toEqual([
      'no problems found in one sample',
      expect.stringMatching(/^not checked: lagging followers, /),
    ]);
  });

  it('does not count a partition as offline while its leader is being replaced', async () => {
    expect(await setUp().causes(1, { brokers: up(1) })).toEqual(['notice broker-down']);
  });

  it('does not blame a replica that a reassignment is adding', async () => {
    const { causes } = setUp({ addingReplicas: always([3]) });
    expect(await causes(7, { topics: [topicOf('t', { isr: [1, 2] })] })).toEqual([]);
  });

  it('explains dead voters and their partitions by the lost quorum', async () => {
    const { diagnoseAfter } = setUp();
    await diagnoseAfter(1, {});
    const lost = { quorum: { what: 'quorum', reason: 'pending' }, brokers: up(2, 3) } as const;
    const { findings } = await diagnoseAfter(1, {
      ...lost,
      topics: [topicOf('t', { leader: 2 }, {})],
      groups: [reader('g', 5)],
    });
    expect(findings).toMatchObject([{ cause: 'quorum-lost', repairs: [{ action: 'start-nodes', nodes: [2, 3] }] }]);
    const symptoms = findings[0]?.symptoms.map(({ symptom }) => symptom);
    expect(symptoms).toEqual(['brokers-down', 'offline', 'below-min-isr', 'groups-held-back']);
  });

  it("names users' partitions before internal ones", async () => {
    const topics = ['__consumer_offsets', 't'].map((name) => topicOf(name, { isr: [1, 2] }));
    const { findings } = await setUp().diagnoseAfter(1, { brokers: up(3), topics });
    expect(findings).toMatchObject([{ symptoms: [{ partitions: [{ topic: 't' }, { topic: '__consumer_offsets' }] }] }]);
  });

  it('finds a dedicated controller that no longer fetches', async () => {
    const { causes } = setUp({ voterSilenceMs: always(90_000) });
    expect(await causes(1, { quorum: { leaderId: 1, voterIds: [1, 2, 9] } })).toEqual(['warning voter-down']);
  });

  it('finds partitions without a leader whose brokers are up', async () => {
    expect(await setUp().causes(1, { topics: [topicOf('t', { leader: -1 })] })).toEqual([
      'critical partitions-offline',
    ]);
  });

  it('blames a failed or full disk, rather than the follower, for missing replicas', async () => {
    const topics = [topicOf('t', { replicas: [1, 3], isr: [1] })];
    const full = broker(3, true, 1);
    const failed = { ...full, directories: full.directories.map((one) => ({ ...one, errorCode: 56 })) };
    expect(await setUp().causes(7, { topics, brokers: up().with(2, full) })).toEqual(['critical disk-full']);
    expect(await setUp().causes(7, { topics, brokers: up().with(2, failed) })).toEqual(['critical disk-failed']);
    expect(await setUp().causes(1, { brokers: up().with(2, broker(3, true, 8)) })).toEqual(['warning disk-full']);
  });

  it('ignores a short burst of slow writes', async () => {
    const { causes } = setUp({ brokerStatus: always({ slowDisks: { '/data': 3_000 }, electsPreferred: true }) });
    expect(await causes(7, {})).toEqual([]);
  });

  it('gives the controller time to elect preferred leaders', async () => {
    const { causes, diagnose } = setUp();
    const replicas = (at: number) => [1 + (at % 3), 1 + ((at + 1) % 3), 1 + ((at + 2) % 3)];
    const topics = [topicOf('t', ...Array.from({ length: 99 }, (_, at) => ({ replicas: replicas(at) })))];
    expect(await causes(7, { topics })).toEqual(['notice leaders-skewed']);
    expect(await causes(30, { topics })).toEqual(['warning leaders-skewed']);
    expect(await diagnose({ isRestricted: true })).toMatchObject({ findings: [], skipped: [{ check: 'balance' }] });
  });
});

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

describe('hot partitions', () => {
  const growing = (recordBytes: number) => (step: number) => ({
    topics: [topicOf('t', { highWatermark: 100 * step, sizeBytes: 100 * step * recordBytes }, {}, {})],
  });

  it('ignores a producer that fills a few batches for one partition', async () => {
    expect(await setUp().causes(7, growing(20))).toEqual([]);
  });

  it('has only a notice for records without keys, which one large batch explains too', async () => {
    expect(await setUp({ topKey: always(null) }).causes(7, growing(1000))).toEqual(['notice hot-partition']);
  });

  it('does not give the key to a viewer who may not read it, even from the cache', async () => {
    const { diagnoseAfter, diagnose } = setUp();
    expect((await diagnoseAfter(7, growing(1000))).findings).toMatchObject([
      { key: { text: 'k' }, messagesPerSecond: 10 },
    ]);
    const skipped = [{ check: 'hot-key', reason: 'denied' }];
    expect(await diagnose({ mayReadKeys: () => false })).toMatchObject({ findings: [{ key: null }], skipped });
  });
});

describe('the diagnosis', () => {
  it('names no topic that the viewer may not see', async () => {
    const { diagnoseAfter, diagnose } = setUp();
    const topics = [topicOf('secret', { startOffset: 50 }, { leader: -1, replicas: [3] })];
    const groups = [reader('g', 5, { name: 'secret', members: 3 })];
    expect((await diagnoseAfter(7, { brokers: up(3), topics, groups })).findings).toHaveLength(3);
    const restricted = await diagnose({ isRestricted: true }, { topics: new Map(), mayView: () => false });
    expect(JSON.stringify(restricted)).not.toContain('secret');
  });

  it('says which checks were denied, overdue or unsupported', async () => {
    const { diagnoseAfter } = setUp({
      topicLimits: always(toKafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED)),
      producers: () => new Promise(() => undefined),
      brokerStatus: always({ slowDisks: undefined, electsPreferred: true }),
    });
    const lines = diagnosisLines(await diagnoseAfter(7, { groups: [reader('my group', 5)] }), ['-b', 'h:1']);
    expect(lines).toContain(
      "    kts consumer-groups --reset-offsets --group 'my group' --topic t:0 --to-offset 6 --execute -b h:1",
    );
    expect(lines.filter((line) => line.startsWith('not checked')).sort()).toEqual([
      'not checked: open transactions (a request failed)',
      'not checked: retention limits (permission denied)',
      'not checked: slow disks (the brokers do not report this)',
    ]);
  });

  it('is incomplete if a check or a figure is denied, but not if it is unsupported or hidden by a role', async () => {
    const { diagnoseAfter, diagnose } = setUp({ brokerStatus: always(undefined) });
    expect((await diagnoseAfter(1, {})).isComplete).toBe(true);
    expect((await diagnose({ isRestricted: true })).isComplete).toBe(true);
    expect((await diagnoseAfter(1, { quorum: { what: 'quorum', reason: 'denied' } })).isComplete).toBe(false);
    const denied = setUp({ brokerStatus: always(toKafkaError(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)) });
    expect((await denied.diagnoseAfter(1, {})).isComplete).toBe(false);
  });

  it('does not blame a full disk on the largest topic of a limited role', async () => {
    const { diagnoseAfter, diagnose } = setUp();
    expect(
      (await diagnoseAfter(1, { brokers: up().with(0, holding(broker(1, true, 1), 't')) })).findings,
    ).toMatchObject([{ largest: { topic: 't' } }]);
    expect((await diagnose({ isRestricted: true })).findings).toMatchObject([{ largest: null }]);
  });

  it('shares lookups between diagnoses until they expire', async () => {
    const { diagnoseAfter, diagnose, lookups } = setUp();
    await Promise.all([diagnoseAfter(1, {}), diagnose()]);
    await diagnose();
    expect(lookups.brokerStatus).toHaveBeenCalledTimes(1);
    await diagnoseAfter(1, {});
    expect(lookups.brokerStatus).toHaveBeenCalledTimes(2);
  });

  it('bounds the findings and the lookups for 5,000 topics and 10,000 groups', async () => {
    const { diagnoseAfter, lookups } = setUp({}, 60_000);
    const topics = Array.from({ length: 5_000 }, (_, at) => topicOf(`t${at}`, {}, { leader: 2, isr: [1, 2] }, {}));
    const groups = Array.from({ length: 10_000 }, (_, at) => reader(`g${at}`, 5, { name: `t${at % 5_000}` }));
    const { findings, omitted, skipped } = await diagnoseAfter(2, { brokers: up(3), topics, groups });
    expect([findings[0]?.cause, findings.length, omitted]).toEqual(['broker-down', 100, 9_901]);
    expect(skipped).toEqual([{ check: 'transactions', reason: 'too-many' }]);
    expect(lookups.producers).toHaveBeenCalledTimes(1);
  });
});

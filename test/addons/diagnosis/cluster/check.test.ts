import { describe, expect, it } from 'vitest';
import { diagnosisLines } from '../../../../src/commands/cluster/diagnosis-text.ts';
import { broker } from '../../dashboard/server/samples.ts';
import { always, holding, reader, setUp, topicOf, up } from '../support.ts';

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
  it.each([
    ['down', false, {}, 'start-nodes'],
    ['hung', true, {}, 'revive-broker'],
    ['retired', false, { isRetired: true }, 'unregister-broker'],
  ] as const)('gives a %s broker its own advice', async (state, isHung, more, action) => {
    const brokers = [...up(), { ...broker(4, false), address: 'h:4', ...more }];
    const { findings } = await setUp({ isHung: always(isHung) }).diagnoseAfter(1, { brokers });
    expect(findings).toMatchObject([{ id: 'broker-down:4', state, repairs: [{ action }] }]);
  });

  it.each([
    ['a spare broker', [broker(4, true)], [1, 2, 3], true],
    ['too few other brokers', [], [1, 2, 3], false],
    ['another stopped broker with replicas', [broker(4, false), broker(5, true), broker(6, true)], [1, 2, 3, 4], false],
  ])('offers to drain a stopped broker only if that can work: %s', async (_, more, replicas, isOffered) => {
    const stopped = { brokers: [...up(3), ...more], topics: [topicOf('t', { replicas, isr: [1, 2] })] };
    const { findings } = await setUp().diagnoseAfter(7, stopped);
    const repairs = findings.find(({ id }) => id === 'broker-down:3')?.repairs;
    expect(repairs?.some(({ action }) => action === 'drain')).toBe(isOffered);
  });

  it('finds nothing in a healthy cluster', async () => {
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
    expect(diagnosisLines(diagnosis, []).join('\n')).toMatch(
      /^no problems found in one sample\n.*\nnot checked: lagging followers, /s,
    );
  });

  it('does not count a partition as offline while its leader is being replaced', async () => {
    expect(await setUp().causes(1, { brokers: up(1) })).toEqual(['notice broker-down']);
  });

  it('blames the reassignment, not the follower, if a new replica makes no progress', async () => {
    const { causes } = setUp({ addingReplicas: always([3]) });
    expect(await causes(7, { topics: [topicOf('t', { isr: [1, 2] })] })).toEqual(['warning reassignment-stuck']);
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

  it.each([
    ['has a new disk', { node: 2, oldDirectoryId: 'old' }, ['warning controller-cannot-vote']],
    ['was never added', { node: 9, oldDirectoryId: null }, ['notice controller-cannot-vote']],
    ['is only a broker', { node: 2, oldDirectoryId: null }, []],
  ])('judges an observer of the quorum that %s', async (_, observer, expected) => {
    const { causes } = setUp({ observers: always([observer]) });
    expect(await causes(1, { quorum: { leaderId: 1, voterIds: [1, 2, 3] } })).toEqual(expected);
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
    expect(await diagnose({ isRestricted: true })).toMatchObject({
      findings: [],
      skipped: [{ check: 'stray-logs' }, { check: 'balance' }],
    });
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
    const skipped = expect.arrayContaining([{ check: 'hot-key', reason: 'denied' }]);
    for (const masked of ['t', 'original']) {
      const mayReadKeys = (topic: string) => topic !== masked;
      expect(await diagnose({ mayReadKeys })).toMatchObject({ findings: [{ key: null }], skipped });
    }
  });
});

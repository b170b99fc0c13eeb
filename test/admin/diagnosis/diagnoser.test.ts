import { describe, expect, it, vi } from 'vitest';
import type { PartitionSnapshot, Snapshot, TopicSnapshot } from '../../../src/admin/cluster/snapshot.ts';
import { exact } from '../../../src/admin/completeness/measured.ts';
import { Diagnoser, type Viewer } from '../../../src/admin/diagnosis/diagnoser.ts';
import type { Lookups } from '../../../src/admin/diagnosis/lookups.ts';
import type { GroupDelay } from '../../../src/admin/groups/group-delays.ts';
import type { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { toKafkaError } from '../../../src/client/error-text.ts';
import { diagnosisLines } from '../../../src/commands/cluster/diagnosis-text.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { nodeTimers } from '../../../src/runtime/node/node-timers.ts';
import { broker, type Contents, group, snapshot, topic } from '../../web/server/samples.ts';

const STEP_MS = 10_000;
const HOUR_MS = 3_600_000;
const quorum = { leaderId: 1, voterIds: [1, 2, 3] };
const up = (...down: number[]) => [1, 2, 3].map((id) => broker(id, !down.includes(id)));
const always = <Result>(result: Result) => vi.fn(async (suspects: readonly unknown[]) => suspects.map(() => result));

function topicOf(name: string, ...changes: Partial<PartitionSnapshot>[]): TopicSnapshot {
  const base = topic(name, {}, { replicas: [1, 2, 3], isr: [1, 2, 3], highWatermark: 100 });
  const first = base.partitions[0] as PartitionSnapshot;
  return { ...base, partitions: changes.map((change, partition) => ({ ...first, partition, ...change })) };
}

function reader(
  id: string,
  committed: number,
  { members = 1, ageMs = 0, name = 't', fingerprint = 0 } = {},
): GroupDelay {
  const place = { topic: name, partition: 0 };
  const delay = { lag: exact(Math.max(0, 100 - committed)), behindMs: exact(ageMs), growth: 0 };
  return {
    ...group(id, 0),
    ...delay,
    state: members > 0 ? 'Stable' : 'Empty',
    partitions: [{ ...place, ...delay, committed, end: 100 }],
    members: members > 0 ? { count: members, fingerprint, assigned: [place] } : undefined,
  };
}

function setUp(overrides: Partial<Lookups> = {}, stepMs = STEP_MS) {
  let atMs = 0;
  let latest: Snapshot;
  const lookups: Lookups = {
    topicLimits: always({ minIsr: 2, retentionMs: 10 * HOUR_MS, retentionBytes: -1 }),
    brokerStatus: always({ slowDisks: {}, electsPreferred: true }),
    addingReplicas: always([]),
    voterSilenceMs: always(0),
    producers: always([]),
    transactionOwner: always({ transactionalId: 'pay', isHanging: false }),
    topKey: always({ text: 'k', share: 0.9 }),
    ...overrides,
  };
  const client = { runtime: { clock: { monotonicMs: () => atMs }, timers: nodeTimers } } as unknown as ClusterClient;
  const diagnoser = new Diagnoser(client, { lookups, lookupWaitMs: 5 });
  const diagnose = (viewer?: Viewer, part: Partial<Snapshot> = {}) =>
    diagnoser.diagnose({ ...latest, ...part }, viewer);
  /** Adds samples that are ten seconds apart. Seven of them cover the grace period. */
  const diagnoseAfter = (count: number, contents: Contents | ((step: number) => Contents)) => {
    for (let step = 0; step < count; step++) {
      atMs += stepMs;
      const given = typeof contents === 'function' ? contents(step) : contents;
      latest = snapshot(atMs, { quorum, brokers: up(), topics: [topicOf('t', {})], ...given });
      diagnoser.add(latest);
    }
    return diagnose();
  };
  const causes = async (...args: Parameters<typeof diagnoseAfter>) =>
    (await diagnoseAfter(...args)).findings.map(({ severity, cause }) => `${severity} ${cause}`);
  return { lookups, diagnoseAfter, causes, diagnose };
}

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
    const unsubscribed = { ...reader('c', 5), members: { count: 1, fingerprint: 0, assigned: [] } };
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
      groups: [reader('g', 100, { fingerprint: Math.min(step, last) })],
    });
    expect(await setUp().causes(7, changing(3))).toEqual([]);
    const { causes } = setUp();
    expect(await causes(7, changing(7))).toEqual(['warning group-rebalancing']);
    expect(await causes(7, { groups: [reader('g', 100, { fingerprint: 6 })] })).toEqual([]);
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
    const groups = [reader('g', 5, { name: 'secret', members: 2 })];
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

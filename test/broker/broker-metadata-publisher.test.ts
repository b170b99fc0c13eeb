import fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { LOST_DIR, UNASSIGNED_DIR } from '../../src/base/uuid.ts';
import type { IsrProposal } from '../../src/broker/partition/isr-proposal.ts';
import { RECOVERED, RECOVERING } from '../../src/metadata/image.ts';
import { deltaBetween } from '../../src/metadata/loader.ts';
import { metadataRecord } from '../../src/metadata/records.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { FaultyFiles } from '../storage/faulty-files.ts';
import {
  BrokerHarness,
  brokerRecord,
  configRecord,
  DIRECTORY_IDS,
  partitionChange,
  partitionRecord,
  records,
  removeTopic,
  topicId,
  topicRecords,
  unfence,
} from './harness.ts';

const [TOPIC, BROKER] = [2, 4];

let broker: BrokerHarness;
const names = (directory = 0) =>
  fs
    .readdirSync(broker.directories[directory] as string)
    .filter((name) => name.includes('-') && !name.includes('checkpoint'))
    .sort();
const state = {
  replicas: [1],
  isr: [1],
  leader: 1,
  leaderEpoch: 0,
  partitionEpoch: 0,
  directories: [DIRECTORY_IDS[0]],
};

beforeEach(async () => {
  broker = await BrokerHarness.start({ directories: 2 });
});

afterEach(() => broker.remove());

describe('topics', () => {
  it.each([1, 20])('keep their %i logs as strays if they are only absent from a snapshot', async (partitions) => {
    const { image, metadataPublisher } = broker.withTopics({});
    broker.apply(...topicRecords('t', { partitions }));
    const delta = deltaBetween(broker.image, image);
    await metadataPublisher.prepare(delta, image);
    metadataPublisher.onMetadataUpdate(delta, image);
    expect(names().map((name) => name.split('-').at(-1))).toEqual(Array(partitions).fill('stray'));
    expect(broker.replicas.partitionCount).toBe(0);
  });

  it('get their logs before the metadata is published', () => {
    let hostedWhenPublished = -1;
    const { replicas, services } = broker;
    broker.apply(brokerRecord(), unfence());
    const image = services.image;
    broker.apply(...topicRecords('t', { partitions: 3 }));
    hostedWhenPublished = replicas.partitionCount;
    expect(image().topics.byName('t')?.partitions).toHaveLength(3);
    expect(hostedWhenPublished).toBe(3);
    expect(names()).toEqual(['t-0', 't-1', 't-2']);
    expect(broker.partition('t', 2).log.topicId).toBe(topicId(0));
  });

  it('share one merge of a changed broker config if they have the same overrides and are not internal', () => {
    broker.withTopics({ t: {}, u: {}, own: { configs: { 'retention.ms': '5' } }, __internal: {} });
    const configOf = (topic: string) => broker.partition(topic).log.config;
    broker.apply(configRecord(BROKER, '', 'log.retention.ms', '7'));
    expect(configOf('u')).toBe(configOf('t'));
    expect(configOf('__internal')).not.toBe(configOf('t'));
    broker.apply(configRecord(TOPIC, 'u', 'retention.ms', '9'));
    expect(['t', 'u', 'own'].map((topic) => configOf(topic).retentionMs)).toEqual([7, 9, 5]);
  });

  it('gain new partitions', () => {
    broker.withTopics({ t: {} });
    broker.apply(partitionRecord(topicId(0), { ...state, partitionId: 1 }));
    expect(names()).toEqual(['t-0', 't-1']);
  });

  it('are not hosted when assigned to other brokers', () => {
    broker.withTopics({ t: { replicas: [2], leader: 2 } });
    expect(broker.replicas.partitionCount).toBe(0);
    expect(names()).toEqual([]);
  });

  it('are removed from memory on deletion, and from disk after file.delete.delay.ms', async () => {
    broker.withTopics({ t: { configs: { 'file.delete.delay.ms': '1000' } }, u: {} });
    broker.apply(removeTopic(topicId(0)));
    expect(broker.replicas.get('t', 0)).toBeUndefined();
    expect(broker.services.absentPartitionError('t', 0)).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    expect(names()).toEqual([expect.stringMatching(/^t-0\.[0-9a-f]{32}-delete$/), 'u-0']);
    broker.time.advance(1000);
    await vi.waitFor(() => expect(names()).toEqual(['u-0']), 30_000);
    expect(broker.coordinatorEvents.slice(2)).toEqual(['resigned t-0', 'deleted t']);
  });

  it('start empty when deleted and recreated in one batch', () => {
    broker.withTopics({ t: {} });
    broker.append('t', 'a');
    broker.apply(removeTopic(topicId(0)), ...topicRecords('t', { id: topicId(7) }));
    expect(broker.partition('t').log).toMatchObject({ topicId: topicId(7), logEndOffset: 0 });
    expect(names()).toEqual(['t-0', expect.stringMatching(/^t-0\..*-delete$/)]);
  });

  it('move leadership to other replicas when their logs cannot be opened', async () => {
    broker.withTopics({ t: { replicas: [1, 2] } });
    fs.writeFileSync(join(broker.directories[0] as string, 't-0', 'partition.metadata'), 'nonsense');
    broker = await broker.restart('clean');
    expect(broker.replicas.get('t', 0)).toBeUndefined();
    expect(broker.assigned).toEqual([[topicId(0), 0, LOST_DIR]]);
    broker.apply(partitionChange(topicId(0), 0, { leader: 2, isr: [2], directories: [LOST_DIR, LOST_DIR] }));
    expect(broker.assigned).toHaveLength(1);
  });

  it('reload their logs after a restart, even if a log of the same name has another topic id', async () => {
    broker.withTopics({ t: {}, u: {} });
    broker.append('t', 'a', 'b');
    broker.append('u', 'a');
    broker.apply(removeTopic(topicId(1)));
    // Restore the old topic's directory, as if the broker had crashed before seeing the deletion.
    fs.cpSync(join(broker.directories[0] as string, 't-0'), join(broker.directories[0] as string, 'v-0'), {
      recursive: true,
    });
    broker = await broker.restart('clean');
    broker.apply(...topicRecords('v', { id: topicId(8) }));
    expect(broker.partition('t').log.logEndOffset).toBe(2);
    expect(broker.partition('v').log).toMatchObject({ topicId: topicId(8), logEndOffset: 0 });
    expect(names().filter((name) => name.startsWith('v-'))).toEqual(['v-0', expect.stringMatching(/-stray$/)]);
  });

  it('are marked stray and keep their records when unknown to the cluster', async () => {
    broker.withTopics({ t: {} });
    broker.append('t', 'a');
    broker = await broker.restart('clean');
    const strays = broker.logs.renameStrays(() => null);
    expect(strays).toBe(1);
    const [stray] = names();
    expect(stray).toMatch(/^t-0\..*-stray$/);
    const log = join(broker.directories[0] as string, stray as string, '00000000000000000000.log');
    expect(fs.statSync(log).size).toBeGreaterThan(0);
  });
});

describe('replicas', () => {
  it('are deleted locally when reassigned', () => {
    broker.withTopics({ t: { replicas: [1, 2], isr: [1, 2] } });
    broker.apply(partitionChange(topicId(0), 0, { replicas: [2], isr: [2], leader: 2 }));
    expect(broker.replicas.partitionCount).toBe(0);
    expect(names()).toEqual([expect.stringMatching(/-delete$/)]);
  });

  it('start a new epoch in the log each time they become leader', () => {
    broker.withTopics({ t: { replicas: [1, 2], isr: [1, 2], leader: 2 } });
    const partition = broker.partition('t');
    expect(partition.isLeader).toBe(false);
    expect(() => partition.append(records({}, 'a'), false)).toThrow(
      expect.objectContaining({ code: ErrorCode.NOT_LEADER_OR_FOLLOWER }),
    );
    broker.apply(partitionChange(topicId(0), 0, { leader: 1 }));
    broker.append('t', 'a');
    broker.apply(partitionChange(topicId(0), 0, { leader: 2 }), partitionChange(topicId(0), 0, { leader: 1 }));
    expect(partition.leaderEpoch).toBe(3);
    broker.append('t', 'b');
    expect(partition.log.leaderEpochCache.entries).toEqual([
      { epoch: 1, startOffset: 0 },
      { epoch: 3, startOffset: 1 },
    ]);
  });

  it('commit their records when the ISR shrinks to them, but not below min.insync.replicas', () => {
    const two = { replicas: [1, 2], isr: [1, 2] };
    broker.withTopics({ t: two, strict: { ...two, configs: { 'min.insync.replicas': '2' } } });
    for (const topic of ['t', 'strict']) broker.append(topic, 'a');
    for (const n of [0, 1]) broker.apply(partitionChange(topicId(n), 0, { isr: [1] }));
    expect(broker.partition('t').log.highWatermark).toBe(1);
    expect(broker.partition('strict').log.highWatermark).toBe(0);
  });

  it('commit pending records when min.insync.replicas is lowered for the topic or the cluster', () => {
    const two = { replicas: [1, 2], isr: [1, 2] };
    broker.apply(configRecord(BROKER, '', 'min.insync.replicas', '2'));
    broker.withTopics({ t: two, strict: { ...two, configs: { 'min.insync.replicas': '2' } } });
    for (const topic of ['t', 'strict']) broker.append(topic, 'a');
    for (const n of [0, 1]) broker.apply(partitionChange(topicId(n), 0, { isr: [1] }));
    const ends = () => ['t', 'strict'].map((topic) => broker.partition(topic).log.highWatermark);
    expect(ends()).toEqual([0, 0]);
    broker.apply(configRecord(BROKER, '', 'min.insync.replicas', '1'));
    expect(ends()).toEqual([1, 0]);
    broker.apply(configRecord(TOPIC, 'strict', 'min.insync.replicas', '1'));
    expect(ends()).toEqual([1, 1]);
  });

  it('stop waiting for a replica that is joining the ISR when its broker is fenced', () => {
    broker.apply(brokerRecord(2), unfence(2));
    broker.withTopics({ t: { replicas: [1, 2], isr: [1] } });
    broker.append('t', 'a');
    const partition = broker.partition('t');
    const at = { replicaId: 2, brokerEpoch: 5, logStartOffset: 0, nowMs: broker.time.monotonicMs() };
    partition.remoteFetched({ ...at, fetchOffset: 1 });
    const proposal = broker.proposals.at(-1) as IsrProposal;
    const rejected = { leaderId: -1, leaderEpoch: -1, isr: [], leaderRecoveryState: 0, partitionEpoch: -1 };
    proposal.onResult({ ...rejected, errorCode: ErrorCode.INELIGIBLE_REPLICA });
    broker.append('t', 'b');
    expect(partition.log.highWatermark).toBe(1);
    broker.apply(metadataRecord('brokerRegistrationChange', 2, { brokerId: 2, brokerEpoch: 5, fenced: 1 }));
    expect(partition.log.highWatermark).toBe(2);
  });

  it('report recovery after an unclean election', () => {
    broker.withTopics({ t: {} });
    broker.apply(partitionChange(topicId(0), 0, { leader: 1, leaderRecoveryState: RECOVERING }));
    expect(broker.proposals).toMatchObject([{ topicId: topicId(0), partition: 0, leaderRecoveryState: RECOVERED }]);
    expect(broker.proposals[0]?.isr).toEqual([{ brokerId: 1, brokerEpoch: 7 }]);
  });

  it('keep the high watermark across a restart', async () => {
    broker.withTopics({ t: { replicas: [1, 2], isr: [1, 2] } });
    broker.append('t', 'a', 'b');
    broker.apply(partitionChange(topicId(0), 0, { isr: [1] }));
    broker.apply(partitionChange(topicId(0), 0, { isr: [1, 2] }));
    broker.append('t', 'c');
    broker = await broker.restart('clean');
    expect(broker.partition('t').log).toMatchObject({ highWatermark: 2, logEndOffset: 3 });
  });
});

describe('a coordinator topic', () => {
  it('notifies the coordinator of every leadership change', () => {
    broker.withTopics({ __consumer_offsets: { partitions: 2, replicas: [1, 2], isr: [1, 2] } });
    expect(broker.coordinatorEvents).toEqual([
      'elected __consumer_offsets-0 in 0',
      'elected __consumer_offsets-1 in 0',
    ]);
    broker.apply(partitionChange(topicId(0), 1, { leader: 2 }));
    broker.apply(partitionChange(topicId(0), 1, { leader: 1 }));
    broker.apply(partitionChange(topicId(0), 0, { isr: [1] }));
    expect(broker.coordinatorEvents.slice(2)).toEqual([
      'resigned __consumer_offsets-1',
      'elected __consumer_offsets-1 in 2',
    ]);
  });

  it('is unloaded when it is deleted or its disk fails', () => {
    broker.withTopics({ __consumer_offsets: { partitions: 1 } });
    broker.logs.failDirectory(broker.directories[0] as string, 'gone', new Error('EIO'));
    expect(broker.coordinatorEvents).toEqual(['elected __consumer_offsets-0 in 0', 'resigned __consumer_offsets-0']);
    broker.apply(removeTopic(topicId(0)));
    expect(broker.coordinatorEvents).toEqual([
      'elected __consumer_offsets-0 in 0',
      'resigned __consumer_offsets-0',
      'deleted __consumer_offsets',
    ]);
  });
});

describe('configs', () => {
  beforeEach(() => broker.withTopics({ t: { configs: { 'retention.ms': '5000' } }, u: {} }));

  it('apply to a live topic and revert to the default when removed', () => {
    expect(broker.partition('t').log.config.retentionMs).toBe(5000);
    broker.apply(
      configRecord(TOPIC, 't', 'retention.ms', '9000'),
      configRecord(TOPIC, 't', 'min.insync.replicas', '3'),
    );
    expect(broker.partition('t').log.config.retentionMs).toBe(9000);
    expect(broker.partition('t').settings().minInsyncReplicas).toBe(3);
    broker.apply(configRecord(TOPIC, 't', 'retention.ms', null));
    expect(broker.partition('t').log.config.retentionMs).toBe(604_800_000);
  });

  it("are not restored by a stale reference to a deleted topic's partition", () => {
    broker.apply(...topicRecords('v', { id: topicId(5), configs: { 'min.insync.replicas': '2' } }));
    const previous = broker.partition('v');
    broker.apply(removeTopic(topicId(5)));
    previous.settings();
    broker.apply(...topicRecords('v', { id: topicId(6) }));
    expect(broker.partition('v').settings().minInsyncReplicas).toBe(1);
  });

  it('fall back to the per-broker and cluster-wide values', () => {
    broker.apply(configRecord(BROKER, '', 'log.retention.ms', '7000'));
    expect(broker.partition('u').log.config.retentionMs).toBe(7000);
    expect(broker.partition('t').log.config.retentionMs).toBe(5000);
    broker.apply(configRecord(BROKER, '1', 'log.retention.ms', '8000'));
    expect(broker.partition('u').log.config.retentionMs).toBe(8000);
    broker.apply(configRecord(BROKER, '2', 'log.retention.ms', '1'));
    expect(broker.partition('u').log.config.retentionMs).toBe(8000);
  });

  it('apply to a topic created in the same batch', () => {
    broker.apply(...topicRecords('v', { id: topicId(5), configs: { 'segment.bytes': '1048576' } }));
    expect(broker.partition('v').log.config.segmentBytes).toBe(1_048_576);
  });

  it('are removed with their topic', () => {
    broker.apply(removeTopic(topicId(0)), configRecord(TOPIC, 't', 'retention.ms', null));
    broker.apply(...topicRecords('t', { id: topicId(6) }));
    expect(broker.partition('t').log.config.retentionMs).toBe(604_800_000);
  });
});

describe('multiple log directories', () => {
  it('place a replica in the directory that the metadata assigns', () => {
    broker.withTopics({ t: { directories: [DIRECTORY_IDS[1]] } });
    expect([names(0), names(1)]).toEqual([[], ['t-0']]);
    expect(broker.assigned).toEqual([]);
  });

  it('spread unassigned replicas and report them to the controller', () => {
    broker.withTopics({ t: { partitions: 4, directories: [UNASSIGNED_DIR] } });
    expect([names(0).length, names(1).length]).toEqual([2, 2]);
    const told = broker.assigned.map(([id, partition, directory]) => [
      id,
      partition,
      DIRECTORY_IDS.indexOf(directory as never),
    ]);
    expect(told.map(([id, partition]) => `${id}-${partition}`).sort()).toEqual(
      [0, 1, 2, 3].map((n) => `${topicId(0)}-${n}`),
    );
    expect(told.filter(([, , directory]) => directory === 1)).toHaveLength(2);
  });

  it("use a replica's actual directory regardless of the metadata", async () => {
    broker.withTopics({ t: { directories: [DIRECTORY_IDS[1]] } });
    broker.append('t', 'a');
    broker.apply(partitionChange(topicId(0), 0, { directories: [DIRECTORY_IDS[0]] }));
    broker = await broker.restart('clean');
    expect(broker.partition('t').log).toMatchObject({ logEndOffset: 1, directoryId: DIRECTORY_IDS[1] });
    expect(broker.assigned).toEqual([[topicId(0), 0, DIRECTORY_IDS[1]]]);
  });

  it('keep serving when one directory fails', () => {
    broker.withTopics({ t: {}, u: { directories: [DIRECTORY_IDS[1]] } });
    broker.logs.failDirectory(broker.directories[0] as string, 'gone', new Error('EIO'));
    expect(broker.partition('t').checkLeader(-1)).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    broker.append('u', 'a');
    expect(broker.partition('u').log.highWatermark).toBe(1);
    broker.apply(partitionChange(topicId(0), 0, { leader: -1 }));
    expect(broker.partition('t').checkLeader(-1)).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    broker.apply(...topicRecords('v', { id: topicId(9), directories: [UNASSIGNED_DIR] }));
    expect(broker.partition('v').log.directoryId).toBe(DIRECTORY_IDS[1]);
  });

  it("accept a recreated topic while the old topic's log is offline", () => {
    broker.withTopics({ t: {} });
    broker.logs.failDirectory(broker.directories[0] as string, 'gone', new Error('EIO'));
    broker.apply(removeTopic(topicId(0)));
    broker.apply(...topicRecords('t', { id: topicId(9), directories: [UNASSIGNED_DIR] }));
    expect(broker.partition('t').log).toMatchObject({ topicId: topicId(9), directoryId: DIRECTORY_IDS[1] });
  });
});

describe('a log that cannot be opened', () => {
  it('is logged, returns a storage error and does not affect other logs', async () => {
    const files = new FaultyFiles();
    broker = await broker.restart('clean', { files });
    files.failWith({ operation: 'open', path: /t-0/, code: 'EACCES' });
    broker.withTopics({ t: {}, u: {} });
    expect(broker.logger.matching(/The log of t-0 could not be opened/)).toHaveLength(1);
    expect(broker.services.absentPartitionError('t', 0)).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    broker.append('u', 'a');
    expect(broker.partition('u').log.logEndOffset).toBe(1);
  });

  it('is created once disk space is available', async () => {
    const files = new FaultyFiles();
    broker = await broker.restart('clean', { files });
    files.failWith({ operation: 'open', path: /t-\d/, code: 'ENOSPC' });
    broker.withTopics({ t: { partitions: 2 } });
    expect(broker.services.absentPartitionError('t', 0)).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    broker.time.sleep(10_000);
    broker.apply();
    expect(broker.replicas.partitionCount).toBe(0);
    files.heal();
    broker.time.sleep(10_000);
    broker.apply();
    for (const index of [0, 1]) expect(broker.partition('t', index).isLeader).toBe(true);
    broker.append('t', 'a');
  });
});

/** Replicas that cannot do their job leave the ISR one at a time, and stay away without making leadership rotate. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { LOST_DIR } from '../../../src/base/uuid.ts';
import { Withdrawals } from '../../../src/broker/partition/withdrawals.ts';
import { RESERVED_BYTES } from '../../../src/storage/directories/space-guard.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { FaultyFiles } from '../../storage/faulty-files.ts';
import {
  BrokerHarness,
  configRecord,
  DIRECTORY_IDS,
  partitionChange,
  records,
  topicId,
  topicRecords,
} from '../harness.ts';

class SmallDisk extends FaultyFiles {
  usableBytes = 1 << 30;

  override freeBytesSync(): { readonly totalBytes: number; readonly usableBytes: number } {
    return { totalBytes: 1 << 30, usableBytes: this.usableBytes };
  }
}

const [OWN, OTHER] = DIRECTORY_IDS;
const TOPIC = 2;
let disk: SmallDisk;
let broker: BrokerHarness;
let withdrawals: Withdrawals;
/** The number of scans over all partitions. */
let scans: number;
let canAssign: boolean;

beforeEach(async () => {
  disk = new SmallDisk();
  broker = await BrokerHarness.start({ files: disk, directories: 2 });
  scans = 0;
  canAssign = true;
  withdrawals = new Withdrawals({
    nodeId: 1,
    replicas: {
      all: () => {
        scans++;
        return broker.replicas.all();
      },
      hosted: (topic, id) => broker.replicas.hosted(topic, id),
    },
    directories: broker.logs.directories,
    followers: {
      follow: (partition, leader, epoch) => broker.followed.set(partition.name, `${leader} in ${epoch}`),
      unfollow: (partition) => broker.followed.delete(partition.name),
    },
    runtime: { clock: broker.time, timers: broker.time },
    logger: broker.logger,
    stallTimeoutMs: 10_000,
    maxLagMs: () => 30_000,
    canAssignDirectories: () => canAssign,
    assignDirectory: (...assignment) => broker.assigned.push(assignment),
  });
  withdrawals.start();
});

afterEach(() => {
  withdrawals.stop();
  broker.remove();
});

const reported = () => broker.assigned.splice(0).map(([, , directory]) => directory);
const change = (fields: object) => broker.apply(partitionChange(topicId(0), 0, fields));
const THREE = { replicas: [1, 2, 3], directories: [OWN, OWN, OWN] };
const HAS_LEFT = { leader: 2, isr: [2, 3], directories: [LOST_DIR, OWN, OWN] };
const LEADS_AGAIN = { leader: 1, isr: [1, 2, 3], directories: [OWN, OWN, OWN] };

describe('a replica on a full disk', () => {
  const fill = () => disk.failWith({ operation: 'write', path: /\.log$/, code: 'ENOSPC' });
  const failAppend = () => expect(() => broker.append('t', 'a')).toThrow('Error while appending records');

  function failFetch(): void {
    const { log } = broker.partition('t');
    expect(() => log.appendAsFollower(records({}, 'a'))).toThrow('Error while appending records');
  }

  it('resigns as leader, reports its directory again, and does not fetch until producers have retried', () => {
    broker.withTopics({ t: THREE, idle: THREE });
    fill();
    failAppend();
    broker.time.advance(500);
    expect(broker.assigned.splice(0)).toEqual([[topicId(0), 0, LOST_DIR]]);
    change(HAS_LEFT);
    expect(reported()).toEqual([OWN]);
    broker.time.advance(4_500);
    expect(broker.followed.has('t-0')).toBe(false);
    broker.time.advance(500);
    expect([broker.followed.has('t-0'), reported()]).toEqual([true, []]);
  });

  it('leaves the remaining space to the metadata log, which it needs to learn of a new leader', () => {
    broker.withTopics({ t: { ...THREE, leader: 2 } });
    disk.usableBytes = RESERVED_BYTES;
    const { log } = broker.partition('t');
    expect(() => log.appendAsFollower(records({}, 'a'))).toThrow('which are reserved for metadata');
    expect([log.logEndOffset, log.health.lacksSpace]).toEqual([0, true]);
  });

  it('waits for its turn as a follower, and each ISR change restarts the wait', () => {
    broker.withTopics({ t: { ...THREE, leader: 3 } });
    fill();
    failFetch();
    broker.time.advance(1_000);
    change({ isr: [1, 3] });
    broker.time.advance(1_000);
    expect(reported()).toEqual([]);
    broker.time.advance(500);
    expect(reported()).toEqual([LOST_DIR]);
  });

  it('leaves again without a pause whenever it has rejoined as a follower', () => {
    broker.withTopics({ t: { ...THREE, leader: 2 } });
    fill();
    for (const absenceMs of [5_000, 10_000, 20_000, 20_000]) {
      failFetch();
      broker.time.advance(1_500);
      expect(reported()).toEqual([LOST_DIR]);
      broker.time.advance(absenceMs - 500);
      expect(broker.followed.has('t-0')).toBe(false);
      broker.time.advance(500);
      expect(broker.followed.has('t-0')).toBe(true);
    }
  });

  it('leads for longer each time that it is elected again, because the other disks are full too', () => {
    broker.withTopics({ t: THREE });
    fill();
    for (const stayMs of [1_000, 1_000, 60_000, 120_000]) {
      failAppend();
      broker.time.advance(stayMs - 1_000);
      expect(reported()).toEqual([]);
      broker.time.advance(1_000);
      expect(reported()).toEqual([LOST_DIR]);
      change({ leader: 2, isr: [2] });
      change(LEADS_AGAIN);
    }
  });

  it('stays if it is the last ISR member, or has space again', () => {
    broker.withTopics({ t: { ...THREE, isr: [1] } });
    fill();
    failAppend();
    broker.time.advance(5_000);
    disk.heal();
    broker.append('t', 'a');
    change({ isr: [1, 2] });
    broker.time.advance(5_000);
    expect(reported()).toEqual([]);
  });

  it('is looked for only while one of them is out of space', () => {
    broker.withTopics({ t: THREE });
    broker.time.advance(60_000);
    expect(scans).toBe(1);
    fill();
    failAppend();
    broker.time.advance(60_000);
    expect(scans).toBeLessThan(6);
  });
});

describe('a replica on a stalled disk', () => {
  function stall(): void {
    broker.logs.directories[0]?.disk.recordWrite(300);
    broker.append('t', 'a');
  }

  function recover(): void {
    for (const write of disk.threadedWrites) write.wait();
    broker.time.advance(500);
  }

  it('gives up leadership after the timeout, and stays lost until the disk responds', () => {
    broker.withTopics({ t: THREE, idle: THREE, healthy: { ...THREE, directories: [OTHER, OWN, OWN] } });
    stall();
    broker.time.advance(9_500);
    expect(reported()).toEqual([]);
    broker.time.advance(500);
    expect(broker.assigned.splice(0)).toEqual([0, 1].map((n) => [topicId(n), 0, LOST_DIR]));
    expect(broker.logger.matching(/has not responded for 10000 ms .* t-0 is giving up leadership/)).toHaveLength(1);
    expect(() => broker.append('t', 'b')).toThrow('not the leader');
    change(HAS_LEFT);
    broker.time.advance(600_000);
    expect([reported(), broker.followed.has('t-0')]).toEqual([[], false]);
    recover();
    expect([reported(), broker.followed.has('t-0')]).toEqual([[OWN, OWN], true]);
  });

  it('stays, and says why, if the metadata version has no directory assignments', () => {
    canAssign = false;
    broker.withTopics({ t: THREE });
    stall();
    broker.time.advance(60_000);
    expect([reported(), broker.logger.matching(/below 3.7-IV2/).length]).toEqual([[], 1]);
  });

  it('resumes retention as soon as the disk responds', async () => {
    broker.withTopics({ t: THREE });
    stall();
    broker.time.advance(2_000);
    const retention = vi.spyOn([...(broker.logs.directories[0]?.logs ?? [])][0] as UnifiedLog, 'deleteOldSegments');
    const pass = broker.logs.tasks.deleteOldSegments();
    expect(retention).not.toHaveBeenCalled();
    recover();
    await pass;
    expect(retention).toHaveBeenCalled();
  });

  it('waits twice as long after each stall that has ended, until the disk has been quiet', () => {
    broker.withTopics({ t: THREE });
    for (const [quietMs, limitMs] of [
      [0, 10_000],
      [0, 20_000],
      [0, 40_000],
      [30 * 60_000, 10_000],
    ] as const) {
      broker.time.advance(quietMs);
      stall();
      broker.time.advance(limitMs - 500);
      expect(reported()).toEqual([]);
      broker.time.advance(500);
      recover();
      expect(reported()).toEqual([LOST_DIR, OWN]);
    }
  });

  it('goes below min.insync.replicas only after replica.lag.time.max.ms, and never empties the ISR', () => {
    const configs = { 'min.insync.replicas': '2' };
    broker.withTopics({ t: { ...THREE, isr: [1, 2], configs }, last: { ...THREE, isr: [1] } });
    stall();
    broker.time.advance(29_500);
    expect(reported()).toEqual([]);
    broker.time.advance(600_000);
    expect(broker.assigned).toEqual([[topicId(0), 0, LOST_DIR]]);
  });

  it('leaves because of a sync only if flush.messages makes appends wait for it', () => {
    broker.withTopics({ t: { ...THREE, configs: { 'flush.messages': '1' } }, unsynced: THREE });
    for (const topic of ['t', 'unsynced']) {
      broker.partition(topic).log.flush = () => new Promise(() => {});
      broker.append(topic, 'a');
    }
    void broker.logs.directories[0]?.disk.watchSync(new Promise(() => {}));
    broker.time.advance(60_000);
    expect(broker.assigned).toEqual([[topicId(0), 0, LOST_DIR]]);
  });
});

describe('a replica of a tiered topic', () => {
  function setTiered(value: string): void {
    withdrawals.onMetadataUpdate(broker.apply(configRecord(TOPIC, 't', 'remote.storage.enable', value)));
    broker.time.advance(500);
  }

  it('is not created, until tiering is turned off', () => {
    broker.withTopics({});
    const configs = { 'remote.storage.enable': 'true' };
    broker.apply(...topicRecords('t', { ...THREE, id: topicId(0), partitions: 2, leader: 2, configs }));
    expect([reported(), [...broker.logs.logs()], broker.followed.size]).toEqual([[LOST_DIR, LOST_DIR], [], 0]);
    expect(broker.logger.matching(/ERROR Topic t uses tiered storage/)).toHaveLength(1);
    change(HAS_LEFT);
    expect(reported()).toEqual([]);
    setTiered('false');
    expect([...broker.followed.keys()]).toEqual(['t-0', 't-1']);
    expect(reported()).toHaveLength(1);
  });

  it('stops fetching as soon as an update has it outside the ISR, so that it cannot rejoin after a restart', () => {
    broker.withTopics({ t: { ...THREE, ...HAS_LEFT }, plain: { ...THREE, ...HAS_LEFT } });
    broker.apply(configRecord(TOPIC, 't', 'remote.storage.enable', 'true'));
    withdrawals.onMetadataUpdate(broker.apply(...[0, 1].map((n) => partitionChange(topicId(n), 0, HAS_LEFT))));
    expect([[...broker.followed.keys()], reported().at(-1)]).toEqual([['plain-0'], LOST_DIR]);
    setTiered('false');
    expect([broker.followed.has('t-0'), reported()]).toEqual([true, [broker.partition('t').log.directoryId]]);
  });

  it('keeps its records, and serves them until another replica can', () => {
    broker.withTopics({ t: { ...THREE, isr: [1] } });
    setTiered('true');
    broker.append('t', 'a');
    expect(reported()).toEqual([]);
    change({ isr: [1, 2] });
    broker.time.advance(500);
    expect(reported()).toEqual([LOST_DIR]);
    change(HAS_LEFT);
    broker.time.advance(600_000);
    expect([broker.followed.size, broker.partition('t').log.logEndOffset]).toEqual([0, 1]);
    setTiered('false');
    expect(broker.followed.size).toBe(1);
  });
});

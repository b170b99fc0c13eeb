/** Replicas on a full disk leave the ISR one at a time, then immediately report their real directory again. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { LOST_DIR } from '../../../src/base/uuid.ts';
import { FullDisks } from '../../../src/broker/partition/full-disks.ts';
import { RESERVED_BYTES } from '../../../src/storage/directories/space-guard.ts';
import { FaultyFiles } from '../../storage/faulty-files.ts';
import { BrokerHarness, DIRECTORY_IDS, partitionChange, records, topicId } from '../harness.ts';

class SmallDisk extends FaultyFiles {
  usableBytes = 1 << 30;

  override freeBytesSync(): { readonly totalBytes: number; readonly usableBytes: number } {
    return { totalBytes: 1 << 30, usableBytes: this.usableBytes };
  }
}

const disk = new SmallDisk();
const OWN = DIRECTORY_IDS[0];
let broker: BrokerHarness;
let fullDisks: FullDisks;
/** The number of scans over all partitions. */
let looks: number;

beforeEach(async () => {
  broker = await BrokerHarness.start({ files: disk });
  looks = 0;
  fullDisks = new FullDisks({
    nodeId: 1,
    replicas: {
      all: () => {
        looks++;
        return broker.replicas.all();
      },
    },
    rejectedWrites: () => broker.logs.directories.reduce((sum, { fullDiskRejections }) => sum + fullDiskRejections, 0),
    timers: broker.time,
    logger: broker.logger,
    assignDirectory: (...assignment) => broker.assigned.push(assignment),
  });
  fullDisks.start();
});

afterEach(() => {
  fullDisks.stop();
  disk.heal();
  disk.usableBytes = 1 << 30;
  broker.remove();
});

const fill = () => disk.failWith({ operation: 'write', path: /\.log$/, code: 'ENOSPC' });
const told = () => broker.assigned.splice(0).map(([, , directory]) => directory);

function follow(): void {
  const { log } = broker.partition('t');
  const batch = records({}, 'a');
  expect(() => log.appendAsFollower(batch)).toThrow('Error while appending records');
}

it('a leader resigns and remains a replica in its directory', () => {
  broker.withTopics({ t: { replicas: [1, 2, 3] }, idle: { replicas: [1, 2, 3] } });
  fill();
  expect(() => broker.append('t', 'a')).toThrow('Error while appending records');
  broker.time.advance(500);
  expect(broker.assigned).toEqual([[topicId(0), 0, LOST_DIR]]);
  broker.assigned.length = 0;
  broker.apply(partitionChange(topicId(0), 0, { leader: 2, isr: [2, 3], directories: [LOST_DIR, OWN, OWN] }));
  expect(told()).toEqual([OWN]);
  broker.time.advance(500);
  expect(told()).toEqual([]);
});

it('a follower leaves the remaining space to the metadata log, which it needs to learn of a new leader', () => {
  broker.withTopics({ t: { replicas: [1, 2], leader: 2 } });
  disk.usableBytes = RESERVED_BYTES;
  const { log } = broker.partition('t');
  expect(() => log.appendAsFollower(records({}, 'a'))).toThrow('which are reserved for metadata');
  expect([log.logEndOffset, log.health.lacksSpace]).toEqual([0, true]);
});

it('a follower waits for its turn, and each ISR change restarts the wait', () => {
  broker.withTopics({ t: { replicas: [1, 2, 3], leader: 3 } });
  fill();
  follow();
  for (let look = 0; look < 2; look++) broker.time.advance(500);
  broker.apply(partitionChange(topicId(0), 0, { isr: [1, 3] }));
  for (let look = 0; look < 2; look++) broker.time.advance(500);
  expect(told()).toEqual([]);
  broker.time.advance(500);
  expect(told()).toEqual([LOST_DIR]);
});

it('a replica that rejoins immediately stays longer each time, because the other disks are full too', () => {
  broker.withTopics({ t: { replicas: [1, 2] } });
  fill();
  const rejected = () => expect(() => broker.append('t', 'a')).toThrow('Error while appending records');
  rejected();
  broker.time.advance(500);
  expect(told()).toEqual([LOST_DIR]);
  broker.apply(partitionChange(topicId(0), 0, { leader: 2, isr: [2] }));
  broker.apply(partitionChange(topicId(0), 0, { leader: 1, isr: [1, 2] }));
  for (const staysMs of [60_000, 120_000]) {
    rejected();
    broker.time.advance(staysMs - 1_000);
    expect(told()).toEqual([]);
    broker.time.advance(1_500);
    expect(told()).toEqual([LOST_DIR]);
    broker.apply(partitionChange(topicId(0), 0, { leader: 2, isr: [2] }));
    broker.apply(partitionChange(topicId(0), 0, { leader: 1, isr: [1, 2] }));
  }
});

it('the last ISR member stays, as does a replica that has space again', () => {
  broker.withTopics({ t: { replicas: [1, 2], isr: [1] } });
  fill();
  expect(() => broker.append('t', 'a')).toThrow('Error while appending records');
  broker.time.advance(5_000);
  disk.heal();
  broker.append('t', 'a');
  broker.apply(partitionChange(topicId(0), 0, { isr: [1, 2] }));
  broker.time.advance(5_000);
  expect(told()).toEqual([]);
});

it('partitions are scanned only while one of them is out of space', () => {
  broker.withTopics({ t: { replicas: [1, 2] } });
  broker.time.advance(60_000);
  expect(looks).toBe(0);
  fill();
  expect(() => broker.append('t', 'a')).toThrow('Error while appending records');
  broker.time.advance(60_000);
  expect(looks).toBe(2);
});

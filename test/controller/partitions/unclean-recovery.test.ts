import { describe, expect, it } from 'vitest';
import {
  awaitedReplicas,
  bestAvailableLeader,
  expectsReports,
  type LogReport,
  type Recovery,
  recoveredLeader,
} from '../../../src/controller/partitions/unclean-recovery.ts';
import type { ReplicaLog } from '../../../src/protocol/extensions/replica-fields.ts';

function log(lastEpoch: number, endOffset: number, more: Partial<ReplicaLog> = {}): ReplicaLog {
  const proof = { provenPartitionEpoch: -1, provenLeaderEpoch: -1, provenIsr: [] };
  return {
    topicId: 't',
    partitionId: 0,
    currentLeaderEpoch: 9,
    startOffset: 0,
    lastEpoch,
    endOffset,
    ...proof,
    damagedCommittedEnd: -1,
    damagedCommittedEpoch: -1,
    ...more,
  };
}

const EMPTY = log(-1, 0);
const removedBefore = (startOffset: number) => ({ startOffset, damagedCommittedEnd: 90, damagedCommittedEpoch: 1 });
const proof = (provenIsr: number[], provenPartitionEpoch = 5) => ({
  provenIsr,
  provenPartitionEpoch,
  provenLeaderEpoch: 3,
});

/** Broker 1 led last, and the ISR last grew in partition epoch 5. */
function recovery(...reports: (LogReport | 'down')[]): Recovery {
  return {
    partition: { replicas: reports.map((_, i) => i + 1), lastKnownElr: [1], isrExpansionEpoch: 5 },
    reportOf: (id) => (reports[id - 1] === 'down' ? 'unknown' : (reports[id - 1] as LogReport)),
    isAcceptableLeader: (id) => reports[id - 1] !== 'down',
  };
}

describe('recovery', () => {
  it.each<[string, Recovery, number]>([
    ['an intact replica over an empty last leader', recovery(EMPTY, log(0, 300), log(0, 290)), 2],
    ['a later epoch over a longer log', recovery(log(1, 500), log(1, 10), log(2, 20)), 3],
    ['the preferred replica among equals', recovery(log(1, 5), log(1, 5), log(1, 5)), 1],
    ['the replica that knows of a deletion', recovery(log(1, 5), log(1, 5, { startOffset: 3 })), 2],
    ['an intact start over a longer uncommitted end', recovery(log(2, 99, removedBefore(50)), log(1, 90)), 2],
    ['committed records over an intact start', recovery(log(1, 99, removedBefore(50)), log(1, 89), EMPTY), 1],
    ["committed records over a deposed leader's start", recovery(log(1, 99, removedBefore(50)), log(0, 95)), 1],
    ['the smallest removal', recovery(log(1, 99, removedBefore(50)), log(1, 99, removedBefore(20))), 2],
    ['the longer of equal removals', recovery(log(1, 95, removedBefore(50)), log(1, 99, removedBefore(50))), 2],
    ['an emptied log over an old copy', recovery(log(0, 100), log(0, 300), log(-1, 300, { startOffset: 300 })), 3],
    ['records that followed a deletion', recovery(log(-1, 300, { startOffset: 300 }), log(0, 301)), 2],
    ["committed records over a deposed leader's", recovery(log(2, 11), log(1, 11, proof([2, 3])), EMPTY), 2],
    ['the same log with a deletion over the proof', recovery(log(1, 9, proof([1])), log(1, 9, { startOffset: 2 })), 2],
    ['an emptied log over the proof', recovery(log(1, 9, proof([1])), log(-1, 9, { startOffset: 9 })), 2],
    ["the proof over a deposed leader's deletion", recovery(log(1, 9, proof([1])), log(2, 9, { startOffset: 2 })), 1],
    [
      'an emptied copy of the best log over a diverged one',
      recovery(log(5, 100, proof([1, 2])), log(3, 110), log(-1, 100, { startOffset: 100 })),
      3,
    ],
    ['the proof over a removed start', recovery(log(1, 99, proof([1])), log(1, 99, removedBefore(50))), 1],
    ['a newer log than the one with the proof', recovery(log(3, 10, proof([1])), log(3, 20)), 2],
    ['without a replica that had left the ISR', recovery(log(3, 9, proof([1, 2])), log(3, 10), 'down'), 2],
    ['the only replica, without a report', recovery('pending'), 1],
    ['a last leader that runs Kafka', recovery('unsupported', log(0, 5), 'down'), 1],
    ['a Kafka replica over an empty one', recovery(EMPTY, 'unsupported'), 2],
  ])('elects %s', (_, state, leader) => {
    expect(recoveredLeader(state)).toBe(leader);
  });

  it.each<[string, Recovery, number[]]>([
    ['brokers that are down', recovery(log(0, 300), 'down', 'down'), [2, 3]],
    ['a log that is offline', recovery(log(0, 300), 'offline'), [2]],
    ['a member of the proven ISR', recovery(log(3, 9, proof([1, 2])), 'down', 'down'), [2]],
    ['a replica that may have rejoined since the proof', recovery(log(3, 9, proof([1], 4)), 'down'), [2]],
    ['a report that is on its way', recovery(log(3, 9, proof([1])), 'pending'), [2]],
  ])('waits for %s', (_, state, awaited) => {
    expect([recoveredLeader(state), awaitedReplicas(state)]).toEqual([-1, awaited]);
  });
});

describe('an unclean election', () => {
  it('takes the best available replica', () => {
    expect(bestAvailableLeader(recovery('down', log(0, 1), log(0, 2)))).toBe(3);
    expect(bestAvailableLeader(recovery('down', 'down'))).toBe(-1);
  });

  it('waits for reports only if there is a choice', () => {
    expect(expectsReports(recovery('down', log(0, 1), 'pending'))).toBe(true);
    expect(expectsReports(recovery(EMPTY, 'unknown'))).toBe(true);
    expect(expectsReports(recovery(EMPTY, 'offline'))).toBe(false);
    expect(expectsReports(recovery('down', 'pending'))).toBe(false);
  });
});

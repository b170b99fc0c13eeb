import { describe, expect, it } from 'vitest';
import { RaftMetrics } from '../../src/raft/raft-metrics.ts';

describe('Raft metrics', () => {
  it('time an election from the local candidacy until any leader is known', () => {
    const metrics = new RaftMetrics();
    metrics.roleChanged('prospective', -1, 1000);
    metrics.roleChanged('candidate', -1, 1100);
    metrics.roleChanged('unattached', -1, 1200);
    metrics.roleChanged('candidate', -1, 1300);
    metrics.roleChanged('follower', 2, 1350);
    expect(metrics.electionTimes).toMatchObject({ count: 1, sumMicros: 350_000 });
  });

  it('do not time elections that another node started', () => {
    const metrics = new RaftMetrics();
    metrics.roleChanged('unattached', -1, 1000);
    metrics.roleChanged('follower', 2, 1350);
    expect(metrics.electionTimes.count).toBe(0);
  });
});

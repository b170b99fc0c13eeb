/** Leader elections: the result for each partition, and the prediction of a dry run. */
import { beforeEach, expect, it } from 'vitest';
import { type ElectionKind, runLeaderElection } from '../../../src/admin/topics/elections.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { AdminCluster } from '../support/admin-cluster.ts';

let cluster: AdminCluster;

/** Broker 3 is down. */
beforeEach(() => {
  cluster = new AdminCluster();
  cluster.place('a-b', [
    { replicas: [1, 2], leader: 1 },
    { replicas: [2, 1], leader: 1 },
    { replicas: [2, 1], isr: [1], leader: 1 },
    { replicas: [3, 1], isr: [3, 1], leader: 1 },
    { replicas: [3, 2], isr: [3], leader: -1 },
    { replicas: [3], isr: [3], leader: -1 },
  ]);
  cluster.kill(3);
});

const predictResults = async (kind: ElectionKind, partition: number) => {
  const partitions = [{ topic: 'a-b', partition }];
  const found = await cluster.until(runLeaderElection(cluster.admin, { kind, partitions, validateOnly: true }));
  if (found.elected.length > 0) return 'elected';
  return found.notNeeded.length > 0 ? 'not needed' : found.failed[0]?.error.errorName;
};

it.each<[ElectionKind, partition: number, outcome: string]>([
  ['preferred', 0, 'not needed'],
  ['preferred', 1, 'elected'],
  ['preferred', 2, 'PREFERRED_LEADER_NOT_AVAILABLE'],
  ['preferred', 3, 'PREFERRED_LEADER_NOT_AVAILABLE'],
  ['preferred', 6, 'UNKNOWN_TOPIC_OR_PARTITION'],
  ['unclean', 1, 'not needed'],
  ['unclean', 4, 'elected'],
  ['unclean', 5, 'ELIGIBLE_LEADERS_NOT_AVAILABLE'],
])('predicts a %s election of partition %i as: %s', async (kind, partition, outcome) => {
  expect(await predictResults(kind, partition)).toBe(outcome);
  expect(cluster.count('ElectLeaders')).toBe(0);
});

it('lists only the partitions that need an election when none are named', async () => {
  const found = await cluster.until(runLeaderElection(cluster.admin, { kind: 'unclean', validateOnly: true }));
  expect(found).toMatchObject({ elected: [{ topic: 'a-b', partition: 4 }], notNeeded: [], failed: [{ partition: 5 }] });
});

it("classifies the controller's results, also for topic names with dashes", async () => {
  const codes = [ErrorCode.ELECTION_NOT_NEEDED, 0, ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE];
  const partitionResult = codes.map((errorCode, partitionId) => ({ partitionId, errorCode, errorMessage: null }));
  cluster.answers.set('ElectLeaders', () => ({ replicaElectionResults: [{ topic: 'a-b', partitionResult }] }));
  expect(await cluster.until(runLeaderElection(cluster.admin, { kind: 'preferred' }))).toMatchObject({
    elected: [{ topic: 'a-b', partition: 1 }],
    notNeeded: [{ topic: 'a-b', partition: 0 }],
    failed: [{ topic: 'a-b', partition: 2, error: { code: ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE } }],
  });
});

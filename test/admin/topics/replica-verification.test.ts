/** Verification of replicas that change while they are being compared. */
import { expect, it } from 'vitest';
import { ReplicaVerification } from '../../../src/admin/topics/replica-verification.ts';
import { OffsetSpec } from '../../../src/client/offsets.ts';
import { AdminCluster } from '../support/admin-cluster.ts';

it('skips records that retention has deleted', async () => {
  const cluster = new AdminCluster();
  cluster.place('a', [{ replicas: [1] }]);
  const log = cluster.topics.get('a')?.partitions[0]?.log;
  log?.write(['x', 'y']);
  const started = ReplicaVerification.start(cluster.admin.cluster, () => true, OffsetSpec.earliest);
  const verification = await cluster.until(started);
  log?.deleteBefore(2);
  expect(verification?.isThrough).toBe(false);
  await cluster.until(verification?.round({ maxBytes: 1000, maxWaitMs: 10 }) ?? Promise.reject());
  expect(verification?.isThrough).toBe(true);
});

/** When an elected replica of a tiered topic waits for the comparison with remote storage. */
import { expect, it, onTestFinished, vi } from 'vitest';
import type { PartitionState } from '../../../src/broker/partition/partition.ts';
import type { RemoteTier } from '../../../src/broker/partition/remote-tier.ts';
import { RECOVERED, RECOVERING } from '../../../src/metadata/image.ts';
import { FaultyFiles } from '../../storage/faulty-files.ts';
import { BrokerHarness } from '../harness.ts';

it('waits after an unclean election or an outage, but not in a clean failover', async () => {
  const broker = await BrokerHarness.start();
  onTestFinished(() => broker.remove());
  const partition = broker.withTopics({ t: { partitions: 1 } }).partition('t');
  const state = { leader: 1, replicas: [1, 2], isr: [1, 2], leaderRecoveryState: RECOVERED };
  const tier: Partial<RemoteTier> = { recoverLeader: () => true };
  Object.defineProperty(partition, 'tier', { value: tier });
  const leadsAfter = (change: Partial<PartitionState>): boolean => {
    const epoch = partition.leaderEpoch + 1;
    partition.applyState({ ...state, leaderEpoch: epoch, partitionEpoch: epoch, ...change });
    return partition.isLeader;
  };
  leadsAfter({ leader: 2 });
  expect(leadsAfter({ isr: [1] })).toBe(true);
  expect(leadsAfter({ isr: [1], leaderRecoveryState: RECOVERING })).toBe(false);
  leadsAfter({ leader: -1 });
  expect(leadsAfter({ isr: [1] })).toBe(false);
  // Another epoch does not end the wait.
  expect(leadsAfter({ isr: [1] })).toBe(false);
});

it('finishes a background segment roll before it leads', async () => {
  const broker = await BrokerHarness.start({ files: new FaultyFiles() });
  onTestFinished(() => broker.remove());
  const partition = broker.withTopics({ t: { configs: { 'retention.bytes': '0' } } }).partition('t');
  broker.append('t', 'a');
  const recoverLeader = vi.fn<RemoteTier['recoverLeader']>(() => true);
  Object.defineProperty(partition, 'tier', { value: { recoverLeader } });
  const epochs = { leaderEpoch: 9, partitionEpoch: 9 };
  partition.applyState({ ...epochs, leader: 1, replicas: [1], isr: [1], leaderRecoveryState: RECOVERING });
  broker.logs.directories[0]?.context?.disk?.recordWrite(300);
  partition.log.deleteOldSegments();
  expect(partition.log.unfinishedWrites).not.toBeNull();
  const lead = recoverLeader.mock.lastCall?.[2];
  lead?.();
  expect([partition.isLeader, partition.epochStartOffset]).toEqual([true, 1]);
});

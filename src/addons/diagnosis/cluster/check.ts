/** Runs the checks of nodes, clients' requests, replication, resilience and balance. */
import type { Examination } from '../examination.ts';
import { checkClientLoad } from '../traffic/load-checks.ts';
import { checkMemory } from '../traffic/memory-checks.ts';
import { checkAddresses, probeAddresses } from './address-checks.ts';
import { checkBalance } from './balance-checks.ts';
import { checkDiskGrowth } from './disk-growth.ts';
import { checkIdleThrottles, checkMoves } from './follower-checks.ts';
import { checkHotPartitions } from './hot-partitions.ts';
import { checkNodes, checkObservers, checkVoters, quorumState } from './node-checks.ts';
import { checkOldClients } from './old-client-checks.ts';
import { checkRedundancy } from './redundancy-checks.ts';
import { checkRejections } from './rejection-checks.ts';
import { blocksCommits, findTroubles } from './replication.ts';
import { checkCertificates, checkClocks, checkConfigs, checkInternalTopics } from './setup-checks.ts';
import { isSettled } from './shares.ts';
import { checkStrayLogs } from './stray-checks.ts';

/** Returns whether groups can commit offsets. */
export async function checkCluster(exam: Examination): Promise<boolean> {
  const { snapshot } = exam;
  exam.ran('brokers');
  const online = snapshot.brokers.flatMap(({ id, isOnline }) => (isOnline ? [id] : []));
  const absent = snapshot.brokers.flatMap(({ isOnline, address }) => (isOnline ? [] : (address ?? [])));
  const [{ troubles, moves }, statuses, limits, probes, hung] = await Promise.all([
    findTroubles(exam, quorumState(exam).isQuorumLost),
    exam.lookUp('brokerStatus', 'slow-disk', online, Number),
    exam.lookUp('topicLimits', 'redundancy', snapshot.topics.keys(), String),
    probeAddresses(exam),
    exam.lookUp('isHung', null, absent, String),
    checkVoters(exam),
  ]);
  // One request serves all these checks.
  for (const { reason } of [...exam.skipped.values()].filter(({ check }) => check === 'slow-disk')) {
    for (const check of [
      'rejections',
      'old-clients',
      'stray-logs',
      'broker-configs',
      'clocks',
      'certificates',
      'client-load',
      'memory',
    ] as const)
      exam.skip(check, reason);
  }
  const policies = new Map([...limits].map(([topic, { policy = null }]) => [topic, policy]));
  const configs = { statuses, policies };
  const misaddressed = checkAddresses(exam, probes, statuses, troubles);
  checkNodes(exam, configs, troubles, misaddressed, hung);
  checkMoves(exam, configs, moves);
  const lacksInternalTopic = checkInternalTopics(exam, statuses);
  await checkRejections(exam, statuses, lacksInternalTopic || misaddressed.size > 0 || troubles.length > 0);
  if (isSettled(snapshot)) checkIdleThrottles(exam, configs);
  await exam.pause();
  checkRedundancy(exam, policies);
  checkDiskGrowth(exam, policies);
  checkStrayLogs(exam, statuses);
  checkConfigs(exam, statuses);
  checkCertificates(exam, statuses, probes);
  checkClocks(exam, statuses);
  checkClientLoad(exam, statuses);
  checkMemory(exam, statuses);
  checkOldClients(exam, statuses);
  const unavailable = troubles.flatMap(({ topic, state }) => (state === 'under-replicated' ? [] : [topic]));
  await Promise.all([
    checkHotPartitions(exam, new Set(unavailable)),
    checkBalance(exam),
    checkObservers(exam, statuses),
  ]);
  return !troubles.some(blocksCommits);
}

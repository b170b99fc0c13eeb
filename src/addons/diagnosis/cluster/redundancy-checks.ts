/** Checks whether the cluster would survive the loss of one host or rack. A single node is not expected to. */

import { quorumLeader } from '../../../admin/cluster/quorum-watch.ts';
import type { BrokerSnapshot, TopicSnapshot } from '../../../admin/cluster/snapshot.ts';
import { numberOf } from '../../../admin/completeness/gap.ts';
import { hostCount, hostIdOf } from '../../../base/broker-hosts.ts';
import { escapeTopicName } from '../../../client/topic-name.ts';
import { CAUSES } from '../causes/all.ts';
import type { Examination } from '../examination.ts';
import type { Action } from '../finding.ts';
import { option, setConfig } from '../repair-command.ts';
import { hostedBrokers, isLoopback } from './address-checks.ts';
import { affected, affectedTopics } from './replication.ts';
import { type Policies, UNCLEAN_KEY } from './topic-policies.ts';

/** A cluster with this many hosts is meant to be available. */
const REDUNDANT_HOSTS = 3;

const countHosts = (brokers: readonly BrokerSnapshot[]): number => hostCount(hostedBrokers(brokers));

function factorOf({ partitions }: TopicSnapshot): number {
  return partitions.reduce((least, { replicas }) => Math.min(least, replicas.length), Number.POSITIVE_INFINITY);
}

function hasRecords({ partitions }: TopicSnapshot): boolean {
  return partitions.some(({ highWatermark }) => numberOf(highWatermark) !== 0);
}

const namesOf = (topics: readonly TopicSnapshot[]) => affectedTopics(topics.map(({ name }) => name));

/** There is no command if the cluster first needs more brokers. */
function addReplicas({ snapshot }: Examination, topic: string, factor: number) {
  const command = [
    'topics',
    '--alter',
    ...option('--topic', escapeTopicName(topic)),
    ...option('--replication-factor', factor),
  ];
  const isPossible = countHosts(snapshot.brokers.filter(({ isOnline }) => isOnline)) >= factor;
  return { action: 'add-replicas', ...(isPossible && { command }) } as const;
}

function checkSingleReplicas(exam: Examination, topics: readonly TopicSnapshot[]): void {
  const { brokers, topics: all } = exam.snapshot;
  const hasReplicatedData = all.values().some((topic) => !topic.isInternal && factorOf(topic) > 1);
  const single = topics.filter((topic) => factorOf(topic) === 1);
  for (const [isInternal, list] of Map.groupBy(single, (topic) => topic.isInternal)) {
    const isLarge = countHosts(brokers) >= REDUNDANT_HOSTS;
    const matters = isInternal ? isLarge || hasReplicatedData : isLarge && list.some(hasRecords);
    const names = namesOf(list);
    const topic = names.topics[0] as string;
    exam.report(
      { cause: 'single-replica', isInternal, ...names },
      {
        subject: isInternal ? 'internal' : 'topics',
        severity: matters ? 'warning' : 'notice',
        link: { to: 'topic', topic },
        actions: [addReplicas(exam, topic, Math.min(REDUNDANT_HOSTS, countHosts(brokers)))],
      },
    );
  }
}

function checkMinIsr(exam: Examination, topics: readonly TopicSnapshot[], policies: Policies): void {
  const { brokers } = exam.snapshot;
  const minIsrOf = ({ name }: TopicSnapshot) => policies.get(name)?.minIsr ?? 1;
  // On several brokers, a topic with one replica has its own finding.
  const isSingleHost = countHosts(brokers) === 1;
  const tight = topics
    .filter((topic) => minIsrOf(topic) >= Math.max(2, factorOf(topic)))
    .filter((topic) => factorOf(topic) > 1 || (isSingleHost && !topic.isInternal));
  const names = namesOf(tight);
  const first = tight.find(({ name }) => name === names.topics[0]);
  if (first === undefined) return;
  const matters = countHosts(brokers) >= REDUNDANT_HOSTS || tight.some(({ isInternal }) => !isInternal);
  exam.report(
    { cause: 'no-spare-replica', minIsr: minIsrOf(first), replicationFactor: factorOf(first), ...names },
    {
      severity: matters ? 'warning' : 'notice',
      link: { to: 'topic', topic: first.name },
      actions: [addReplicas(exam, first.name, minIsrOf(first) + 1)],
    },
  );
}

function checkHosts(exam: Examination, topics: readonly TopicSnapshot[]): void {
  const brokers = hostedBrokers(exam.snapshot.brokers);
  const hosts = hostCount(brokers);
  if (hosts === 1 || hosts === brokers.length) return;
  const hostIds = new Map(brokers.map((broker) => [broker.id, hostIdOf(broker)]));
  const exposed = topics.flatMap(({ name: topic, partitions }) =>
    partitions
      .filter(({ replicas }) => new Set(replicas.map((id) => hostIds.get(id))).size < replicas.length)
      .map(({ partition, replicas }) => ({ topic, partition, canSpread: replicas.length <= hosts })),
  );
  if (exposed[0] === undefined) return;
  const repair: Action = exposed.some(({ canSpread }) => canSpread) ? { action: 'balance' } : { action: 'add-hosts' };
  exam.report(
    { cause: 'shared-host', ...affected(exposed.map(({ topic, partition }) => ({ topic, partition }))) },
    {
      severity: 'warning',
      link: { to: 'topic', topic: exposed[0].topic },
      actions: [repair],
    },
  );
}

function checkRacks(exam: Examination, topics: readonly TopicSnapshot[]): void {
  const racks = new Map(
    exam.snapshot.brokers.flatMap(({ id, rack, isOnline }) => (rack && isOnline ? [[id, rack]] : [])),
  );
  if (new Set(racks.values()).size < 2) return;
  const isInOneRack = ([first = -1, ...others]: readonly number[]) =>
    others.length > 0 && racks.has(first) && others.every((id) => racks.get(id) === racks.get(first));
  const exposed = topics.flatMap(({ name: topic, partitions }) =>
    partitions.flatMap(({ partition, replicas }) => (isInOneRack(replicas) ? [{ topic, partition }] : [])),
  );
  if (exposed[0] === undefined) return;
  exam.report(
    { cause: 'single-rack', ...affected(exposed) },
    { severity: 'warning', link: { to: 'topic', topic: exposed[0].topic }, actions: [{ action: 'spread-over-racks' }] },
  );
}

/** Preferring availability is a valid choice, unless the topic also asks for durable writes. */
function checkUncleanElections(exam: Examination, topics: readonly TopicSnapshot[], policies: Policies): void {
  const unclean = topics.filter((topic) => policies.get(topic.name)?.electsUnclean && factorOf(topic) > 1);
  const durable = unclean.filter(({ name, isInternal }) => isInternal || policies.get(name)?.minIsr !== 1);
  const names = namesOf(unclean);
  const [topic] = names.topics;
  if (topic === undefined) return;
  exam.report(
    { cause: 'unclean-election-enabled', ...names },
    {
      severity: durable.length > 0 ? 'warning' : 'notice',
      link: { to: 'topic', topic },
      actions: [{ action: 'disable-unclean-election', command: setConfig(topic, UNCLEAN_KEY, 'false') }],
    },
  );
}

/** More voters would not protect a cluster that runs on one machine, but two voters are worse than one anywhere. */
function checkQuorum(exam: Examination): void {
  const { quorum, brokers } = exam.snapshot;
  const voters = quorumLeader(quorum)?.voterIds ?? [];
  const { minHosts } = CAUSES['quorum-fragile'].thresholds;
  const isSpread = countHosts(brokers) >= minHosts && !brokers.some(({ address }) => isLoopback(address));
  if (voters.length !== 2 && !(voters.length === 1 && isSpread)) return;
  exam.report(
    { cause: 'quorum-fragile', voters },
    { severity: 'warning', link: { to: 'quorum' }, actions: [{ action: 'add-voters' }] },
  );
}

export function checkRedundancy(exam: Examination, policies: Policies): void {
  const { brokers, topics } = exam.snapshot;
  if (countHosts(brokers) > 1) exam.ran('redundancy');
  const online = new Set(brokers.flatMap(({ id, isOnline }) => (isOnline ? [id] : [])));
  // The other topics are being moved or already have a finding. A lost internal topic deserves an explanation too.
  const whole = [...topics.values()].filter(({ partitions, isInternal }) =>
    partitions.every(
      ({ replicas, isr }) =>
        (isInternal && replicas.length === 1) || replicas.every((id) => online.has(id) && isr.includes(id)),
    ),
  );
  if (countHosts(brokers) > 1) checkSingleReplicas(exam, whole);
  checkMinIsr(exam, whole, policies);
  checkHosts(exam, whole);
  checkRacks(exam, whole);
  checkUncleanElections(exam, whole, policies);
  checkQuorum(exam);
}

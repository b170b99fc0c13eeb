/** Checks how evenly leaders, replicas and bytes are spread over the brokers. */
import { hostIdOf } from '../../../base/broker-hosts.ts';
import type { Examination } from '../examination.ts';
import type { Action, BrokerShare } from '../finding.ts';
import { hostedBrokers } from './address-checks.ts';
import { countShares, isSettled, leaderShares, outlier, replicaShares, sharingBrokers } from './shares.ts';

/** With the default grace period, this outlasts the five minutes after which a controller elects preferred leaders. */
const ELECTION_PERIODS = 6;
/** A difference in bytes that is worth a notice, and one that is worth a warning. */
const NOTICE_BYTES = 16 * 2 ** 20;
const WARNING_BYTES = 10 * 2 ** 30;

const link = { to: 'brokers' } as const;
const BALANCE: Action = { action: 'balance' };

/** A host with fewer brokers has more on each. That is no fault, because it may need a replica of every partition. */
function isSkewed({ snapshot }: Examination, shares: readonly BrokerShare[], minDifference?: number): boolean {
  const isUneven = (list: readonly BrokerShare[]) => outlier(list, minDifference) !== undefined;
  const hostIds = new Map(hostedBrokers(snapshot.brokers).map((broker) => [broker.id, hostIdOf(broker)]));
  const byHost = Map.groupBy(shares, ({ broker }) => hostIds.get(broker) ?? broker);
  const totals = [...byHost].map(([broker, own]) => ({
    broker,
    value: own.reduce((sum, { value }) => sum + value, 0),
  }));
  return isUneven(shares) && [totals, ...byHost.values()].some(isUneven);
}

export async function checkBalance(exam: Examination): Promise<void> {
  const { snapshot, trends, graceMs } = exam;
  if (sharingBrokers(snapshot).length < 2) return;
  // A user who may not describe the cluster probably sees only some topics too, and cannot find out.
  const isDenied = snapshot.brokers.some(({ gaps }) => gaps.some(({ reason }) => reason === 'denied'));
  if (exam.viewer.isRestricted || isDenied || trends.hasHiddenTopics) return exam.skip('balance', 'denied');
  if (!isSettled(snapshot)) return;
  const replicas = replicaShares(snapshot);
  if (isSkewed(exam, replicas)) {
    const severity = trends.durationOf('replicas skewed') >= graceMs ? 'warning' : 'notice';
    exam.report({ cause: 'replicas-skewed', shares: replicas }, { severity, link, actions: [BALANCE] });
  }
  if (outlier(leaderShares(snapshot)) !== undefined) await reportLeaders(exam);
  checkBytes(exam);
}

/** After a restart the leaders are skewed until the controller elects the preferred ones, which needs no action. */
async function reportLeaders(exam: Examination): Promise<void> {
  const { snapshot, trends, graceMs } = exam;
  const partitions = [...snapshot.topics.values()].flatMap((topic) => topic.partitions);
  const notPreferred = partitions.filter(({ leader, replicas }) => leader !== replicas[0]).length;
  const isAssignmentEven = outlier(countShares(snapshot, ({ replicas }) => replicas.slice(0, 1))) === undefined;
  const statuses = await exam.lookUp(
    'brokerStatus',
    null,
    sharingBrokers(snapshot).map(({ id }) => id),
    Number,
  );
  const isAutomatic = [...statuses.values()].every(({ electsPreferred }) => electsPreferred);
  const skewedMs = trends.durationOf('leaders skewed');
  const waitedMs = isAutomatic ? skewedMs : snapshot.atMs - trends.brokerDownAtMs;
  const mayPass = skewedMs < graceMs || (isAssignmentEven && waitedMs < ELECTION_PERIODS * graceMs);
  exam.report(
    { cause: 'leaders-skewed', shares: leaderShares(snapshot), notPreferred },
    {
      severity: mayPass ? 'notice' : 'warning',
      link,
      actions: [isAssignmentEven ? { action: 'elect-preferred' } : BALANCE],
    },
  );
}

function checkBytes(exam: Examination): void {
  const brokers = sharingBrokers(exam.snapshot);
  if (brokers.length < 2 || brokers.some(({ gaps }) => gaps.length > 0)) return;
  const loads = brokers.map(({ id, directories }) => {
    const sizes = directories.flatMap(({ replicas }) => replicas.map(({ sizeBytes }) => sizeBytes));
    return { broker: id, value: sizes.reduce((a, b) => a + b, 0), largest: sizes.reduce((a, b) => Math.max(a, b), 0) };
  });
  const least = Math.min(...loads.map(({ value }) => value));
  // No move evens out a difference that is due to one large replica.
  const movable = Math.max(...loads.map(({ value, largest }) => value - largest - least));
  if (movable < NOTICE_BYTES || !isSkewed(exam, loads, 0)) return;
  const shares = loads.map(({ broker, value }) => ({ broker, value }));
  exam.report(
    { cause: 'disk-skewed', shares },
    { severity: movable >= WARNING_BYTES ? 'warning' : 'notice', link, actions: [BALANCE] },
  );
}

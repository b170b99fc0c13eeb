/** Reports the clients that brokers keep rejecting or throttling, whatever the error. Only kts has this evidence. */
import type { ClientPressure, Rejection } from '../../../config/status-keys.ts';
import { CAUSES } from '../causes/all.ts';
import type { Examination } from '../examination.ts';
import type { Finding, Link, Severity } from '../finding.ts';
import type { REJECTION_ADVICE } from '../wording/advice/rejections.ts';
import type { Statuses } from './broker-status.ts';

type RejectionAdvice = keyof typeof REJECTION_ADVICE;

/** One client that tries many names must not displace all other findings. */
const MAX_PER_ERROR = 5;
const MIN_SECONDS = 3;
const MIN_BURST = 10;
const MIN_TRANSIENT_SECONDS = 5;
const THROTTLED = CAUSES['clients-throttled'].thresholds;
const MIN_THROTTLED_MS = 3_000;

/** The margin covers a refresh that is late. */
const METADATA_REFRESH_MS = CAUSES['requests-rejected'].thresholds.refreshMs + 30_000;

/** The consequences of an election, a reassignment or an outage. */
const UNAVAILABLE = /LEADER|COORDINATOR|NOT_ENOUGH_REPLICAS|TIMED_OUT|STORAGE|NETWORK/;
/** A broker also responds with these while its pool for client state has no room. */
const POOL_FULL = /^(?:NOT_ENOUGH_REPLICAS|COORDINATOR_LOAD_IN_PROGRESS)$/;
/** These may concern a topic that does not exist. */
const WITHOUT_TOPIC = /^UNKNOWN_TOPIC|^INVALID_TOPIC|AUTHORIZATION|REPLICATION_FACTOR/;

const ADVICE: readonly (readonly [RegExp, RejectionAdvice])[] = [
  [/^(MESSAGE|RECORD_LIST)_TOO_LARGE/, 'fit-record-size'],
  [/INVALID_TIMESTAMP/, 'fix-record-time'],
  [/^INVALID_RECORD$|CORRUPT_MESSAGE/, 'fix-record-format'],
  [/AUTHORIZATION/, 'grant-access'],
  [/SASL_AUTHENTICATION/, 'fix-credentials'],
  [/SASL|^TLS|^PROTOCOL/, 'match-listener'],
  [/CONNECTION_LIMIT/, 'limit-connections'],
  [/_REGISTRATION$/, 'fix-node-identity'],
  [/INSTANCE_ID/, 'use-unique-ids'],
  [/_TIMEOUT$/, 'fit-client-timeout'],
  [/GROUP_PROTOCOL|ASSIGNOR/, 'match-assignors'],
  [/GROUP_MAX_SIZE/, 'fit-group-size'],
  [/MEMBER|GENERATION/, 'poll-sooner'],
  [/^(UNKNOWN|INVALID)_TOPIC_(?!ID)/, 'check-topic-name'],
  [/REPLICATION_FACTOR/, 'fit-replication-factor'],
  [/OFFSET_OUT_OF_RANGE/, 'check-fetch-offset'],
  [/QUOTA/, 'review-client-quota'],
  [/OFFSET_METADATA/, 'fit-commit-metadata'],
  [/COMMIT_OFFSET_SIZE/, 'fit-group-state'],
  [/PRODUCER_(FENCED|EPOCH)/, 'avoid-fencing'],
  [/TXN_STATE|TRANSACTION_ABORTABLE/, 'restart-transaction'],
  [/PRODUCER_ID|SEQUENCE|TRANSACTIONAL_ID_NOT/, 'renew-producer'],
  [/NOT_ENOUGH_REPLICAS|TIMED_OUT|NOT_AVAILABLE|LOAD_IN_PROGRESS|NETWORK/, 'restore-replicas'],
  [/LEADER|NOT_COORDINATOR|TOPIC_ID/, 'fix-routing'],
  [/STORAGE/, 'check-log-dirs'],
  [/^UNSUPPORTED/, 'match-versions'],
  [/REQUIRED_ACKS/, 'fix-acks'],
  [/GROUP_ID/, 'set-group-id'],
  [/REGULAR_EXPRESSION/, 'fix-pattern'],
  [/RECORD_STATE/, 'acknowledge-sooner'],
  [/SHARE_SESSION_LIMIT/, 'fit-share-sessions'],
  [/TOPOLOGY/, 'match-topologies'],
  [/POLICY|INVALID_(CONFIG|PARTITIONS|REPLICA_ASSIGNMENT)/, 'fix-new-topic'],
];
/** The requests for which a coordinator stores a group's state. */
const GROUP_WRITE = /Group|OffsetCommit/;

function adviceFor({ api, error }: Rejection): RejectionAdvice {
  // As in Kafka, this is the coordinator's error for a record that is too large.
  if (error === 'UNKNOWN_SERVER_ERROR' && GROUP_WRITE.test(api)) return 'fit-group-state';
  // A broker rejects a listing that is too long for its memory.
  if (error === 'POLICY_VIOLATION' && api.startsWith('List')) return 'free-state';
  // A reader gets this error for a batch that is already stored.
  if (error === 'CORRUPT_MESSAGE' && api.endsWith('Fetch')) return 'check-log-dirs';
  return ADVICE.find(([errors]) => errors.test(error))?.[1] ?? 'read-client-log';
}

const QUOTAS: Readonly<Record<string, string>> = {
  Produce: 'producer_byte_rate',
  Fetch: 'consumer_byte_rate',
  ShareFetch: 'consumer_byte_rate',
  CreateTopics: 'controller_mutation_rate',
  CreatePartitions: 'controller_mutation_rate',
  DeleteTopics: 'controller_mutation_rate',
};

type Series = Rejection & { readonly brokers: readonly number[] };

function subjectOf({ api, error, topic, group, transactionalId, listener, principal, clientId }: Rejection): string {
  const parts = error === 'THROTTLED' ? [api, principal, clientId] : [error, topic, group, transactionalId, listener];
  return parts.filter((part) => part !== undefined).join(':');
}

/** A client may try one broker after another, so the series of all brokers count together. */
function combine(a: Series, b: Series): Series {
  const firstAgoMs = Math.max(a.firstAgoMs, b.firstAgoMs);
  const latest = a.lastAgoMs <= b.lastAgoMs ? a : b;
  return {
    ...latest,
    brokers: [...new Set([...a.brokers, ...b.brokers])],
    count: a.count + b.count,
    seconds: Math.min(a.seconds + b.seconds, 1 + Math.floor((firstAgoMs - latest.lastAgoMs) / 1000)),
    firstAgoMs,
    throttleMs: Math.max(a.throttleMs ?? 0, b.throttleMs ?? 0),
  };
}

/** A viewer of some topics and groups sees only their errors, and not who the clients are. */
function visiblePart({ snapshot, viewer }: Examination, rejection: Rejection): Rejection[] {
  const { clientId, principal, address, detail, transactionalId, ...anonymous } = rejection;
  const { topic, group } = rejection;
  if (topic !== undefined && !snapshot.mayView(topic)) return [];
  if (!viewer.isRestricted) return [rejection];
  return (group === undefined ? topic !== undefined : snapshot.groups.has(group)) ? [anonymous] : [];
}

function isObsolete({ snapshot }: Examination, { api, error, topic: name }: Rejection): boolean {
  if (name === undefined) return false;
  const topic = snapshot.topics.get(name);
  if (topic === undefined) return api !== 'CreateTopics' && !WITHOUT_TOPIC.test(error);
  if (error.includes('AUTHORIZATION')) return false;
  // The checks of tiered storage explain failed remote reads.
  return api === 'Fetch' ? topic.remoteBytes !== undefined : api === 'Metadata' || api === 'CreateTopics';
}

/** Whether the broker's pool for client state has no room for somebody. */
function makesClientsWait({ memory, owners = [] }: ClientPressure): boolean {
  const pool = memory.find(({ use }) => use === 'state');
  return pool?.isTight === true && (pool.usedBytes >= pool.limitBytes || owners.some(({ isDelayed }) => isDelayed));
}

function isDeniedReader({ api, error, lastAgoMs }: Rejection): boolean {
  return error === 'TOPIC_AUTHORIZATION_FAILED' && api === 'Metadata' && lastAgoMs <= METADATA_REFRESH_MS;
}

function severityOf(series: Series, graceMs: number): Severity | undefined {
  const { error, count, seconds, firstAgoMs, lastAgoMs, throttleMs = 0 } = series;
  const spanMs = firstAgoMs - lastAgoMs;
  if (error === 'THROTTLED') {
    const isHeld =
      throttleMs >= Math.max(MIN_THROTTLED_MS, THROTTLED.minPeriods * graceMs, THROTTLED.minShare * spanMs);
    if (!isHeld || lastAgoMs >= MIN_THROTTLED_MS) return undefined;
    return throttleMs / count >= THROTTLED.harmfulDelayMs ? 'warning' : 'notice';
  }
  const continues = lastAgoMs <= (3 * spanMs) / Math.max(1, seconds - 1);
  if (series.isTransient) {
    return continues && seconds >= MIN_TRANSIENT_SECONDS && spanMs >= graceMs / 2 ? 'warning' : undefined;
  }
  const isRepeated = seconds >= MIN_SECONDS || count >= MIN_BURST;
  if (isRepeated && (continues || lastAgoMs <= graceMs)) return 'warning';
  // Such a consumer has not even joined its group, so one denial is all the evidence there is.
  if (isDeniedReader(series)) return 'warning';
  // Even one rejected batch may be lost data.
  return isRepeated || series.api === 'Produce' ? 'notice' : undefined;
}

function linkOf({ snapshot }: Examination, { topic, group }: Rejection): Link {
  if (group !== undefined && snapshot.groups.has(group)) return { to: 'group', group };
  return topic !== undefined && snapshot.topics.has(topic) ? { to: 'topic', topic } : { to: 'brokers' };
}

function report(exam: Examination, series: Series, severity: Severity, mayLackKey: boolean): void {
  const { isTransient, seconds, throttleMs = 0, ...evidence } = series;
  const common = { subject: subjectOf(series), severity, link: linkOf(exam, series) };
  if (series.error === 'THROTTLED') {
    const share = Math.min(1, throttleMs / series.firstAgoMs);
    exam.report(
      { cause: 'clients-throttled', ...evidence, quota: QUOTAS[series.api] ?? 'request_percentage', share },
      { ...common, actions: [{ action: 'review-client-quota' }] },
    );
    return;
  }
  const action = mayLackKey ? 'set-record-key' : adviceFor(series);
  const possibleCauses =
    action === 'avoid-fencing' ? (['transaction-timeout', 'shared-transactional-id'] as const) : [];
  exam.report(
    { cause: 'requests-rejected', ...evidence, ...(mayLackKey && { mayLackKey }) },
    { ...common, possibleCauses, actions: [{ action }] },
  );
}

/** With `isOutageKnown`, another finding explains why leaders or coordinators are unavailable. */
export async function checkRejections(exam: Examination, statuses: Statuses, isOutageKnown: boolean): Promise<void> {
  const { snapshot, trends, graceMs } = exam;
  const isChanging = isOutageKnown || snapshot.atMs - trends.replicas.changedAtMs <= graceMs;
  const all = [...statuses].flatMap(([broker, { rejections, pressure }]) => {
    if (rejections === undefined) exam.skip('rejections', 'unsupported');
    else exam.ran('rejections');
    // The finding about the pool explains these errors, and the advice to restore replicas would mislead.
    const isPoolFull = pressure !== undefined && makesClientsWait(pressure);
    return (rejections ?? [])
      .filter(({ error }) => !(isPoolFull && POOL_FULL.test(error)))
      .flatMap((rejection) => visiblePart(exam, rejection))
      .filter((rejection) => !isObsolete(exam, rejection) && !(isChanging && UNAVAILABLE.test(rejection.error)))
      .map((rejection): Series => ({ ...rejection, brokers: [broker] }));
  });
  const judged = [...Map.groupBy(all, subjectOf).values()].flatMap((parts) => {
    const series = parts.reduce(combine);
    const severity = severityOf(series, graceMs);
    return severity === undefined ? [] : [{ series, severity }];
  });
  judged.sort((a, b) => b.series.count - a.series.count);
  const invalidIn = ({ error, topic }: Series) => (error === 'INVALID_RECORD' && topic !== undefined ? [topic] : []);
  const limits = await exam.lookUp(
    'topicLimits',
    null,
    judged.flatMap(({ series }) => invalidIn(series)),
    String,
  );
  for (const alike of Map.groupBy(judged, ({ series, severity }) => `${severity} ${series.error}`).values()) {
    for (const [at, { series, severity }] of alike.entries()) {
      const mayStallGroup = GROUP_WRITE.test(series.api) && snapshot.groups.has(series.group ?? '');
      const mayLackKey = invalidIn(series).some((topic) => limits.get(topic)?.log?.compacts);
      if (at < MAX_PER_ERROR || mayStallGroup) report(exam, series, severity, mayLackKey);
    }
  }
}

/** Whether a group's warning already says what the brokers report about its client. */
export function repeatsGroupFinding(finding: Finding, all: readonly Finding[]): boolean {
  if (finding.cause !== 'clients-throttled' && finding.cause !== 'requests-rejected') return false;
  return all.some((other) => {
    if (other.severity === 'notice') return false;
    if (other.cause === 'consumer-throttled')
      return finding.error === 'THROTTLED' && finding.api === 'Fetch' && finding.clientId === other.clientId;
    return (
      other.cause === 'subscription-missing' &&
      finding.error.startsWith('UNKNOWN_TOPIC') &&
      other.topics.includes(finding.topic ?? '')
    );
  });
}

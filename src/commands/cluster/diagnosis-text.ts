/** Words a diagnosis for the terminal. */
import {
  type AffectedPartitions,
  type BrokerShare,
  type Diagnosis,
  type Finding,
  MAX_POLL_INTERVAL_MS,
  type Repair,
  type SkippedCheck,
  type Symptom,
} from '../../admin/diagnosis/finding.ts';
import { partitionText } from '../../admin/topics/partition-list.ts';
import { spanText } from '../../base/duration.ts';
import { counted, plural } from '../../base/plural.ts';
import { printable } from '../../base/printable.ts';
import { shellQuoted } from '../../base/shell-words.ts';
import { sizeText } from '../../base/size-text.ts';
import { countText } from '../../console/show/quantity.ts';

const LOCAL_RECORDS = 'Producers, and consumers of local records, are not affected.';
const NAMED = 3;

const percent = (share: number) => `${Math.round(100 * share)}%`;

function someOf(names: readonly string[], count: number): string {
  return `${names.slice(0, NAMED).join(', ')}${count > NAMED ? ` and ${countText(count - NAMED)} more` : ''}`;
}

function partitionsText({ count, partitions }: AffectedPartitions, state: string): string {
  return `${counted(count, 'partition')} ${count === 1 ? 'is' : 'are'} ${state}: ${someOf(partitions.map(partitionText), count)}`;
}

function sharesText(shares: readonly BrokerShare[], format: (value: number) => string): string {
  return shares.map(({ broker, value }) => `${format(value)} on broker ${broker}`).join(', ');
}

function placeText(place: { topic: string; partition: number; partitionCount: number }): string {
  const others = place.partitionCount - 1;
  return `${partitionText(place)}${others > 0 ? ` (and ${counted(others, 'other partition')})` : ''}`;
}

/** Returns the headline, and the evidence if the headline does not have it all. */
export function causeText(one: Finding): readonly string[] {
  switch (one.cause) {
    case 'quorum-lost':
      return [
        'the metadata quorum is lost',
        `No controller is active${one.voters.length > 0 ? ` among voters ${one.voters.join(', ')}` : ''}, so no leader can be elected and no topic changed.`,
      ];
    case 'broker-down': {
      const name = `broker ${one.broker}${one.address === null ? '' : ` (${one.address})`}`;
      const time = one.downForMs > 0 ? ` for at least ${spanText(one.downForMs)}` : '';
      return [
        `${name} ${one.isFenced ? (time ? 'has been down' : 'is down') : time ? 'has not responded' : 'does not respond'}${time}`,
      ];
    }
    case 'voter-down':
      return [`controller ${one.node} does not follow the quorum`, `The voters are ${one.voters.join(', ')}.`];
    case 'disk-failed':
      return [`log directory ${one.path} of broker ${one.broker} has failed`];
    case 'disk-full': {
      const largest =
        one.largest && ` The largest topic is ${one.largest.topic}, with ${sizeText(one.largest.sizeBytes)}.`;
      return [
        `the disk of ${one.path} on broker ${one.broker} is ${percent(1 - one.usableBytes / one.totalBytes)} full`,
        `${sizeText(one.usableBytes)} of ${sizeText(one.totalBytes)} are free.${largest ?? ''}`,
      ];
    }
    case 'disk-slow':
      return [`the disk of ${one.path} on broker ${one.broker} is slow`];
    case 'partitions-offline':
      return [partitionsText(one, 'without a leader'), 'Their brokers are up, so no replica may be in sync.'];
    case 'follower-behind':
      return [`the replicas of broker ${one.broker} are out of sync`];
    case 'leaders-skewed':
      return [
        `leaders are skewed: ${sharesText(one.shares, countText)}`,
        ...(one.notPreferred > 0
          ? [`The leader is not the preferred replica in ${counted(one.notPreferred, 'partition')}.`]
          : []),
      ];
    case 'replicas-skewed':
      return [`replicas are skewed: ${sharesText(one.shares, countText)}`];
    case 'disk-skewed':
      return [`disk use is skewed: ${sharesText(one.shares, sizeText)}`];
    case 'remote-upload-failing':
      return [
        `segments of ${placeText(one)} are not reaching remote storage`,
        `The upload from offset ${one.offset} has not finished for ${spanText(one.failingForMs)}${one.attempts > 1 ? `, in ${countText(one.attempts)} attempts` : ''}.`,
        'Local segments are kept until they are uploaded, so the disks fill up.',
        `If the store is down, old records cannot be read either. ${LOCAL_RECORDS}`,
      ];
    case 'remote-read-failing':
      return [
        `old records of ${placeText(one)} cannot be read from remote storage`,
        `A ${one.readCommitted ? 'read_committed ' : ''}fetch at offset ${one.offset} fails with ${one.errorName}${one.errorName === 'CORRUPT_MESSAGE' ? ', so an object is missing or corrupt' : ''}.`,
        `${one.readCommitted ? 'Only read_committed consumers' : 'Consumers'} stop at this offset. ${LOCAL_RECORDS}`,
      ];
    default:
      return clientCauseText(one);
  }
}

/** The causes that lie in a group or a producer. */
function clientCauseText(
  one: Exclude<Extract<Finding, { group: string } | { partition: number }>, { cause: `remote-${string}` }>,
): readonly string[] {
  switch (one.cause) {
    case 'consumer-stuck':
      return [
        `group ${one.group} is stuck at offset ${one.offset} of ${placeText(one)}`,
        `A member has held the partition for ${spanText(one.stuckForMs)} without advancing. The lag is ${countText(one.lag)}.`,
        'This is the first uncommitted record. If the consumer commits in batches, a later record may be at fault.',
        ...(one.stuckForMs < MAX_POLL_INTERVAL_MS
          ? ['A consumer that commits less often looks the same; see --duration.']
          : []),
      ];
    case 'group-rebalancing':
      return [
        one.rebalances > 1
          ? `group ${one.group} keeps rebalancing: at least ${one.rebalances} times in ${spanText(one.observedMs)}`
          : `group ${one.group} has been rebalancing for at least ${spanText(one.observedMs)}`,
        ...(one.mayBeDeployment
          ? ['No new member has left again, so this may be a rolling deployment; see --duration.']
          : []),
      ];
    case 'idle-members':
      return [`group ${one.group} has ${one.members} members for ${counted(one.partitions, 'partition')}`];
    case 'hot-partition':
      return [
        `partition ${partitionText(one)} gets ${percent(one.share)} of the topic's records`,
        `That is ${countText(one.messagesPerSecond)} records/s in one of ${one.partitionCount} partitions.` +
          (one.key === null ? '' : ` ${percent(one.key.share)} of its newest records have the key '${one.key.text}'.`),
      ];
    case 'open-transaction':
      return [
        `${one.isHanging ? 'a hanging' : 'an open'} transaction blocks ${partitionText(one)} at offset ${one.offset}`,
        `Producer ${one.producerId}${one.transactionalId === null ? '' : ` (transactional id ${one.transactionalId})`} has kept it open for at least ${spanText(one.openForMs)}.`,
      ];
    case 'records-lost':
      return [
        `up to ${counted(one.records, 'record')} of ${placeText(one)} ${one.records === 1 ? 'was' : 'were'} deleted before group ${one.group} read them`,
        `The group has committed offset ${one.offset}, and the log starts at ${one.startOffset}.`,
      ];
    case 'records-expiring':
      return [
        `records of ${placeText(one)} are about to be deleted before group ${one.group} reads them`,
        one.inMs === null
          ? `The lag of ${countText(one.lag)} is close to retention.bytes (${sizeText(one.limit)}).`
          : `The next record ${one.inMs > 0 ? `expires in ${spanText(one.inMs)}` : 'has expired'}; retention.ms is ${spanText(one.limit)}.`,
      ];
    case 'offset-past-end':
      return [
        `group ${one.group} has committed offset ${one.offset} in ${placeText(one)}, but the log ends at ${one.endOffset}`,
      ];
  }
}

function symptomText(one: Symptom): string {
  switch (one.symptom) {
    case 'brokers-down':
      return `broker${plural(one.brokers.length)} ${one.brokers.join(', ')} ${one.brokers.length === 1 ? 'is' : 'are'} down`;
    case 'below-min-isr':
      return partitionsText(one, 'below min.insync.replicas (acks=all fails)');
    case 'groups-held-back':
      return `${counted(one.count, 'group')} cannot advance: ${someOf(one.groups, one.count)}`;
    case 'groups-unavailable':
      return 'some groups cannot commit offsets';
    default:
      return partitionsText(one, one.symptom);
  }
}

function repairText(one: Repair): string {
  switch (one.action) {
    case 'skip-record':
      return "Stop the group's consumers and skip the record";
    case 'reset-offsets':
      return `Stop the group's consumers and reset it to the ${one.to} offset`;
    case 'abort-transaction':
      return 'Abort the transaction';
    case 'terminate-transaction':
      return 'Abort the transaction and fence its producer';
    case 'elect-preferred':
      return 'Elect the preferred leaders';
    case 'balance':
      return 'Balance the cluster';
    case 'elect-unclean':
      return (
        `${counted(one.partitionCount, 'partition')} ${one.partitionCount === 1 ? 'waits' : 'wait'} for broker ${one.broker}, which may have records that the other replicas lack. ` +
        `Unless all nodes run kts, starting it with an empty disk can erase those replicas. Only if every unavailable replica has lost its data, accept that loss${one.partitionCount === 1 ? '' : ' for each partition'}`
      );
    case 'drain':
      return `Move the replicas off broker ${one.broker}`;
    case 'change-retention':
      if (one.config === 'local.retention.ms')
        return `Keep less of ${one.topic} on the disks; the records stay in remote storage`;
      return one.value === null
        ? `Shorten the retention of ${one.topic}, which deletes records`
        : 'Keep the records for longer';
    case 'change-min-isr':
      return 'Accept writes with fewer copies, at the risk of losing them';
    case 'add-partitions':
      return 'Add partitions, which changes the partition of existing keys';
    case 'start-nodes':
      return one.nodes.length === 0
        ? 'Start the controllers that are down'
        : `Start node${plural(one.nodes.length)} ${one.nodes.join(', ')}`;
    case 'check-disk':
      return `Check the disk of broker ${one.broker}`;
    case 'check-broker':
      return `Check the log, load and network of broker ${one.broker}`;
    case 'check-store':
      return `Find the store's error in the log of broker ${one.broker}, and check the bucket, the credentials and the network`;
    case 'restore-object':
      return `Find the object's name in the server log of broker ${one.broker}, and restore the object`;
    case 'check-consumers':
      return "Check the consumers' logs for errors, restarts and max.poll.interval.ms";
    case 'remove-members':
      return 'Run fewer consumers, unless they are standbys';
    case 'check-producer':
      return `Have producer ${one.producerId} commit or abort, or wait for its transaction.timeout.ms`;
    case 'check-partitioner':
      return "The records have no keys, so check the producers' partitioner if this lasts";
    case 'change-key':
      return 'Have the producers use a key with more distinct values';
  }
}

const CHECKS: Readonly<Record<SkippedCheck['check'], string>> = {
  trends: 'lagging followers, open transactions, stuck or idle consumers, rebalances and hot partitions',
  'slow-disk': 'slow disks',
  'min-isr': 'min.insync.replicas',
  retention: 'retention limits',
  transactions: 'open transactions',
  'hot-key': 'the keys of hot partitions',
  voters: 'controllers',
  balance: 'the balance of the brokers',
  'remote-uploads': 'uploads to remote storage',
  'remote-reads': 'reads from remote storage',
  'hidden-groups': 'any groups that ACLs hide',
};

const REASONS: Readonly<Record<SkippedCheck['reason'], string>> = {
  'too-early': 'the cluster was not observed for long enough; see --duration',
  unsupported: 'the brokers do not report this',
  denied: 'permission denied',
  'too-many': 'only the first suspects were looked up',
  failed: 'a request failed',
};

function recordCommand({ link }: Finding): string[] | undefined {
  if (link.to !== 'record') return undefined;
  return [
    'console-consumer',
    `--topic=${link.topic}`,
    '--partition',
    String(link.partition),
    '--offset',
    String(link.offset),
    '--max-messages',
    '1',
  ];
}

/** `connection` has the arguments that make a command connect to the cluster. */
export function diagnosisLines(
  { findings, omitted, skipped, isComplete, observedMs }: Diagnosis,
  connection: readonly string[],
): string[] {
  const commandLine = (args: readonly string[]) => `    kts ${[...args, ...connection].map(shellQuoted).join(' ')}`;
  const lines = findings.flatMap((finding) => {
    const [headline, ...evidence] = causeText(finding);
    const read = recordCommand(finding);
    return [
      `${finding.severity}: ${headline}`,
      ...evidence.map((text) => `  ${text}`),
      ...finding.symptoms.map((symptom) => `  - ${symptomText(symptom)}`),
      ...(read === undefined ? [] : ['  Read the record:', commandLine(read)]),
      ...finding.repairs.flatMap((repair) =>
        repair.command === null
          ? [`  ${repairText(repair)}.`]
          : [`  ${repairText(repair)}:`, commandLine(repair.command)],
      ),
      '',
    ];
  });
  if (omitted > 0) lines.push(`${counted(omitted, 'further finding')} not shown`);
  if (findings.length === 0) {
    lines.push(
      `no problems found in ${observedMs > 0 ? spanText(observedMs) : 'one sample'}${isComplete ? '' : ', but a part of the cluster could not be checked'}`,
    );
  }
  lines.push(...skipped.map(({ check, reason }) => `not checked: ${CHECKS[check]} (${REASONS[reason]})`));
  return (lines.at(-1) === '' ? lines.slice(0, -1) : lines).map((line) => printable(line));
}

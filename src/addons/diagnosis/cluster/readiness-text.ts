/** The English wording for clients' access and for resilience. */
import { counted, plural } from '../../../base/plural.ts';
import type { AreaText } from '../area-text.ts';
import type { AffectedPartitions } from '../evidence.ts';
import { someOf } from '../phrases.ts';
import type { ReadinessArea } from './readiness-causes.ts';

type Rejected = Extract<ReadinessArea['cause'], { api: string }>;

const topics = (one: { topics: readonly string[]; topicCount: number }) =>
  `topic${plural(one.topicCount)} ${someOf(one.topics, one.topicCount)}`;
const partitions = (one: AffectedPartitions) =>
  someOf(
    one.partitions.map(({ topic, partition }) => `${topic}-${partition}`),
    one.count,
  );
const brokers = (ids: readonly number[]) => `broker${plural(ids.length)} ${ids.join(', ')}`;

const NEEDED_BY: Readonly<Record<string, string>> = {
  __consumer_offsets: 'Consumers cannot join a group or commit offsets.',
  __transaction_state: 'Transactional producers cannot start.',
  __share_group_state: 'Share groups cannot read.',
};

function target({ api, topic, group, transactionalId, listener }: Rejected): string {
  if (listener !== undefined) return `connections to listener ${listener}`;
  const owner = group ? ` of group ${group}` : transactionalId ? ` of transactional id ${transactionalId}` : '';
  return `${api} requests${owner}${topic ? ` for topic ${topic}` : ''}`;
}

/** Such as `shop, User:alice, 10.0.0.7`. Empty if the viewer may not see the client. */
export function clientText({ clientId, principal, address }: Rejected): string {
  return [clientId, principal, address].filter(Boolean).join(', ');
}

export const READINESS_TEXT: AreaText<ReadinessArea> = {
  causes: {
    'address-shared': (one) => [
      `${brokers(one.brokers)} advertise the same address, ${one.address}`,
      'Clients and followers reach only one of them, so the partitions of the others cannot be used.',
    ],
    'broker-unreachable': (one) => [
      `broker ${one.broker} is running, but cannot be reached at its advertised address ${one.address}`,
      one.reason === null
        ? 'The address leads to another broker or another cluster.'
        : `The connection fails: ${one.reason}.`,
    ],
    'internal-topic-missing': (one) => [
      `the internal topic ${one.topic} cannot be created`,
      `${one.config} is ${one.replicationFactor}, but the cluster has ${counted(one.hostCount ?? one.brokerCount, one.hostCount ? 'running host' : 'running broker')}. ${NEEDED_BY[one.topic]}`,
    ],
    'requests-rejected': (one, say) => [
      `${target(one)} were rejected with ${one.error}`,
      `This happened ${counted(one.count, 'time')} in ${say.span(one.firstAgoMs)} on ${brokers(one.brokers)}, most recently ${say.span(one.lastAgoMs)} ago.` +
        (clientText(one) && ` Latest client: ${clientText(one)}.`) +
        (one.detail ? ` Reason: ${one.detail.replace(/\.$/, '')}.` : ''),
    ],
    'clients-throttled': (one, say) => [
      `a quota throttles the ${one.api} requests of a client${clientText(one) && ` (${clientText(one)})`}`,
      `The client has waited for ${Math.round(100 * one.share)}% of the last ${say.span(one.firstAgoMs)} on ${brokers(one.brokers)}. The likely quota is ${one.quota}.`,
    ],
    'replication-throttled': (one, say) => [
      one.broker === null
        ? 'a replication throttle is set, although no reassignment is running'
        : `a replication throttle keeps broker ${one.broker} out of sync`,
      `It limits every replica of ${topics(one)} that has to catch up${one.bytesPerSecond === null ? '' : ` to ${say.bytes(one.bytesPerSecond)}/s`}. A reassignment leaves its throttle behind until it is verified.`,
    ],
    'reassignment-stuck': (one, say) => [
      `the reassignment of ${partitions(one)} to broker ${one.broker} is stuck`,
      one.isBrokerDown
        ? 'The broker is down.'
        : `The new replicas are not catching up${one.throttleBytesPerSecond === null ? '' : ` under the throttle of ${say.bytes(one.throttleBytesPerSecond)}/s`}.`,
    ],
    'broker-flapping': (one, say) => [
      `broker ${one.broker} keeps dropping out of the ISR or the cluster`,
      `This happened at least ${one.times} times in ${say.span(one.withinMs)}. Each time, writes with acks=all may stall.`,
    ],
    'single-replica': (one, say) => [
      `the replication factor of ${topics(one)} is 1`,
      one.isInternal
        ? 'While one broker is down, the groups, transactions or services that keep their state there stop, even if their topics are replicated.'
        : `The ${say.record}s are unavailable while one broker is down, and lost if its disk fails.`,
    ],
    'no-spare-replica': (one) => [
      `min.insync.replicas leaves no spare replica in ${topics(one)}`,
      `${one.topics[0]} has min.insync.replicas=${one.minIsr} and a replication factor of ${one.replicationFactor}. ` +
        (one.minIsr > one.replicationFactor
          ? "Depending on the broker's version, writes with acks=all fail or get fewer copies than required."
          : 'Writes with acks=all fail whenever one of its brokers is down, even for a restart.'),
    ],
    'shared-host': (one) => [
      `replicas of ${partitions(one)} share a host`,
      'If that host fails, several replicas are lost at once.',
    ],
    'single-rack': (one, say) => [
      `all replicas of ${partitions(one)} are in one rack`,
      `The ${say.record}s are unavailable if that rack fails.`,
    ],
    'unclean-election-enabled': (one, say) => [
      `unclean leader election is enabled for ${topics(one)}`,
      `After a failure, a replica that lacks acknowledged ${say.record}s can become the leader. Those ${say.record}s are then lost.`,
    ],
    'quorum-fragile': (one) => [
      `the metadata quorum has only ${counted(one.voters.length, 'voter')}`,
      `If controller ${one.voters.join(' or ')} fails, no leader can be elected and no topic changed.`,
    ],
    'disk-filling': (one, say) => [
      `the disk of ${one.path} on broker ${one.broker} will be full in ${say.span(one.fullInMs)} at the current rate`,
      `${say.bytes(one.usableBytes)} are free. Topic ${one.topic} grows there by ${say.bytes(one.bytesPerSecond)}/s, and its retention ${one.isUnlimited ? 'is unlimited' : 'does not stop that in time'}.`,
    ],
    'certificate-expiring': (one, say) => [
      `a TLS certificate of broker ${one.broker} ${one.inMs > 0 ? `expires in ${say.span(one.inMs)}` : 'has expired'}`,
      `New connections${one.listener === null ? '' : ` to listener ${one.listener}`} fail after the expiry.`,
    ],
    'clock-skewed': (one, say) => [
      `the clock of broker ${one.broker} is ${say.span(Math.abs(one.aheadMs))} ${one.aheadMs > 0 ? 'ahead' : 'behind'}`,
      'It was compared with the machine that runs this diagnosis. Retention, timestamps, tokens and certificates depend on it.',
    ],
    'configs-differ': (one) => [
      `the brokers have different values of ${one.config}`,
      `It is ${one.values.map((entry) => `${entry.value || 'not set'} on ${brokers(entry.brokers)}`).join('; ')}. The result for a client depends on the broker that serves it.`,
    ],
  },
  advice: {
    'fit-record-size':
      "The batches are too large. After MESSAGE_TOO_LARGE, the Java and kts producers split them and retry, so they fail only for an oversized record. Lower batch.size, send smaller records, or raise the topic's max.message.bytes, which must not exceed segment.bytes",
    'fix-record-time':
      "Check the producer's clock and that its timestamps are in milliseconds; the limits are message.timestamp.before.max.ms and message.timestamp.after.max.ms",
    'fix-record-format':
      "Find the reason in the client's log. The usual one is a record without a key for a compacted topic",
    'grant-access': 'If the client should have access, add the missing ACL with kts acls; otherwise stop the client',
    'fix-credentials': "Check the client's user name and its password or token, which may have been rotated",
    'match-listener':
      'Check that the client and the listener agree on security.protocol, the SASL mechanism, the certificates and the Kafka version',
    'limit-connections':
      'Look for a client that leaks connections, or raise the limit, such as max.connections or max.connections.per.ip',
    'use-unique-ids':
      'Give each running consumer its own group.instance.id. With group.protocol=consumer, a crashed member keeps its id until its session expires',
    'fit-client-timeout':
      "Keep session.timeout.ms between the brokers' group.min.session.timeout.ms and group.max.session.timeout.ms, and transaction.timeout.ms within transaction.max.timeout.ms",
    'match-assignors':
      "Give all members a common assignment strategy, or a group.remote.assignor that the brokers have. Different applications need different group ids; set a new group's offsets first, or it skips or repeats records",
    'fit-group-size':
      "Run fewer members, or raise the brokers' group.max.size, group.consumer.max.size, group.share.max.size or group.streams.max.size",
    'poll-sooner':
      'The commits come from consumers that are not, or no longer, members of the group. Check whether members exceed max.poll.interval.ms, or a consumer with manual assignment uses the same group id',
    'check-topic-name':
      "The topic or partition does not exist, or the name is invalid or reserved. Correct the client's configuration, or create a missing topic. Adding partitions would change the partition of existing keys",
    'fit-replication-factor':
      'Start more nodes. Only if the cluster is meant to be this small, ask for fewer replicas in the client or in default.replication.factor',
    'check-fetch-offset':
      'Check where the consumer gets its offsets, and whether retention deletes records before it reads them',
    'fit-commit-metadata': "Commit less metadata with each offset, or raise the brokers' offset.metadata.max.bytes",
    'fit-group-state':
      "Brokers return this error if a group's metadata or commit is too large to store. Raise max.message.bytes of __consumer_offsets, which defaults to message.max.bytes, or give the group fewer members or topics. If that does not help, read the broker's log",
    'avoid-fencing':
      "If transactions time out, commit sooner or raise the producer's transaction.timeout.ms, up to the brokers' transaction.max.timeout.ms. If two instances do the same work, stop the outdated one. Only if their work differs, give each its own transactional.id",
    'restart-transaction':
      'The transaction has failed or already ended, for example after transaction.timeout.ms. Have the application abort it and begin another, with a new producer if the abort fails. The records of an aborted transaction must be sent again',
    'renew-producer':
      "The brokers' state of this producer is missing or out of step, so check whether records were lost. Have the application create a new producer and resend the failed records. If it is often idle for long, raise producer.id.expiration.ms and transactional.id.expiration.ms, at the cost of broker memory",
    'restore-replicas':
      'Check with kts topics --describe that each partition, including those of internal topics, has a leader and min.insync.replicas in sync. If so, look for an overloaded broker or a short request.timeout.ms',
    'fix-routing':
      'The client has outdated metadata or reaches the wrong broker. Check that any proxy or load balancer forwards each address in advertised.listeners to that one broker. Restart the client only as a last resort, because a producer loses its unsent records',
    'check-log-dirs': "Check the free space and the health of the disks in the broker's log.dirs",
    'match-versions':
      'Upgrade the client, or turn off what one side does not support, such as zstd in compression.type or a newer group.protocol',
    'fix-acks': "Set the producer's acks to all. The other valid values, 1 and 0, can lose records",
    'set-group-id': 'Give the consumer a group.id that is not empty',
    'fix-pattern':
      "Correct the subscription's pattern. Brokers use the RE2 syntax, which has no lookarounds or backreferences",
    'acknowledge-sooner':
      "Acknowledge records before their locks expire, or raise the group's share.record.lock.duration.ms",
    'fit-share-sessions': "Run fewer share consumers, or raise the brokers' group.share.max.share.sessions",
    'match-topologies':
      'Run the same valid topology in all instances, and give different applications their own application.id. A new application.id starts without offsets or state',
    'fix-new-topic':
      'Correct the partitions, replicas or configs of the topic that the client creates. With the same settings, kts topics --create prints the reason',
    'read-client-log': 'Look for this error in the logs of the client and the broker',
    'fix-advertised-address':
      'Check that advertised.listeners gives each broker its own address, which clients and other brokers can reach. A proxy, load balancer or port mapping must forward each address to that one broker',
    'add-brokers':
      'Start more nodes. If the cluster is meant to be this small, lower that config and restart the brokers',
    'review-client-quota': 'Unless the limit is intended, raise the quota of the user or client id with kts configs',
    'remove-throttle': 'Remove the throttle from each topic that is not being reassigned',
    'raise-throttle':
      'Raise the throttle, in bytes per second, above the write rate: execute the plan again with --additional and a higher --throttle',
    'add-replicas': 'Raise the replication factor of each topic, after adding brokers if there are too few',
    'add-hosts': 'Add a host and balance the cluster, or lower the replication factor to the number of hosts',
    'spread-over-racks':
      'Move a replica of each partition to another rack; kts reassign-partitions --generate proposes a plan',
    'disable-unclean-election': 'Disable it for each topic whose records matter more than its availability',
    'add-voters': 'Run three controllers, so that one may fail',
    'add-space':
      "Add disk space, or move replicas to brokers that have room. Limit a topic's retention only if nobody needs its old records",
    'renew-certificate':
      'Renew the certificate, or check that its automatic renewal works; kts certificates show lists the dates in a key store',
    'synchronize-clocks': 'Check the time synchronization (NTP) of both machines',
    'align-configs':
      'Unless a change is being rolled out, give all brokers the same value. For a retention, the longest value loses nothing',
  },
  possibleCauses: {
    'address-wrong':
      "advertised.listeners has the wrong host or port. Compare it with the broker's listeners and any port mapping.",
    'address-blocked': "DNS or a firewall blocks this machine. The address then works from the broker's own network.",
    'transaction-timeout':
      'Transactions take longer than transaction.timeout.ms, so the coordinator aborts them. Its log then has a rollback "due to timeout" for the transactional id.',
    'shared-transactional-id':
      'Two running producers have the same transactional.id. Each start of one then makes the other fail, even in a short transaction.',
    'broker-saturated':
      'The broker is overloaded or has reached a connection limit. The port is then open, but connections hang or are closed.',
    'broker-restarts':
      'The process crashes or is killed, for example for lack of memory. Its log then shows each start.',
    'follower-overloaded':
      "The follower's disk, network or CPU stalls for longer than replica.lag.time.max.ms. The host's metrics then show it.",
    'leader-unreachable':
      "The follower cannot fetch from the leader, because of the leader's advertised inter-broker address, a firewall, credentials or ACLs. The follower's log then has the error.",
    'replica-data-intact':
      'The broker is only stopped or cut off, and its log directories still have the partitions. Starting it then loses nothing, so do not force an election.',
    'replica-data-lost':
      "The broker's disk is lost or empty. Unless all nodes run kts, starting it that way can erase the other replicas. Only if every unavailable replica has lost its data, force an election; kts topics --describe prints the command.",
    'disk-used-by-others':
      "Files other than this directory's partitions use most of the disk. Look for server logs, dumps and other programs' data.",
  },
  checks: {
    addresses: 'advertised addresses',
    'broker-configs': 'broker configs',
    rejections: 'rejected and throttled clients',
    redundancy: 'redundancy',
    'disk-growth': 'disk growth',
    certificates: 'certificates',
    clocks: 'clocks',
  },
};

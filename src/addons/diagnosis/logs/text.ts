/** The English wording for retention, compaction and tiered storage. */

import { countText } from '../../../base/plural.ts';
import type { AreaText, Style } from '../area-text.ts';
import { placeText } from '../phrases.ts';
import type { LogArea } from './causes.ts';
import { timestampText } from './timestamp-text.ts';

const unaffected = (say: Style) => `Producers, and consumers of local ${say.record}s, are not affected.`;

const amount = (say: Style, { config }: { config: string }, value: number) =>
  config.endsWith('.ms') ? say.span(value) : say.bytes(value);

export const LOG_TEXT: AreaText<LogArea> = {
  causes: {
    'state-topic-expiring': (one, say) => [
      `retention deletes the state of ${one.owner} from ${one.topic}`,
      `The topic's cleanup.policy includes delete.${one.hasLost ? ` Some ${say.record}s are already missing, so save the state of the running service before you restart it.` : ''}`,
    ],
    'past-timestamps': (one, say) => [
      `new ${say.record}s of ${placeText(one)} have timestamps that have already expired`,
      `The largest timestamp is ${timestampText(one.timestamp)}, and retention.ms is ${say.span(one.retentionMs)}. The next retention check deletes these ${say.record}s.`,
    ],
    'records-deleted-early': (one, say) => [
      `${say.record}s of ${placeText(one)} are deleted soon after they arrive`,
      `The ${say.record}s of the last ${say.span(one.withinMs)} are already gone, although retention.ms is ${say.span(one.retentionMs)}.`,
    ],
    'retention-too-short': (one, say) => [
      `topic ${one.topic} keeps its ${say.record}s for only ${say.span(one.retentionMs)}`,
      `The value retention.ms=${one.retentionMs} may be left over from a purge, or meant in another unit.`,
    ],
    'future-timestamps': (one, say) => [
      `a timestamp in the future delays the cleanup of ${placeText(one)}`,
      `The ${say.record} at offset ${one.offset} has the timestamp ${timestampText(one.timestamp)}. Until then, neither its segment nor any later one is cleaned up by age.`,
    ],
    'segment-not-rolling': (one, say) => [
      `${say.record}s of ${placeText(one)} outlast their retention, because the segment does not roll`,
      `The log holds ${amount(say, one, one.actual)} of ${say.record}s, and the retention is ${amount(say, one, one.limit)}. Only whole segments are deleted, and ${one.config} is ${amount(say, one, one.segmentLimit)}.`,
    ],
    'retention-overdue': (one, say) => [
      `expired ${say.record}s of ${placeText(one)} have not been deleted`,
      `The log holds ${amount(say, one, one.actual)} of ${say.record}s, and ${one.config} is ${amount(say, one, one.limit)}. Broker ${one.broker} checks retention every ${say.span(one.checkIntervalMs)}.`,
    ],
    'retention-ignored': (one, say) => [
      `the retention of ${one.topic} has no effect, because its cleanup.policy lacks delete`,
      `The oldest ${say.record} is ${say.span(one.ageMs)} old, and retention.ms is ${say.span(one.retentionMs)}.`,
    ],
    'cleaner-stopped': (one) => [
      `the log cleaner of broker ${one.broker} ${one.isDisabled ? 'is disabled' : 'has died'}`,
      'Compacted topics grow without limit on this broker.',
    ],
    'partition-uncleanable': (one) => [
      `the log cleaner has given up on ${placeText(one)}`,
      `After an error, broker ${one.broker} has marked the partition as uncleanable, so it grows without limit.`,
    ],
    'compaction-blocked': (one) => [
      `an open transaction blocks the compaction of ${placeText(one)}`,
      `Producer ${one.producerId} began it at offset ${one.offset}, and the cleaner stops there.`,
    ],
    'compaction-overdue': (one, say) => [
      `the compaction of ${placeText(one)} is overdue`,
      `Broker ${one.broker} still has a ${say.record} that offset ${one.offset} replaced ${say.span(one.ageMs)} ago.`,
    ],
    'remote-read-failing': (one, say) => [
      `old ${say.record}s of ${placeText(one)} cannot be read from remote storage`,
      `A ${one.readCommitted ? 'read_committed ' : ''}fetch at offset ${one.offset} fails with ${one.errorName}${one.errorName === 'CORRUPT_MESSAGE' ? ', so an object is missing or corrupt' : ''}.`,
      `${one.readCommitted ? 'Only read_committed consumers' : 'Consumers'} stop at this offset. ${unaffected(say)}`,
    ],
    'remote-upload-failing': (one, say) => [
      `segments of ${placeText(one)} are not reaching remote storage`,
      `The upload from offset ${one.offset} has not finished for ${say.span(one.failingForMs)}${one.attempts > 1 ? `, in ${countText(one.attempts)} attempts` : ''}.`,
      'Local segments are kept until they are uploaded, so the disks fill up.',
      `If the store is down, old ${say.record}s cannot be read either. ${unaffected(say)}`,
    ],
  },
  possibleCauses: {
    'old-timestamps':
      'The records were written with old timestamps, so each retention check deletes them. Compare the timestamp of a new record with the clock.',
    'records-purged':
      "A client deletes the records. The broker's log then shows a new log start offset, but no retention breach.",
    'retention-just-changed':
      'The retention was just shortened, or the broker has just started. The finding then ends with the next retention check.',
    'deletion-failing': 'The broker cannot delete segments, or its clock is behind. Check its log and its clock.',
    'cleaner-failed':
      "The cleaner has died, or has marked the partition as uncleanable. The cleaner's log then has the error.",
    'cleaner-behind':
      'The cleaner is too slow. Its log then has no error; check log.cleaner.threads, log.cleaner.backoff.ms and log.cleaner.io.max.bytes.per.second.',
    'segment-idle':
      'The records are in the active segment, which is never compacted. The next write then rolls it, and the finding ends.',
  },
  advice: {
    'fix-timestamps': 'Have the producers send the current time in milliseconds',
    'use-append-time': "If no consumer needs the producers' timestamps, let the brokers set those of new records",
    'limit-size':
      'Once every consumer has read past that record, retention.bytes or kts delete-records can remove its segment',
    'roll-sooner': 'If no consumer needs the expired records, roll segments sooner, so that retention deletes them',
    'compact-only':
      'If only that service uses the topic, keep the latest record of each key, and let compaction delete the earlier ones',
    'check-cleaner': (one) =>
      `Find the cleaner's error in the log of broker ${one.broker}, fix its cause, and restart the broker`,
    'enable-cleaner': (one) =>
      `Restart broker ${one.broker} with log.cleaner.enable=true and at least one cleaner thread`,
    'check-retention-often': (one) => `Restart broker ${one.broker} with a shorter log.retention.check.interval.ms`,
    'check-store': (one) =>
      `Find the store's error in the log of broker ${one.broker}, and check the bucket, the credentials and the network`,
    'restore-object': (one) =>
      `Find the object's name in the server log of broker ${one.broker}, and restore the object`,
  },
  checks: {
    deletion: 'deletion by retention',
    compaction: 'compaction',
    'tiered-deletion': 'retention of tiered topics',
    'unsampled-compaction': 'compaction of logs that were not sampled',
    'remote-uploads': 'uploads to remote storage',
    'remote-reads': 'reads from remote storage',
  },
};

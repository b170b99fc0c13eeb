/** The results that a healthy cluster gives to the lookups for retention, compaction and tiered storage. */
import { housekeepingOf, type LogLookups, type TopicLimits } from '../../../../src/addons/diagnosis/logs/lookups.ts';
import { always } from '../always.ts';
import { POLICY } from '../cluster/healthy-lookups.ts';

export const LIMITS: TopicLimits = { minIsr: 2, retentionMs: 36_000_000, retentionBytes: -1, policy: POLICY };

export const healthyLogLookups = (): LogLookups => ({
  topicLimits: always(LIMITS),
  housekeeping: always(housekeepingOf(new Map())),
  records: always(null),
  duplicate: always(null),
  remoteRead: always(null),
});

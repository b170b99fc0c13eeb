/** The messages for the notices of an import. */
import type { ImportNotice } from '../../admin/records/import/notices.ts';
import { counted } from '../../base/plural.ts';

function pairs(configs: Readonly<Record<string, string>>): string[] {
  return Object.entries(configs).map(([name, value]) => `${name}=${value}`);
}

function alterCommand(topic: string, configs: string): string {
  return `kts configs --alter ${topic} --add-config ${configs}`;
}

export function noticeText(notice: ImportNotice, isDryRun = false): string {
  const set = isDryRun ? 'would set' : 'set';
  switch (notice.kind) {
    case 'invalid-line':
      return `${notice.where} ${notice.reason}`;
    case 'not-stored':
      return `${notice.where} ${isDryRun ? 'would not be' : 'was not'} stored: ${notice.reason}`;
    case 'created': {
      const isKnown = !isDryRun || !notice.hasDefaultPartitions;
      const partitions = isKnown ? counted(notice.partitions, 'partition') : "the broker's default partition count";
      const settings = [partitions, ...pairs(notice.configs)].join(', ');
      const hint = notice.hasDefaultPartitions ? '; use --partitions N to choose another count' : '';
      return `${isDryRun ? 'would create' : 'created'} topic ${notice.topic} with ${settings}${hint}`;
    }
    case 'replicas-rejected':
      return `the cluster rejected the exported replication factor of ${notice.topic}, so the topic gets the default one: ${notice.reason}`;
    case 'replicas-reduced':
      return `${notice.topic} gets ${counted(notice.replicas, 'replica')} instead of the exported ${notice.sourceReplicas}, because the cluster has too few brokers`;
    case 'config-differs':
      return notice.text;
    case 'policy-differs':
      return `${notice.topic} has cleanup.policy=${notice.policy}, but the exported topic had ${notice.sourcePolicy}; to change it: ${alterCommand(notice.topic, `'cleanup.policy=[${notice.sourcePolicy}]'`)}`;
    case 'repartitioned':
      return `${notice.topic} has ${counted(notice.partitions, 'partition')}, but the source had ${notice.sourcePartitions}: records are partitioned by key (--partition-by number keeps their partition numbers)`;
    case 'missing-partition':
      return `${notice.topic} has no partition ${notice.partition}: records of missing partitions are partitioned by key`;
    case 'keys-may-split':
      return `records keep their partition numbers, which do not match their keys in the ${counted(notice.partitions, 'partition')} of ${notice.topic}; if the source had another partition count, import with --partition-by key`;
    case 'expired':
      return notice.isLifted
        ? `${set} retention.ms=-1 on ${notice.topic}, because its retention would have deleted imported records; to undo: ${alterCommand(notice.topic, `retention.ms=${notice.retentionMs}`)}`
        : `warning: records are older than retention.ms=${notice.retentionMs} of ${notice.topic} and may be deleted within minutes; import with --reset-timestamps, or first run: ${alterCommand(notice.topic, 'retention.ms=-1')}`;
    case 'may-expire':
      return `warning: records are more than 7 days old, and the retention of ${notice.topic} cannot be read; check its retention.ms, or import with --reset-timestamps`;
    case 'retention-bytes-exceeded':
      return `warning: ${notice.isRisk ? '' : 'before compression, '}the records exceed retention.bytes=${notice.retentionBytes} of ${notice.topic}, so the oldest may be deleted within minutes; to keep them: ${alterCommand(notice.topic, 'retention.bytes=-1')}`;
    case 'timestamps-replaced':
      return `${notice.topic} has message.timestamp.type=LogAppendTime, so the brokers replace the imported timestamps`;
    case 'size-limit-raised':
      return `${set} max.message.bytes=${notice.maxMessageBytes} on ${notice.topic} to fit a large record`;
    case 'configs-not-set':
      return `warning: could not restore all configs of ${notice.topic}; run: ${alterCommand(notice.topic, pairs(notice.configs).join(','))}`;
  }
}

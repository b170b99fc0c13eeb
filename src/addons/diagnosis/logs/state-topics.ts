/** Finds the topics in which a service keeps its state, and from which retention deletes that state. */
import type { StateOwner } from '../evidence.ts';
import type { Examination } from '../examination.ts';
import { setConfig } from '../repair-command.ts';
import { DELETES_RECORDS } from '../repair-terms.ts';
import type { LogConfigs } from './lookups.ts';

/** No API names these topics, so the customary names have to do. */
const OWNERS: readonly (readonly [StateOwner, RegExp])[] = [
  ['Kafka', /^__(consumer_offsets|transaction_state)$/],
  ['Schema Registry', /^_schemas$/],
  [
    'Kafka Connect',
    /(^|[-_.])connect[-_.]((cluster|storage)[-_.])?(configs?|offsets?|status(es)?)$|^mm2-(configs|offsets|status)\..+\.internal$/,
  ],
  ['kts', /^_kts-(mirror\..+|tail-positions)$|^__kts-(replays|silences)$/],
];

export function stateOwnerOf(topic: string): StateOwner | undefined {
  return OWNERS.find(([, pattern]) => pattern.test(topic))?.[0];
}

/** A changelog starts with its application's group id. Those of joins and windows are meant to expire. */
function isTableChangelog({ snapshot }: Examination, topic: string, { compacts, retentionMs }: LogConfigs): boolean {
  if (compacts || retentionMs < 0 || !topic.endsWith('-changelog') || /join|outer|window/i.test(topic)) return false;
  return topic
    .slice(0, -'-changelog'.length)
    .matchAll(/-/g)
    .some(({ index }) => snapshot.groups.has(topic.slice(0, index)));
}

/** An application may have a topic such as `device-connect-status`. Connect's has a topic of offsets beside it. */
function isLoneStatusTopic({ snapshot }: Examination, topic: string): boolean {
  const prefix = /^(.+connect[-_.])status(es)?$/.exec(topic)?.[1];
  return prefix !== undefined && !['offset', 'offsets'].some((suffix) => snapshot.topics.has(prefix + suffix));
}

export function checkStateTopics(exam: Examination, topics: ReadonlyMap<string, LogConfigs>): void {
  for (const [topic, configs] of topics) {
    if (!configs.deletes || (configs.retentionMs < 0 && configs.retentionBytes < 0)) continue;
    const owner = stateOwnerOf(topic) ?? (isTableChangelog(exam, topic, configs) ? 'Kafka Streams' : undefined);
    if (owner === undefined || isLoneStatusTopic(exam, topic)) continue;
    const partitions = exam.snapshot.topics.get(topic)?.partitions ?? [];
    const hasLost = partitions.some(({ startOffset }) => typeof startOffset === 'number' && startOffset > 0);
    exam.report(
      { cause: 'state-topic-expiring', topic, owner, hasLost },
      {
        subject: topic,
        severity: 'warning',
        link: { to: 'topic', topic },
        actions: [
          {
            action: 'compact-only',
            topic,
            command: setConfig(topic, 'cleanup.policy', 'compact'),
            ifConfig: `cleanup.policy=${configs.compacts ? 'compact,delete' : 'delete'}`,
            ...(!configs.compacts && DELETES_RECORDS),
          },
        ],
      },
    );
  }
}

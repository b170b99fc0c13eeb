/** The English wording for split keys, loops and dead letters. */

import { counted, countText } from '../../../base/plural.ts';
import type { AreaText } from '../area-text.ts';
import { percent } from '../phrases.ts';
import type { FlowArea } from './causes.ts';

export const FLOW_TEXT: AreaText<FlowArea> = {
  causes: {
    'keys-split': ({ topic, keys, sampledKeys, earlierPartitions, isCompacted }, say) => [
      `keys of ${topic} are split over partitions`,
      `${countText(keys)} of ${countText(sampledKeys)} sampled keys are in two partitions, because ${earlierPartitions === null ? 'producers have used different partitioners' : `the number of partitions was raised from ${earlierPartitions}`}.`,
      isCompacted
        ? 'Compaction keeps a value in each, so a reader can end up with the outdated one.'
        : `Consumers can get a key's ${say.record}s out of order.`,
    ],
    'records-looping': ({ topic, copies, hasFailed }, say) => [
      `the same ${say.record}s are written to ${topic} again and again`,
      `A sample has ${countText(copies)} copies of one ${say.record}, with the same key, value and ${hasFailed ? 'first failure' : 'timestamp'}.`,
    ],
    'topics-looping': ({ topic, prefix, count }) => [
      'a mirror has copied its own copies',
      `The prefix '${prefix}' repeats in ${counted(count, 'topic name')}, such as ${topic}.`,
    ],
    'dead-letter-flood': ({ topic, source, share }, say) => [
      `about ${percent(share)} of the ${say.record}s of ${source} end up in ${topic}`,
      'A consumer advances, but fails to process them.',
    ],
  },
  possibleCauses: {
    'copied-back': 'A mirror or an application copies the topic back into itself. The copies end when you pause it.',
    'input-resent': 'A producer keeps resending its input. Check whether it saves its position.',
  },
  advice: {
    'align-partitioners':
      "Use one partitioner in all producers of this topic. To match Java's, set partitioner=murmur2_random in librdkafka, and use DefaultPartitioner in KafkaJS 2. The change moves a producer's keys, so do not apply it to its other topics",
    'rewrite-keys':
      "Pause the producers, write each key's current value to a new topic, and move the producers and consumers to it",
    'break-mirror-loop':
      "Check that each mirror's source and target differ, and that no mirror or application selects the topics that it writes, directly or through another cluster",
    'limit-retries': 'Limit the attempts, and check that nothing sends dead letters back automatically',
    'read-dead-letters':
      'Read the errors with kts dead-letters, fix the consumer or the producer, and then replay the records',
  },
  checks: { 'record-samples': 'record samples', 'unsampled-records': 'records of the less busy topics' },
};

/** The English wording for what clients write, create and connect. */
import { counted, countText } from '../../../base/plural.ts';
import type { AreaText, Style } from '../area-text.ts';
import type { Format, SampleCause, TrafficArea } from './causes.ts';

const FORMATS: Readonly<Record<Format, string>> = {
  json: 'JSON',
  quoted: 'a quoted JSON string',
  schema: "a schema registry's format",
  text: 'plain text or invalid JSON',
  binary: 'binary data',
};

const seen = ({ count, sampled, partition, offset }: SampleCause, say: Style) =>
  `This affects ${countText(count)} of ${countText(sampled)} sampled ${say.record}s, such as offset ${offset} of partition ${partition}.`;

const piledUp = (noun: string) => (one: { pattern: string; count: number; added: number }) =>
  [
    `${noun} named ${one.pattern} are piling up`,
    `There are ${countText(one.count)}, including ${countText(one.added)} created during the observation.`,
  ] as const;

export const TRAFFIC_TEXT: AreaText<TrafficArea> = {
  causes: {
    'placeholders-written': (one, say) => [
      `producers write placeholders instead of ${one.part}s to ${one.topic}`,
      `The ${one.part}s are empty, or text such as "null", "undefined" or "[object Object]".`,
      ...(one.part === 'key' ? ['Such a key selects one partition, and compaction keeps only its last value.'] : []),
      seen(one, say),
    ],
    'formats-mixed': (one, say) => [
      `the ${one.part}s of ${one.topic} have different formats`,
      `Consumers that expect ${FORMATS[one.earlierFormat]} also get ${FORMATS[one.format]}.`,
      seen(one, say),
    ],
    'fields-changed': (one, say) => [
      `a JSON field of ${one.topic} has disappeared or changed its type`,
      seen(one, say),
    ],
    'records-repeated': (one, say) => [
      `the same ${say.record}s are written to ${one.topic} repeatedly`,
      seen(one, say),
    ],
    'records-unordered': (one, say) => [
      `older ${say.record}s follow newer ones with the same key in ${one.topic}`,
      seen(one, say),
    ],
    'deletes-ineffective': (one, say) => [
      `deletes in ${one.topic} remove no keys`,
      one.isCompacted
        ? 'Keys end with an empty value or the text "null". That is not a tombstone, so compaction keeps them.'
        : 'The topic receives tombstones (null values), but is not compacted.',
      seen(one, say),
    ],
    'keys-unsuitable': ({ topic, isConstant, sampled }, say) =>
      isConstant
        ? [
            `all ${countText(sampled)} sampled ${say.record}s of ${topic} have the same key`,
            'One key selects one partition, and compaction would keep only its last value.',
          ]
        : [
            `no key repeats in ${countText(sampled)} sampled ${say.record}s of the compacted topic ${topic}`,
            'That is normal for a large table. If keys never repeat, compaction frees no space.',
          ],
    'ids-churning': ({ topic, kind, count, sampled }, say) => [
      `clients keep creating new ${kind}s for ${topic}`,
      `A sample of ${counted(sampled, say.record)} has ${countText(count)} new ${kind} IDs. Each takes memory in ${kind === 'producer' ? 'the brokers until it expires' : 'the registry and in every consumer'}.`,
    ],
    'transactions-aborting': ({ topic, count, sampled }, say) => [
      `most transactions in ${topic} are aborted`,
      `${countText(count)} of ${countText(sampled)} new transaction markers are aborts, so read_committed consumers never get those ${say.record}s.`,
      'The producer aborts them, restarts before it commits, or exceeds transaction.timeout.ms.',
    ],
    'schema-unknown': ({ topic, schemaId }) => [
      `values of ${topic} use schema ID ${schemaId}, which this cluster's registry does not have`,
      'Consumers that use this registry cannot decode them.',
    ],
    'traffic-stopped': ({ topic, silentForMs }, say) => [
      `producers have stopped writing to ${topic}`,
      `Its steady traffic ended ${say.span(silentForMs)} ago, and consumers are still waiting.`,
    ],
    'partitions-unused': ({ topic, count, partitionCount }) => [
      `producers skip ${countText(count)} of the ${countText(partitionCount)} partitions of ${topic}`,
      'They write enough different keys to reach all partitions.',
    ],
    'topic-misnamed': ({ topic, group, other }) => [
      `producers write to ${topic}, but group ${group} waits for ${other}`,
      'No group reads the first topic, and nothing arrives in the second.',
    ],
    'keys-misaligned': ({ topic, group, other }) => [
      `the same keys are in different partitions of ${topic} and ${other}`,
      `Group ${group} reads both. If it joins them without repartitioning, it misses matches.`,
    ],
    'dead-letter-partitions': ({ topic, source, count, needed }) => [
      `topic ${topic} has ${counted(count, 'partition')}, but its source ${source} has ${countText(needed)}`,
      'A group is stuck in a partition that only the source has. An error handler that keeps the partition number fails there.',
    ],
    'segments-too-small': ({ topic, segmentMs }, say) => [
      `topic ${topic} starts a new segment every ${say.span(segmentMs)}`,
      'Its retention allows more than 10,000 segments per partition, so brokers may run out of open files or memory.',
    ],
    'tombstones-expiring': ({ topic, group, retentionMs }, say) => [
      `group ${group} may miss deletes in ${topic}`,
      `It is further behind than delete.retention.ms (${say.span(retentionMs)}), after which compaction removes tombstones.`,
    ],
    'groups-leaking': piledUp('groups'),
    'topics-leaking': piledUp('topics'),
    'members-leaking': ({ group, count, added }) => [
      `group ${group} keeps gaining members`,
      `It has ${countText(count)}, which is more than twice its partitions. ${countText(added)} have joined recently, and none has left.`,
    ],
    'connections-leaking': ({ broker, address = 'one address', count, idle }) => [
      `broker ${broker} has ${countText(count)} connections from ${address}`,
      `${countText(idle)} of them are idle. An application may be creating clients without closing them, or many quiet clients share this address.`,
    ],
    'requests-flooding': ({ broker, address, clientId, api, perSecond }) => [
      `a client sends broker ${broker} ${countText(perSecond)} requests per second for metadata or offsets`,
      `The latest request was ${api}${address ? `, from client '${clientId}' at ${address}` : ''}.`,
    ],
    'commits-flooding': ({ groups, perSecond }) => [
      `consumers commit ${countText(perSecond)} offsets per second to one partition of the offsets topic`,
      `Groups that use this partition: ${groups.join(', ')}.`,
    ],
  },
  possibleCauses: {
    'failure-requeued':
      'A consumer writes records back to the topic, for example after a failure. The copies end when you pause it.',
    'sent-twice':
      'A producer retries without idempotence, or two instances send the same input. Look for timeouts in its log.',
    'source-reread': 'A connector or a poller reads the same input again. Check that it saves its position.',
    'repeated-on-purpose': 'The records are heartbeats, snapshots or test data. Nothing needs to change then.',
  },
  advice: {
    'fix-serializer':
      "Check the producers' serializers and recent releases, and that every consumer can read what they write",
    'find-resender':
      'Find the client that writes the copies. Limit its attempts, and send records that keep failing to a dead-letter topic',
    'keep-order':
      "If the order matters, write each key from one producer with enable.idempotence=true, and check the producers' clocks",
    'send-tombstones': 'To delete a key, send a null value, and check that the serializer leaves it null',
    'review-cleanup-policy':
      "If the topic is meant to be a table, check its cleanup.policy, but note that compaction deletes each key's history. Otherwise check that its consumers accept null values",
    'choose-key': 'Check that the key identifies the entity that a record describes',
    'reuse-clients':
      'Create each producer and consumer once and reuse it, instead of one per request. Close the ones that you replace',
    'reuse-names':
      'Unless this is intended, use a fixed name instead of one per request or restart. Consumers that each need every record must not share a group',
    'reuse-schemas':
      'Check whether the producer generates a schema per record, for example with changing names or defaults',
    'match-registry':
      'Point producers and consumers to the same registry. If schemas were lost or not mirrored, import them with their IDs',
    'check-producers': 'Unless this is intended, check the logs of the producers or source connectors',
    'refresh-partitions':
      'Check for a fixed partition or a custom partitioner. Producers notice added partitions only after metadata.max.age.ms',
    'match-topic-names': 'Compare the topic names in the configs of the producer and the consumer',
    'co-partition':
      'For a join, repartition one input, or use topics with the same number of partitions and the same partitioner',
    'fit-dead-letter-topic':
      'Give the topic as many partitions as its source, or let the producer choose the partition',
    'roll-later': 'Raise segment.ms, which is in milliseconds',
    'keep-tombstones': 'Raise delete.retention.ms. A consumer that has already missed deletes must rebuild its state',
    'cache-lookups':
      'Look for a loop without a pause, or a lookup per record. Check metadata.max.age.ms and retry.backoff.ms',
    'commit-less':
      'Commit once per batch or every few seconds, instead of after every record or poll. More records are then processed again after a crash',
  },
  checks: {
    leaks: 'leaked groups and topics',
    'schema-ids': 'schema IDs',
    'client-load': 'connection leaks and request floods',
  },
};

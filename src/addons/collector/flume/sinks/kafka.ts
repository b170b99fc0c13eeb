/** Converts events to records, as Flume's Kafka sink and Kafka channel do. */

import { dateFormatter } from '../../../../base/java/date-format.ts';
import { printable } from '../../../../base/printable.ts';
import { TOPIC_NAME_HINT, topicNameProblem } from '../../../../protocol/topic-name.ts';
import { type AgentHost, InvalidEventError, type KafkaSink } from '../components.ts';
import { type EventHeaders, encodeEvent } from '../event.ts';
import { planProducer } from '../kafka-clients.ts';
import type { Section } from '../section.ts';

/** `%{header}`, or a time escape such as `%Y`. */
const ESCAPE = /%\{([\w.-]+)\}|%(\w)/g;
const QUOTED_LENGTH = 100;

const TIME_PATTERNS = { Y: 'yyyy', y: 'yy', m: 'MM', n: 'M', d: 'dd', e: 'd', H: 'HH', k: 'H', M: 'mm', S: 'ss' };
const TIME_ESCAPES = Object.fromEntries(
  Object.entries(TIME_PATTERNS).map(([letter, pattern]) => [letter, dateFormatter(pattern, { isLocal: true })]),
);

function invalidHeader(name: string, value: string): InvalidEventError {
  return new InvalidEventError(`invalid ${name} '${printable(value.slice(0, QUOTED_LENGTH))}'`);
}

function numberHeader(headers: EventHeaders, name: string | undefined, maxDigits: number): number | undefined {
  const value = name === undefined ? undefined : headers[name];
  if (value === undefined) return undefined;
  if (!/^\d+$/.test(value) || value.length > maxDigits) throw invalidHeader(`${name} header`, value);
  return Number(value);
}

function expand(template: string, headers: EventHeaders): string {
  return template.replace(ESCAPE, (_, header: string | undefined, letter: string) => {
    if (header !== undefined) return headers[header] ?? '';
    const timeMs = numberHeader(headers, 'timestamp', 15);
    if (timeMs === undefined) throw new InvalidEventError(`the topic ${template} needs a timestamp header`);
    return String(TIME_ESCAPES[letter]?.(timeMs));
  });
}

/** Reads `kafka.topic`, or `topic` as in Flume 1.6. */
export function topicOf(section: Section, otherwise: string, allowsEscapes: boolean): string {
  const topic = section.text('kafka.topic', 'topic');
  if (topic === undefined) {
    section.warn(`${section.path}.kafka.topic is not set; using the topic ${otherwise}`);
    return otherwise;
  }
  const sample = topic.replace(ESCAPE, (whole, header, letter) => (header || letter in TIME_ESCAPES ? 'x' : whole));
  if (topicNameProblem(allowsEscapes ? sample : topic) === null) return topic;
  throw section.invalid(section.text('kafka.topic') === undefined ? 'topic' : 'kafka.topic', TOPIC_NAME_HINT);
}

function partitionChooser(section: Section): (headers: EventHeaders) => number | undefined {
  const fixed = section.integer('defaultPartitionId');
  const header = section.text('partitionIdHeader');
  return (headers) => numberHeader(headers, header, 9) ?? fixed;
}

export function planKafkaSink(section: Section, host: AgentHost): KafkaSink {
  section.accept('flumeBatchSize', 'batchSize', 'requiredAcks', 'useKafkaTransactions');
  const client = planProducer(section, host);
  const template = topicOf(section, 'default-flume-topic', true);
  const hasEscapes = template.includes('%');
  const topicHeader = section.text('topicHeader') ?? 'topic';
  const allowsOverride = section.boolean('allowTopicOverride', true);
  const timestampHeader = section.text('timestampHeader');
  const isAvro = section.boolean('useFlumeEventFormat', false);
  const copied = [...section.child('header').entries()];
  const partitionOf = partitionChooser(section);
  return {
    kind: 'kafka',
    name: section.path,
    description: `topic ${template} on ${client.servers.join(',')}`,
    client,
    toRecord(event) {
      const { headers } = event;
      const override = allowsOverride ? headers[topicHeader] : undefined;
      const topic = override ?? (hasEscapes ? expand(template, headers) : template);
      if (topic !== template && topicNameProblem(topic) !== null) throw invalidHeader('topic', topic);
      return {
        topic,
        key: headers['key'],
        value: isAvro ? encodeEvent(event) : event.body,
        partition: partitionOf(headers),
        timestamp: numberHeader(headers, timestampHeader, 15),
        headers: copied.flatMap(([name, key]) => (headers[name] === undefined ? [] : [{ key, value: headers[name] }])),
      };
    },
  };
}

/** Unlike the sink, the channel ignores the `topic` header. */
export function planKafkaChannel(section: Section, host: AgentHost, topic: string, isAvro: boolean): KafkaSink {
  const client = planProducer(section, host);
  const partitionOf = partitionChooser(section);
  return {
    kind: 'kafka',
    name: section.path,
    description: `topic ${topic} on ${client.servers.join(',')}${isAvro ? ', as Avro events' : ''}`,
    client,
    toRecord: (event) => ({
      topic,
      key: event.headers['key'],
      value: isAvro ? encodeEvent(event) : event.body,
      partition: partitionOf(event.headers),
    }),
  };
}

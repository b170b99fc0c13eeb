/** The shell command for each action: a kts command if one does the same, and otherwise a request to the lab. */
import { printable, unicodeEscape } from '../../../base/printable.ts';
import { shellQuoted } from '../../../base/shell-words.ts';
import type { AddConsumerAction, LabAction, SendAction, Strategy } from '../action-types.ts';
import { DEFAULT_VALUE_BYTES } from './producers.ts';
import { placement } from './topics.ts';

type Words = readonly (string | number)[];

const ASSIGNORS: Readonly<Record<Strategy, string>> = {
  range: 'RangeAssignor',
  roundrobin: 'RoundRobinAssignor',
  sticky: 'StickyAssignor',
  'cooperative-sticky': 'CooperativeStickyAssignor',
};

const line = (words: Words): string => words.map((word) => shellQuoted(String(word))).join(' ');
/** JSON leaves DEL unescaped, which a terminal would take for the key that erases the quote before it. */
const jsonOf = (action: LabAction): string => JSON.stringify(action).replace(/\p{Cc}/gu, unicodeEscape);
const when = (condition: unknown, ...words: Words): Words => (condition ? words : []);

/** Every command names the lab's address, so that it cannot reach another cluster through a profile. */
export function commandOf(action: LabAction, bootstrapServer: string, url: string): string {
  const words = ktsWords(action);
  if (words === null) return line(['curl', '-sS', '--noproxy', '*', `${url}/api/action`, '-d', jsonOf(action)]);
  const command = line(['kts', ...words, '--bootstrap-server', bootstrapServer]);
  if (action.type !== 'send') return command;
  const lines = action.records.map(({ key, value }) => (key === undefined ? `${value}` : `${key}:${value}`));
  return `${line(['printf', '%s\\n', ...lines])} | ${command}`;
}

function ktsWords(action: LabAction): Words | null {
  if (!('topic' in action) || action.topic.startsWith('-')) return null;
  const topic = ['--topic', action.topic];
  switch (action.type) {
    case 'createTopic': {
      const replicas = placement(action.partitions, action.replicationFactor).map((ids) => ids.join(':'));
      const configs = Object.entries(action.configs ?? {}).flatMap((entry) => ['--config', entry.join('=')]);
      return ['topics', '--create', ...topic, '--replica-assignment', replicas.join(','), ...configs];
    }
    case 'addPartitions':
      return ['topics', '--alter', ...topic, '--partitions', action.partitions];
    case 'setConfig': {
      const { key, value } = action;
      return ['configs', '--alter', ...topic, '--add-config', `${key}=${value.includes(',') ? `[${value}]` : value}`];
    }
    case 'elect': {
      const type = action.unclean ? 'unclean' : 'preferred';
      return ['leader-election', '--election-type', type, ...topic, '--partition', action.partition ?? 0];
    }
    case 'sendMany': {
      const { count, valueBytes = DEFAULT_VALUE_BYTES } = action;
      return ['producer-perf-test', ...topic, '--num-records', count, '--record-size', valueBytes];
    }
    case 'send':
      return producerWords(action);
    case 'addConsumer':
      return consumerWords(action);
    default:
      return null;
  }
}

function producerWords(action: SendAction): Words | null {
  const { topic, records, acks = 'all', compression = 'none' } = action;
  const [first] = records;
  const hasKeys = first?.key !== undefined;
  const fitsLines = records.every(
    ({ key, value, partition, timestamp }) =>
      value !== null &&
      timestamp === undefined &&
      partition === first?.partition &&
      (key !== undefined) === hasKeys &&
      !key?.includes(':') &&
      printable(`${key}${value}`) === `${key}${value}`,
  );
  if (!fitsLines || action.transactional || action.loseResponse) return null;
  return [
    ...['console-producer', '--topic', topic, '--request-required-acks', acks],
    ...when(hasKeys, '--key-separator', ':'),
    ...when(first?.partition !== undefined, '--partition', first?.partition ?? 0),
    ...when(!action.batched && records.length > 1, '--sync'),
    ...when(compression !== 'none', '--compression-codec', compression),
    ...when(acks === 'all' && action.idempotent === false, '--command-property', 'enable.idempotence=false'),
  ];
}

function consumerWords({
  topic,
  group,
  protocol = 'classic',
  strategy = 'range',
  isolation,
}: AddConsumerAction): Words {
  const assignor = `partition.assignment.strategy=org.apache.kafka.clients.consumer.${ASSIGNORS[strategy]}`;
  return [
    ...['console-consumer', '--topic', topic, '--group', group, '--from-beginning'],
    ...when(protocol === 'consumer', '--command-property', 'group.protocol=consumer'),
    ...when(protocol === 'classic' && strategy !== 'range', '--command-property', assignor),
    ...when(isolation === 'read_committed', '--isolation-level', 'read_committed'),
  ];
}

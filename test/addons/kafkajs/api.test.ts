// Compares the exports with those of kafkajs. The type checker verifies the assignments in the last test.
import fs from 'node:fs';
import type * as Theirs from 'kafkajs';
import { describe, expect, it, vi } from 'vitest';
import type * as Ours from '../../../src/entry/kafkajs.ts';
import { KAFKAJS, KTS, type Library } from './support/libraries.ts';

const original: Record<string, unknown> = { ...KAFKAJS };
const exported: Record<string, unknown> = { ...KTS.default };

const read = (file: string): string => fs.readFileSync(new URL(`../../../${file}`, import.meta.url), 'utf8');
const namesIn = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map((match) => match[1]!);

function ancestorsOf(type: unknown): string[] {
  return typeof type === 'function' && type.name !== '' ? [type.name, ...ancestorsOf(Object.getPrototypeOf(type))] : [];
}

function clientsOf({ Kafka, Partitioners }: Library) {
  const kafka = new Kafka({ brokers: [] });
  return [
    kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner }),
    kafka.consumer({ groupId: 'g' }),
    kafka.admin(),
  ];
}

describe('kts/kafkajs', () => {
  it('exports the same names, constants and error classes', () => {
    expect(Object.keys(exported).sort()).toEqual([...Object.keys(original), 'consumerHealth', 'ktsVersion'].sort());
    for (const [name, value] of Object.entries(original)) {
      if (name.startsWith('KafkaJS')) expect(ancestorsOf(exported[name])).toEqual(ancestorsOf(value));
      else if (/Types$|^logLevel$|^ConfigSource$/.test(name)) expect(exported[name]).toEqual(value);
      else expect(Object.keys(exported[name] as object)).toEqual(Object.keys(value as object));
    }
  });

  it("exports every type name of kafkajs's declarations", () => {
    // A declaration file also exports the types that lack the keyword.
    const theirs = namesIn(
      read('node_modules/kafkajs/types/index.d.ts'),
      /^(?:export )?(?:type|interface|class|enum) (\w+)/gm,
    );
    const files = namesIn(read('src/entry/kafkajs-api.ts'), /\* from '(.+)'/g);
    const ours = files.flatMap((file) =>
      namesIn(read(`src/entry/${file}`), /^export (?:type|interface|class) (\w+)/gm),
    );
    expect(theirs.filter((name) => !ours.includes(name))).toEqual([KTS.Kafka.name]);
  });

  it('lets ES modules import every name through the alias', () => {
    const listed = namesIn(read('examples/kafkajs-alias/index.js'), /^ +(\w+),$/gm);
    expect(listed.sort()).toEqual(Object.keys(exported).sort());
  });

  it('has the same methods and events', () => {
    const shapes = (library: Library) =>
      clientsOf(library).map((client) => [Object.keys(client).sort(), client.events]);
    expect(shapes(KTS)).toEqual(shapes(KAFKAJS));
  });

  it.each(['DefaultPartitioner', 'LegacyPartitioner'] as const)('maps keys as the %s of kafkajs does', (name) => {
    const partitionMetadata = Array.from(
      { length: 997 },
      (_, partitionId) => ({ partitionId, leader: 1 }) as Ours.PartitionMetadata,
    );
    const keys = Array.from({ length: 300 }, (_, n) =>
      n % 2 === 0 ? `ключ-${n}`.repeat(n % 7) : Buffer.alloc(n % 23, n),
    );
    const partitions = ({ Partitioners }: Library) =>
      keys.map((key) => Partitioners[name]()({ topic: 't', partitionMetadata, message: { key, value: null } }));
    expect(partitions(KTS)).toEqual(partitions(KAFKAJS));
  });

  it('passes the same entries to a log creator', () => {
    const entries = ({ Kafka, logLevel }: Library) => {
      const write = vi.fn();
      const logger = new Kafka({ brokers: [], logLevel: logLevel.WARN, logCreator: () => write }).logger();
      logger.info('hidden');
      logger.warn('root', { extra: 1 });
      const child = logger.namespace('Child');
      child.setLogLevel(logLevel.DEBUG);
      child.debug('shown');
      return write.mock.calls.map(([entry]) => ({
        ...entry,
        log: { ...entry.log, timestamp: typeof entry.log.timestamp },
      }));
    };
    expect(entries(KTS)).toEqual(entries(KAFKAJS));
  });

  it('accepts the arguments of kafkajs and returns its results, by type', () => {
    const ours = new KTS.Kafka({ brokers: [] } as Theirs.KafkaConfig);
    const producer: Theirs.Producer = ours.producer({} as Theirs.ProducerConfig);
    // The `cluster` of an assigner lacks kafkajs's internal methods.
    const consumer: Theirs.Consumer = ours.consumer({ groupId: 'g' } as Omit<
      Theirs.ConsumerConfig,
      'partitionAssigners'
    >);
    const admin: Theirs.Admin = ours.admin({} as Theirs.AdminConfig);
    expect([producer, consumer, admin].map(({ events }) => events.CONNECT)).toEqual([
      'producer.connect',
      'consumer.connect',
      'admin.connect',
    ]);
  });
});

import { expect, it } from 'vitest';
import { Consumer } from '../../src/client/consumer/consumer.ts';
import { Producer } from '../../src/client/producer/producer.ts';
import { checkDeserializers, checkedSerializer } from '../../src/client/serde-checks.ts';
import { ShareConsumer } from '../../src/client/share-consumer/share-consumer.ts';
import { FakeCluster } from './support/fake-cluster.ts';

const ADVICE = 'write (topic, data) =>';

it.each([JSON.stringify, String, Buffer.from])('rejects %o, which would encode the name of the topic', (given) => {
  expect(() => new Producer(new FakeCluster().view(), { valueSerializer: given as never })).toThrow(ADVICE);
});

it.each([
  ['an arrow function', (value: unknown) => JSON.stringify(value)],
  [
    'a method',
    {
      encode(value: unknown) {
        return `${value}`;
      },
    }.encode,
  ],
  ['a destructured parameter', ({ id }: { id: string }) => id],
])('rejects %s that would convert the topic instead of the data', (_, given) => {
  const valueDeserializer = given as never;
  const cluster = new FakeCluster().view();
  expect(() => checkedSerializer('valueSerializer', given as never)?.('topic', 'data')).toThrow(ADVICE);
  expect(() => new Consumer(cluster, { valueDeserializer })).toThrow(ADVICE);
  expect(() => new ShareConsumer(cluster, { groupId: 'g', valueDeserializer })).toThrow(ADVICE);
});

it.each([String, JSON.parse])('rejects %o as a deserializer', (given) => {
  expect(() => new Consumer(new FakeCluster().view(), { keyDeserializer: given as never })).toThrow(ADVICE);
});

it('lets any function derive the key of a record that has none from the topic', () => {
  expect(checkedSerializer('keySerializer', (t) => `${t}!`)?.('orders', null)).toBe('orders!');
});

it.each([
  ['two parameters', (_topic: string, data: unknown) => `${data}`],
  ['a default', (_topic: string, data: unknown = null) => `${data}`],
  ['a rest parameter', (_topic: string, ...rest: unknown[]) => `${rest[0]}`],
  [
    'arguments',
    function (_topic: string) {
      // biome-ignore lint/complexity/noArguments: compilers emit this for a parameter with a default.
      return `${arguments[1]}`;
    },
  ],
  ['a bound function', ((_topic: string, data: unknown = null) => `${data}`).bind(null)],
  ['only the topic', (topicName: string) => topicName.replace('topic', 'data')],
  ['an unused parameter', (_: string) => 'data'],
])('accepts a function with %s', (_, given) => {
  expect(() => checkDeserializers({ keyDeserializer: given, valueDeserializer: undefined })).not.toThrow();
  expect(checkedSerializer('valueSerializer', given)?.('topic', 'data')).toBe('data');
});

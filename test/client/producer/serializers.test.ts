import { expect, it } from 'vitest';
import { Producer } from '../../../src/client/producer/producer.ts';
import { checkedSerializer } from '../../../src/client/producer/serializers.ts';
import type { Serializer } from '../../../src/client/serdes.ts';
import { FakeCluster } from '../support/fake-cluster.ts';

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
  ['JSON.stringify', JSON.stringify],
  ['String', String],
  ['Buffer.from', Buffer.from],
])('rejects %s, which would encode the name of the topic', (_, given) => {
  const valueSerializer = given as Serializer<unknown>;
  expect(() => new Producer(new FakeCluster().view(), { valueSerializer })).toThrow('write (topic, data) =>');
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
])('accepts a serializer with %s', (_, given) => {
  expect(checkedSerializer('valueSerializer', given)?.('topic', 'data')).toBe('data');
});

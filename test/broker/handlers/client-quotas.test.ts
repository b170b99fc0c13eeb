/** DescribeClientQuotas. Filters and errors match Apache Kafka 4.4.0. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { metadataRecord } from '../../../src/metadata/records.ts';
import { BrokerHarness } from '../harness.ts';

const [EXACT, DEFAULT, SPECIFIED] = [0, 1, 2];

let broker: BrokerHarness;

const quota = (entity: Readonly<Record<string, string | null>>, key: string, value: number) =>
  metadataRecord('clientQuota', 0, {
    entity: Object.entries(entity).map(([entityType, entityName]) => ({ entityType, entityName })),
    key,
    value,
    remove: false,
  });

beforeAll(async () => {
  broker = await BrokerHarness.start();
  broker.apply(
    quota({ user: 'alice' }, 'producer_byte_rate', 1),
    quota({ user: 'alice' }, 'consumer_byte_rate', 2),
    quota({ 'client-id': 'c', user: 'alice' }, 'producer_byte_rate', 3),
    quota({ 'client-id': null, user: null }, 'producer_byte_rate', 4),
    quota({ ip: '127.0.0.9' }, 'connection_creation_rate', 5),
  );
});

afterAll(() => broker.remove());

type Component = readonly [type: string, matchType: number, match: string | null];

async function describe(components: readonly Component[], strict: boolean) {
  return await broker.ask(48, 1, {
    components: components.map(([entityType, matchType, match]) => ({ entityType, matchType, match })),
    strict,
  }).answer;
}

it.each<[values: number[], components: Component[], strict: boolean]>([
  [[1, 2, 3, 4, 5], [], false],
  [[], [], true],
  [[1, 2], [['user', EXACT, 'alice']], true],
  [[1, 2, 3], [['user', EXACT, 'alice']], false],
  [[4], [['user', DEFAULT, null]], false],
  [
    [3, 4],
    [
      ['user', SPECIFIED, null],
      ['client-id', SPECIFIED, null],
    ],
    true,
  ],
  [[5], [['ip', SPECIFIED, null]], true],
])('finds the quotas %j for %j, strict: %j', async (expected, components, strict) => {
  const { entries, errorCode } = await describe(components, strict);
  expect(errorCode).toBe(0);
  const values = entries.flatMap((entry: { values: { value: number }[] }) => entry.values.map(({ value }) => value));
  expect(values.sort()).toEqual(expected);
});

it.each<[code: number, message: string, ...components: Component[]]>([
  [42, 'Request specified MATCH_TYPE_EXACT, but set match string to null.', ['user', EXACT, null]],
  [42, 'Request specified MATCH_TYPE_DEFAULT, but also specified a match string.', ['user', DEFAULT, 'x']],
  [42, 'Request specified MATCH_TYPE_SPECIFIED, but also specified a match string.', ['user', SPECIFIED, 'x']],
  [42, 'Unknown match type 3', ['user', 3, null]],
  [42, 'Invalid empty entity type.', ['', SPECIFIED, null]],
  [35, 'Unsupported entity type group', ['group', SPECIFIED, null]],
  [
    42,
    'Entity type user cannot appear more than once in the filter.',
    ['user', SPECIFIED, null],
    ['user', DEFAULT, null],
  ],
])('rejects with %i %s', async (errorCode, errorMessage, ...components) => {
  expect(await describe(components, false)).toMatchObject({ errorCode, errorMessage, entries: null });
});

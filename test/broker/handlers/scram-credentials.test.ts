/** DescribeUserScramCredentials, with Apache Kafka's messages and ordering. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { metadataRecord } from '../../../src/metadata/records.ts';
import { BrokerHarness } from '../harness.ts';

let broker: BrokerHarness;

beforeAll(async () => {
  broker = await BrokerHarness.start();
  const bytes = Buffer.from('x');
  const credential = (name: string, mechanism: number, iterations: number) =>
    metadataRecord('userScramCredential', 0, {
      name,
      mechanism,
      iterations,
      salt: bytes,
      storedKey: bytes,
      serverKey: bytes,
    });
  broker.apply(credential('alice', 2, 8192), credential('alice', 1, 4096), credential('bob', 1, 4096));
});

afterAll(() => broker.remove());

async function describe(names: readonly string[] | null) {
  const response = (await broker.ask(50, 0, { users: names?.map((name) => ({ name })) ?? null }).answer) as {
    results: { user: string; errorCode: number; errorMessage: string | null; credentialInfos: object[] }[];
  };
  return response.results.map(({ user, errorMessage, credentialInfos }) => [user, errorMessage ?? credentialInfos]);
}

const ALICE = [
  { mechanism: 1, iterations: 4096 },
  { mechanism: 2, iterations: 8192 },
];

it('lists users with credentials without exposing secrets', async () => {
  const all = [
    ['bob', [{ mechanism: 1, iterations: 4096 }]],
    ['alice', ALICE],
  ];
  expect(await describe(null)).toEqual(all);
  expect(await describe([])).toEqual(all);
  expect(await describe(['alice'])).toEqual([['alice', ALICE]]);
});

it('rejects unknown and duplicate users', async () => {
  expect(await describe(['carol', 'alice', 'alice'])).toEqual([
    ['carol', 'Attempt to describe a user credential that does not exist: carol'],
    ['alice', 'Cannot describe SCRAM credentials for the same user twice in a single request: alice'],
  ]);
});

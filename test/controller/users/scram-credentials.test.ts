/** AlterUserScramCredentials. Errors, messages and record order match Kafka. */
import { beforeEach, expect, it, vi } from 'vitest';
import { createLogger } from '../../../src/base/logger.ts';
import { alterScramCredentials } from '../../../src/controller/users/scram-credentials.ts';
import { PersistentMap } from '../../../src/metadata/persistent-map.ts';
import { scramCredential } from '../../../src/metadata/scram-credentials.ts';
import { SCRAM_MECHANISMS, scramKeys } from '../../../src/security/sasl/scram.ts';
import { Harness } from '../harness.ts';

const [SHA_256, SHA_512] = SCRAM_MECHANISMS.map(({ type }) => type) as [number, number];
const salted = Buffer.from('a salted password');
let harness: Harness;

beforeEach(async () => {
  harness = await Harness.started();
});

type Change = readonly [name: string, mechanism: number, iterations?: number];

async function alter(deletions: readonly Change[], upsertions: readonly Change[]) {
  const request = {
    deletions: deletions.map(([name, mechanism]) => ({ name, mechanism })),
    upsertions: upsertions.map(([name, mechanism, iterations = 4096]) => ({
      name,
      mechanism,
      iterations,
      salt: Buffer.from('salt'),
      saltedPassword: salted,
    })),
  };
  const results = await harness.controller.submit('alter', (context) => alterScramCredentials(context, request));
  return results.map(({ user, errorCode, errorMessage }) => [user, errorCode, errorMessage]);
}

const kept = (name: string, mechanism = SHA_256) => scramCredential(harness.controller.image.scram, mechanism, name);

it('stores one credential per mechanism until it is deleted', async () => {
  expect(await alter([], [['alice', SHA_256]])).toEqual([['alice', 0, null]]);
  expect(await alter([], [['alice', SHA_512, 16384]])).toEqual([['alice', 0, null]]);
  const keys = scramKeys(SCRAM_MECHANISMS[0]!, salted);
  expect(kept('alice')).toMatchObject({ ...keys, salt: Buffer.from('salt'), iterations: 4096 });
  expect(kept('alice', SHA_512)?.storedKey).toHaveLength(64);
  expect(await alter([['alice', SHA_256]], [['bob', SHA_256]])).toEqual([
    ['alice', 0, null],
    ['bob', 0, null],
  ]);
  expect([kept('alice'), kept('alice', SHA_512)?.iterations, kept('bob')?.name]).toEqual([undefined, 16384, 'bob']);
});

it('rejects users individually', async () => {
  await alter(
    [],
    [
      ['alice', SHA_256],
      ['eve', SHA_256],
    ],
  );
  const twice = 'A user credential cannot be altered twice in the same request';
  const rejected = await alter(
    [
      ['alice', SHA_256],
      ['nobody', SHA_256],
      ['eve', 3],
    ],
    [
      ['alice', SHA_512],
      ['', SHA_256],
      ['few', SHA_256, 4095],
      ['many', SHA_512, 16385],
      ['odd', 0],
      ['eve', SHA_256],
      ['well', SHA_256],
    ],
  );
  expect(rejected[0]).toEqual(['well', 0, null]);
  expect(new Map(rejected.map(([user, ...error]) => [user, error]))).toEqual(
    new Map<unknown, unknown>([
      ['well', [0, null]],
      ['alice', [92, twice]],
      ['nobody', [91, 'Attempt to delete a user credential that does not exist']],
      ['eve', [33, 'Unknown SCRAM mechanism']],
      ['', [93, 'Username must not be empty']],
      ['few', [93, 'Too few iterations']],
      ['many', [93, 'Too many iterations']],
      ['odd', [33, 'Unknown SCRAM mechanism']],
    ]),
  );
  expect(kept('alice')).toBeDefined();
});

it("logs each credential change with Kafka's message, which scripts wait for", async () => {
  const lines: string[] = [];
  const write = (line: string) => lines.push(line.replace(/^.*? INFO /, '').trimEnd());
  harness = await Harness.started({ logger: createLogger({ name: 'test', nowMs: () => 0, write }) });
  lines.length = 0;
  // A cluster may have many thousands of users, each created by its own record.
  const looks = vi.spyOn(PersistentMap.prototype, 'values');
  await alter([], [['alice', SHA_256]]);
  await alter([], [['alice', SHA_256, 8192]]);
  await alter([], [['a\nb', SHA_512]]);
  await alter([['alice', SHA_256]], []);
  expect(looks).not.toHaveBeenCalled();
  looks.mockRestore();
  const from = '(org.apache.kafka.controller.ScramControlManager)';
  expect(lines).toEqual([
    `Replayed UserScramCredentialRecord creating new entry for alice with mechanism SCRAM_SHA_256. ${from}`,
    `Replayed UserScramCredentialRecord modifying existing entry for alice with mechanism SCRAM_SHA_256. ${from}`,
    `Replayed UserScramCredentialRecord creating new entry for a\\nb with mechanism SCRAM_SHA_512. ${from}`,
    `Replayed RemoveUserScramCredentialRecord for alice with mechanism SCRAM_SHA_256. ${from}`,
  ]);
});

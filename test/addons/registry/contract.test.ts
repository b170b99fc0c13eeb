/** The metadata and rules of versions. The expected results are those of Confluent's registry 8.3. */
import { expect, it } from 'vitest';
import { startMemoryRegistry } from '../../support/memory-registry.ts';
import { avroRecord, ENCRYPTION } from '../../support/schema-registry.ts';

const V1 = { schema: avroRecord('R', 'a:int') };
const V2 = { schema: avroRecord('R', 'a:int', 'b:int=0') };
const CHECK = { name: 'check', kind: 'CONDITION', mode: 'WRITE', type: 'CEL', expr: 'true' };

async function setUp() {
  const registry = await startMemoryRegistry();
  return { ...registry, register: (body: object) => registry.call('POST', '/subjects/s/versions', body) };
}

it("stores rules in Confluent's form, and passes them on until a request replaces them", async () => {
  const { register, records } = await setUp();
  await register({ ...V1, ruleSet: ENCRYPTION });
  expect(records[0]?.value).toContain(
    '"ruleSet":{"domainRules":[{"name":"hide","kind":"TRANSFORM","mode":"WRITEREAD","type":"ENCRYPT","tags":["PII"],"disabled":false}]}',
  );
  expect(await register(V1)).toMatchObject({ version: 1 });
  expect(await register(V2)).toMatchObject({ version: 2, ruleSet: ENCRYPTION });
  expect(await register({ ruleSet: {} })).toEqual(expect.objectContaining({ ...V2, id: 3, ruleSet: {} }));
});

it('gives the same text with other rules another id', async () => {
  const { register, call } = await setUp();
  await register(V1);
  expect(await register({ ...V1, ruleSet: ENCRYPTION })).toMatchObject({ id: 2 });
  expect(await call('POST', '/subjects/s', V1)).toMatchObject({ id: 1 });
  expect(await call('POST', '/subjects/s', { ...V1, ruleSet: { domainRules: [CHECK] } })).toBe(40403);
  expect(await call('POST', '/subjects/t/versions', { ...V1, ruleSet: ENCRYPTION })).toMatchObject({ id: 2 });
});

it('finds an older version after a change of metadata, but not after a change of rules', async () => {
  const { register } = await setUp();
  await register({ ...V1, metadata: { properties: { owner: 'ann' } } });
  await register({ ...V2, metadata: { properties: { owner: 'bob' } } });
  expect(await register(V1)).toMatchObject({ version: 1 });
  await register({ ruleSet: ENCRYPTION });
  expect(await register(V1)).toMatchObject({ version: 4, ruleSet: ENCRYPTION });
});

it('merges the default and override rules of the config by name', async () => {
  const { register, call } = await setUp();
  await register(V1);
  const override = { ...CHECK, expr: 'false' };
  await call('PUT', '/config', { defaultRuleSet: ENCRYPTION, overrideRuleSet: { domainRules: [override] } });
  const ruleSet = { domainRules: [...ENCRYPTION.domainRules, override] };
  expect(await register(V1)).toMatchObject({ version: 2, ruleSet });
  expect(await register({ ...V1, ruleSet: { domainRules: [CHECK] } })).toMatchObject({ version: 2 });
  expect(await call('PUT', '/config', { defaultRuleSet: null, overrideRuleSet: null })).toEqual({});
});

it('keeps confluent:version up to date, and ignores it in a lookup', async () => {
  const { register } = await setUp();
  const numbered = (version: string) => ({ metadata: { properties: { 'confluent:version': version } } });
  expect(await register({ ...V1, version: 1 })).toMatchObject(numbered('1'));
  expect(await register(V2)).toMatchObject(numbered('2'));
  expect([await register(V1), await register(V2)]).toMatchObject([{ version: 1 }, { version: 2 }]);
  expect(await register({ ...V1, ...numbered('3') })).toMatchObject({ version: 3 });
});

it('compares a version without a compatibility group only with its like', async () => {
  const { register, call } = await setUp();
  await call('PUT', '/config/s', { compatibilityGroup: 'major' });
  await register({ ...V1, metadata: { properties: { major: '1' } } });
  expect(await register({ schema: '"int"' })).toBe(40901);
  expect(await register({ schema: '"int"', metadata: {} })).toMatchObject({ version: 2 });
});

it.each([
  [[], 400],
  [{ domainRules: {} }, 400],
  [{ domainRules: [{ ...CHECK, params: { a: {} } }] }, 400],
  [{ domainRules: [{ ...CHECK, name: '1st' }] }, 42210],
  [{ domainRules: [{ ...CHECK, type: null }] }, 42210],
  [{ domainRules: [{ ...CHECK, onFailure: 'ERROR,NONE' }] }, 42210],
  [{ domainRules: [CHECK], encodingRules: [CHECK] }, 42210],
  [{ migrationRules: [CHECK] }, 42210],
  [{ enableAt: 'NIGHT' }, 42210],
])('rejects the rule set %j', async (ruleSet, code) => {
  expect(await (await setUp()).register({ ...V1, ruleSet })).toBe(code);
});

it('finds a version without rules for a request with an empty rule set', async () => {
  const { register, call } = await setUp();
  const empty = { ruleSet: { domainRules: [] } };
  const owned = { ...V2, metadata: { properties: { owner: 'ann' } } };
  for (const request of [V1, owned]) await register(request);
  expect(await call('POST', '/subjects/s', { ...V1, ...empty })).toMatchObject({ version: 1 });
  expect(await register({ ...owned, ...empty })).toMatchObject({ version: 2 });
  await register({ ruleSet: ENCRYPTION });
  expect(await register({ ...owned, ...empty })).toMatchObject({ version: 4 });
});

it('does not return an older version whose rules are turned off', async () => {
  const { register } = await setUp();
  await register({ ...V1, ruleSet: { ...ENCRYPTION, enableAt: 'NONE' } });
  await register({ ...V2, ruleSet: ENCRYPTION });
  expect(await register(V1)).toMatchObject({ version: 3 });
});

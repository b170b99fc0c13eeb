/** The expected GUIDs are those of Confluent's registry 8.3. */
import { expect, it } from 'vitest';
import { guidOf } from '../../../../src/addons/registry/store/identity.ts';
import { avroRecord } from '../../../support/schema-registry.ts';

const ENCRYPT = { type: 'ENCRYPT', tags: ['Z', 'A'], params: { z: '1', 10: 'x', 9: 'y' }, onFailure: 'ERROR,NONE' };
const DISABLED = { name: 'c', doc: 'é', kind: 'CONDITION', mode: 'WRITE', type: 'CEL', expr: 'true', disabled: true };
const MIGRATION = { name: 'm', mode: 'UPGRADE', type: 'JSONATA', expr: '$' };

it.each([
  ['538fba20-91c8-044b-a8f6-4b4b84dd3184', {}],
  ['8f6c7a0d-bc64-a491-c4e5-8a4f20f82da2', { domainRules: [{ name: 'e', ...ENCRYPT }] }],
  ['02144aec-60df-b1f4-9bb5-bca0dff9387d', { encodingRules: [{ name: 'p', ...ENCRYPT }] }],
  [
    '941bb6cb-7d74-f70d-f561-5d4a4a5c6f8e',
    { enableAt: 'CLIENT', domainRules: [DISABLED], migrationRules: [MIGRATION] },
  ],
])('gives a schema with rules the GUID %s', (guid, ruleSet) => {
  expect(guidOf({ schemaType: 'AVRO', schema: avroRecord('R', 'a:int'), ruleSet })).toBe(guid);
});

import { expect, it } from 'vitest';
import { checkWriteRules } from '../../src/schemas/rules.ts';

const CONDITION = { name: 'positive', kind: 'CONDITION', mode: 'WRITE', type: 'CEL' };

it.each([
  ['an encryption', { domainRules: [{ name: 'r', type: 'ENCRYPT' }] }],
  ['an encryption whose failure is ignored', { domainRules: [{ name: 'r', type: 'ENCRYPT', onFailure: 'NONE' }] }],
  ['a masking transformation', { domainRules: [{ name: 'r', mode: 'WRITE', type: 'CEL_FIELD' }] }],
  ['a condition', { domainRules: [CONDITION], enableAt: 'CLIENT' }],
  ['an encoding', { encodingRules: [{ name: 'r', type: 'CUSTOM' }] }],
  ['a malformed rule', { domainRules: 'r' }],
])('rejects a write under %s', (_, ruleSet) => {
  expect(() => checkWriteRules(ruleSet, 'schema 1')).toThrow(
    /^schema 1 has the \w+ rule '\w*', which kts cannot apply$/,
  );
});

it.each([
  ['no rules', null],
  ['a disabled rule', { domainRules: [{ ...CONDITION, disabled: true }] }],
  ['a rule for readers', { domainRules: [{ ...CONDITION, mode: 'READ' }] }],
  ['a condition without actions', { domainRules: [{ ...CONDITION, onFailure: 'NONE' }] }],
  ['a migration', { migrationRules: [{ name: 'r', mode: 'UPGRADE', type: 'JSONATA' }] }],
  ['rules that a gateway applies', { domainRules: [CONDITION], enableAt: 'GATEWAY' }],
])('permits a write under %s', (_, ruleSet) => {
  expect(() => checkWriteRules(ruleSet, 'schema 1')).not.toThrow();
});

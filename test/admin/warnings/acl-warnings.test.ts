/** The warnings about ACLs whose resource name matches nothing. */
import { expect, it } from 'vitest';
import { aclWarnings } from '../../../src/admin/warnings/acl-warnings.ts';

it.each([
  ['TOPIC', 'payroll.*', ['literal-asterisk']],
  ['TOPIC', 'payroll,bonus', ['topic-name']],
  ['TOPIC', '^payroll.+', ['topic-name']],
  ['TOPIC', 'payroll.eu-1_a', []],
  ['TOPIC', '*', []],
  ['GROUP', 'payroll,bonus', []],
] as const)('checks the %s name %s', (type, name, kinds) => {
  const warnings = aclWarnings([{ resource: { type, name, pattern: 'LITERAL' }, entries: [] }]);
  expect(warnings.map(({ kind }) => kind)).toEqual(kinds);
});

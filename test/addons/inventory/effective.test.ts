import { expect, it } from 'vitest';
import { compareEffectiveValues } from '../../../src/addons/inventory/effective.ts';

const TIMEOUT = 'transaction.max.timeout.ms';
const OPEN = 'allow.everyone.if.no.acl.found';
const SECURED = { 'authorizer.class.name': 'StandardAuthorizer' };

it.each([
  ['a raised limit that the target lacks', { [TIMEOUT]: '3600000' }, { [TIMEOUT]: '900000' }, [`needed ${TIMEOUT}`]],
  ['a limit that the target has lowered', { [TIMEOUT]: '900000' }, { [TIMEOUT]: '60000' }, [`optional ${TIMEOUT}`]],
  ['a higher limit in the target', { [TIMEOUT]: '900000' }, { [TIMEOUT]: '3600000' }, []],
  ['a config that the target does not describe', { [TIMEOUT]: '3600000' }, {}, []],
  ['other partitions', { 'num.partitions': '6' }, { 'num.partitions': '1' }, ['optional num.partitions']],
  ['a target that needs ACLs', { ...SECURED, [OPEN]: 'true' }, SECURED, [`optional ${OPEN}`]],
  ['a value that Kafka hides', { ...SECURED, [OPEN]: null }, SECURED, [`optional ${OPEN}`]],
  ['a target without an authorizer', SECURED, {}, [`optional ${OPEN}`]],
  ['two open clusters', {}, { ...SECURED, [OPEN]: 'true' }, []],
])('compares %s', (_name, source, target, expected) => {
  const { settable, missing } = compareEffectiveValues(source, target, 'do without');
  expect(missing.map(({ items, isOptional }) => `${isOptional ? 'optional' : 'needed'} ${items}`)).toEqual(expected);
  expect(settable).toEqual({});
});

it('only ever raises the message size', () => {
  const compare = (source: string, target: string) =>
    compareEffectiveValues({ 'message.max.bytes': source }, { 'message.max.bytes': target }, '').settable;
  expect([compare('9', '5'), compare('5', '9')]).toEqual([{ 'message.max.bytes': '9' }, {}]);
});

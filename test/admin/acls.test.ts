/** ACLs as data: what a resource can be asked for, what clients need, and how a list is put in order. */
import { describe, expect, it } from 'vitest';
import { aclsByResource, filtersOf, operationsOfRoles, unsupportedAcl } from '../../src/admin/acls.ts';
import type { AclEntry, AclResource } from '../../src/client/admin/acls.ts';

const resource = (type: AclResource['type'], name = 'x'): AclResource => ({ type, name, pattern: 'LITERAL' });
const entry = (operation: AclEntry['operation'], principal = 'User:a'): AclEntry => {
  return { principal, host: '*', operation, permission: 'ALLOW' };
};

it('an operation belongs to some resources only, and All to each of them', () => {
  const topic = { resource: resource('TOPIC'), entries: [entry('READ'), entry('ALL')] };
  const cluster = { resource: resource('CLUSTER'), entries: [entry('ALL'), entry('READ')] };
  expect(unsupportedAcl([topic])).toBeUndefined();
  expect(unsupportedAcl([])).toBeUndefined();
  expect(unsupportedAcl([topic, cluster])).toEqual({ type: 'CLUSTER', operation: 'READ' });
});

describe('what clients need', () => {
  const both = { producer: true, consumer: true, idempotent: false };

  it.each([
    ['TOPIC', both, ['DESCRIBE', 'READ', 'WRITE', 'CREATE']],
    ['TOPIC', { ...both, producer: false }, ['DESCRIBE', 'READ']],
    ['GROUP', { ...both, consumer: false }, []],
    ['CLUSTER', both, []],
    ['CLUSTER', { ...both, idempotent: true }, ['IDEMPOTENT_WRITE']],
    ['CLUSTER', { producer: false, consumer: true, idempotent: true }, []],
  ] as const)('of a %s, as %o: %o', (type, roles, operations) => {
    expect(operationsOfRoles(type, roles)).toEqual(operations);
  });
});

it('a list has each resource and each entry once, in one order', () => {
  const acls = [
    { resource: resource('TOPIC', 'b'), entry: entry('WRITE') },
    { resource: resource('TOPIC', 'a'), entry: entry('READ', 'User:b') },
    { resource: resource('GROUP', 'z'), entry: entry('READ') },
    { resource: resource('TOPIC', 'a'), entry: entry('READ', 'User:a') },
    { resource: resource('TOPIC', 'a'), entry: entry('READ', 'User:b') },
  ];
  const groups = aclsByResource(acls);
  expect(groups.map((one) => `${one.resource.name} ${one.entries.map(({ principal }) => principal)}`)).toEqual([
    'z User:a',
    'a User:a,User:b',
    'b User:a',
  ]);
  expect(aclsByResource(acls.toReversed())).toEqual(groups);
});

it('a resource without entries is removed as a whole', () => {
  const topic = resource('TOPIC');
  expect(filtersOf({ resource: topic, entries: [] })).toEqual([{ resource: topic }]);
  expect(filtersOf({ resource: topic, entries: [entry('READ')] })).toEqual([{ resource: topic, entry: entry('READ') }]);
});

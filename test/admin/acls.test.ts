/** The operations that each resource type supports, the permissions that clients need, and the sorting of ACLs. */
import { describe, expect, it } from 'vitest';
import { aclsByResource, filtersOf, operationsOfRoles, unsupportedAcl } from '../../src/admin/acls.ts';
import type { AclEntry, AclResource } from '../../src/client/admin/acls.ts';

const resource = (type: AclResource['type'], name = 'x'): AclResource => ({ type, name, pattern: 'LITERAL' });
const entry = (operation: AclEntry['operation'], principal = 'User:a'): AclEntry => {
  return { principal, host: '*', operation, permission: 'ALLOW' };
};

it('restricts each operation to certain resource types, and allows ALL on every type', () => {
  const topic = { resource: resource('TOPIC'), entries: [entry('READ'), entry('ALL')] };
  const cluster = { resource: resource('CLUSTER'), entries: [entry('ALL'), entry('READ')] };
  expect(unsupportedAcl([topic])).toBeUndefined();
  expect(unsupportedAcl([])).toBeUndefined();
  expect(unsupportedAcl([topic, cluster])).toEqual({ type: 'CLUSTER', operation: 'READ' });
});

describe('the permissions that clients need', () => {
  const both = { producer: true, consumer: true, idempotent: false };

  it.each([
    ['TOPIC', both, ['DESCRIBE', 'READ', 'WRITE', 'CREATE']],
    ['TOPIC', { ...both, producer: false }, ['DESCRIBE', 'READ']],
    ['GROUP', { ...both, consumer: false }, []],
    ['CLUSTER', both, []],
    ['CLUSTER', { ...both, idempotent: true }, ['IDEMPOTENT_WRITE']],
    ['CLUSTER', { producer: false, consumer: true, idempotent: true }, []],
  ] as const)('on a %s, as %o: %o', (type, roles, operations) => {
    expect(operationsOfRoles(type, roles)).toEqual(operations);
  });
});

it('groups ACLs by resource, sorted and without duplicates', () => {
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

it('removes all ACLs of a resource that is given without entries', () => {
  const topic = resource('TOPIC');
  expect(filtersOf({ resource: topic, entries: [] })).toEqual([{ resource: topic }]);
  expect(filtersOf({ resource: topic, entries: [entry('READ')] })).toEqual([{ resource: topic, entry: entry('READ') }]);
});

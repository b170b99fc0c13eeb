/** The ACLs that a restore creates, for renamed topics and for a point in time. */
import { expect, it } from 'vitest';
import { planAcls } from '../../../../src/addons/backup/restore/acls.ts';
import { RestorePoint } from '../../../../src/addons/backup/restore/restore-point.ts';
import { Run } from '../../../../src/addons/backup/run.ts';
import type { Manifest } from '../../../../src/addons/backup/store/manifest.ts';
import type { Acl } from '../../../../src/client/admin/acls.ts';

/** A name that ends with a dot is a prefix. */
const aclOf =
  (permission: 'ALLOW' | 'DENY') =>
  (name: string, principal = 'User:eve'): Acl => ({
    resource: { type: 'TOPIC', name, pattern: name.endsWith('.') ? 'PREFIXED' : 'LITERAL' },
    entry: { principal, host: '*', operation: 'READ', permission },
  });
const [allow, deny] = [aclOf('ALLOW'), aclOf('DENY')];

function plan(acls: Acl[], names: Record<string, string>, present: Acl[] = []) {
  const run = new Run({ directory: 'unused' });
  const steps = planAcls(acls, present, new Map(Object.entries(names)), run);
  const [denials, others] = steps.map((step) => step.map((change) => change.type === 'createAcl' && change.acl));
  return { denials, others, warnings: run.warnings };
}

it('creates only missing ACLs, and the denials in a step before the others', () => {
  expect(plan([allow('*'), deny('a'), allow('b')], { a: 'a', b: 'b' }, [allow('b')])).toEqual({
    denials: [deny('a')],
    others: [allow('*')],
    warnings: [],
  });
});

it('extends a denial to the new name of a topic, and keeps it for the old name', () => {
  const { denials } = plan([allow('*'), deny('hr.'), deny('a')], { 'hr.pay': 'pay', 'hr.x': 'hr.y', a: 'b' });
  expect(denials).toEqual([deny('hr.'), deny('pay'), deny('a'), deny('b')]);
});

it('does not give a renamed topic the permissions of the topic that had its name', () => {
  expect(plan([allow('a', 'User:ann'), allow('b')], { a: 'b' }).others).toEqual([allow('b', 'User:ann')]);
});

it('warns if a new name has a prefix that allows more', () => {
  expect(plan([allow('open.')], { pay: 'open.pay', 'open.a': 'open.b' }).warnings).toEqual([
    'prefixed ACLs that did not cover the old name allow access to topic open.pay',
  ]);
});

it('takes the denials of both backups around a point in time', () => {
  const manifest = (id: number, acls: Acl[]): Manifest => ({
    ...{ id, full: id, previous: null, clusterId: null, atMs: id * 10, records: { salt: '', bytes: 0, count: 0 } },
    ...{ schemas: null, topics: [], groups: [], acls, gaps: [], omissions: [] },
  });
  const point = new RestorePoint(manifest(2, [allow('*')]), manifest(1, [allow('revoked'), deny('gone')]), 15);
  expect(point.acls()).toEqual([allow('*'), deny('gone')]);
});

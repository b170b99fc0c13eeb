/** A denied topic is told apart from one that was deleted while the client had no permission for its name. */
import { expect, it } from 'vitest';
import { type Acl, createAcls } from '../../../src/client/admin/acls.ts';
import { backups } from '../backup/support/backups.ts';
import { eventually } from '../testing/support/shared-cluster.ts';

const { source, target, start, backUp, deleteTopic, topicsOf } = await backups({
  properties: {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  },
});

const denial = (name: string): Acl => ({
  resource: { type: 'TOPIC', name, pattern: 'LITERAL' },
  entry: { principal: 'User:*', host: '*', operation: 'ALL', permission: 'DENY' },
});

it('reports only the denied topic that still exists', async () => {
  await source.cluster.createTopics({ deleted: { records: ['a'] }, hidden: { records: ['a'] } });
  const first = start();
  await Promise.all([backUp(), ...['deleted', 'hidden'].map((name) => target.cluster.waitForRecords(name, 1))]);
  await first.stop();
  await deleteTopic('deleted');
  await createAcls(source.connect(), ['deleted', 'hidden'].map(denial));
  await eventually(() => topicsOf(source)).toEqual([]);
  await source.cluster.createTopics(['orders']);
  for (const full of [false, true])
    expect((await backUp({ full })).missing).toEqual([expect.stringContaining('topic hidden was not read')]);
  const mirror = start();
  await eventually(mirror.output).toContain('denies access to hidden');
  expect(mirror.output()).not.toContain('denies access to deleted');
});

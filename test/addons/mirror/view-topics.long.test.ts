/** A denied topic is told apart from one that was deleted while the client had no permission for its name. */
import { expect, it } from 'vitest';
import { findHidden, viewTopics } from '../../../src/addons/mirror/view-topics.ts';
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

it('does not take a topic whose denial has just ended for a deleted one', async () => {
  const names = ['allowed-again', 'removed', 'recreated'];
  await source.cluster.createTopics(names);
  const client = source.connect();
  const known = [...(await viewTopics(client)).values()].filter(({ name }) => names.includes(name));
  for (const name of ['removed', 'recreated']) await deleteTopic(name);
  await eventually(() => topicsOf(source)).not.toContain('recreated');
  await source.cluster.createTopics(['recreated']);
  expect((await findHidden(client, known)).map(({ name }) => name)).toEqual(['allowed-again']);
});

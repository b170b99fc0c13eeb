/** The mirroring of ACLs, which must never allow more in the target than the source does or did. */

import { expect, it } from 'vitest';
import { EVERYTHING } from '../../../../src/addons/mirror/settings.ts';
import { type Acl, createAcls, deleteAcls, describeAcls } from '../../../../src/client/admin/acls.ts';
import { deleteTopics } from '../../../../src/client/admin/topics.ts';
import { eventually } from '../../testing/support/shared-cluster.ts';
import { twoClusters } from '../support/two-clusters.ts';

const { source, target, start } = await twoClusters({
  properties: {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  },
});

/** The user's name says whether the ACL allows or denies. */
const aclOf = (user: string): Acl => ({
  resource: { type: 'TOPIC', name: 'orders', pattern: 'LITERAL' },
  entry: {
    principal: `User:${user}`,
    host: '*',
    operation: 'READ',
    permission: /denied/.test(user) ? 'DENY' : 'ALLOW',
  },
});
const usersIn = (value: unknown) =>
  Array.from(JSON.stringify(value).matchAll(/User:([\w-]+)/g), ([, user]) => user).sort();

it('revokes, denies, allows and lifts denials in this order, and keeps the ACLs that it has not created', async () => {
  const [from, to] = [source.connect(), target.connect()];
  const users = async (client: typeof from) => usersIn(await describeAcls(client));
  const old = ['both', 'old-allowed', 'old-denied'];
  await Promise.all([createAcls(from, old.map(aclOf)), createAcls(to, ['both', 'own'].map(aclOf))]);
  await eventually(() => users(to)).toEqual(['both', 'own']);
  const first = start({ hasAcls: true });
  await eventually(() => users(to)).toEqual([...old, 'own']);
  await first.stop();

  await Promise.all([deleteAcls(from, old.map(aclOf)), createAcls(from, ['new-allowed', 'new-denied'].map(aclOf))]);
  await eventually(() => users(from)).toEqual(['new-allowed', 'new-denied']);
  await target.cluster.clearRequests();
  start({ hasAcls: true });
  await eventually(() => users(to)).toEqual(['both', 'new-allowed', 'new-denied', 'own']);
  const requests = await target.cluster.requests({ api: ['CreateAcls', 'DeleteAcls'] });
  expect(requests.slice(0, 4).map(({ api, body }) => `${api} ${usersIn(body)}`)).toEqual([
    'DeleteAcls old-allowed',
    'CreateAcls new-denied',
    'CreateAcls new-allowed',
    'DeleteAcls old-denied',
  ]);
});

it('keeps the ACLs of a source that was rebuilt with the same cluster id, and follows its later revocations', async () => {
  const [from, to] = [source.connect(), target.connect()];
  const users = async () => usersIn(await describeAcls(to)).filter((user) => user?.startsWith('app'));
  await source.cluster.createTopics(['orders']);
  await createAcls(from, [aclOf('app-old')]);
  const first = start({ hasAcls: true });
  await eventually(users).toEqual(['app-old']);
  await first.stop();

  await Promise.all([deleteTopics(from, ['orders']), deleteAcls(from, [aclOf('app-old')])]);
  await Promise.all([source.cluster.createTopics(['orders']), createAcls(from, [aclOf('app-new')])]);
  const second = start({ hasAcls: true });
  await eventually(second.output).toContain('the target keeps 1 ACL of User:app-old');
  await eventually(users).toEqual(['app-new', 'app-old']);
  await deleteAcls(from, [aclOf('app-new')]);
  await eventually(users).toEqual(['app-old']);
});

it('revokes the ACLs of an application whose many topics are deleted with them', async () => {
  const [from, to] = [source.connect(), target.connect()];
  const users = async () => usersIn(await describeAcls(to));
  const topics = Array.from({ length: 10 }, (_, at) => `app-${at}`);
  const options = { hasAcls: true, selection: { ...EVERYTHING, topics: ['orders'] } };
  await source.cluster.createTopics([...topics, 'orders']);
  await createAcls(from, [aclOf('tenant')]);
  const first = start(options);
  await eventually(users).toContain('tenant');
  await first.stop();
  await Promise.all([deleteTopics(from, topics), deleteAcls(from, [aclOf('tenant')])]);
  start(options);
  await eventually(users).not.toContain('tenant');
});

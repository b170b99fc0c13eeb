/** Compares the access that the dashboard works out with what an authorizing broker reports to each principal. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { describeTopicAccess, TOPIC_OPERATIONS } from '../../../../../src/admin/topics/topic-access.ts';
import { type Acl, createAcls, describeAcls } from '../../../../../src/client/admin/acls.ts';
import { type Broker, startBroker } from '../../../../../src/entry/broker.ts';
import { connect } from '../../../../../src/entry/client.ts';
import { api } from '../../../../../src/network/api.ts';
import { metadataRequest, metadataResponse } from '../../../../../src/protocol/messages/metadata.ts';
import { Operation } from '../../../../../src/security/authorizer/acl.ts';
import { startSite } from '../access/support.ts';

const USERS = ['ann', 'bob', 'eve', 'stranger'];
const TOPICS = ['pay.in', 'pay.out', 'shop'];
const PASSWORDS = ['node', ...USERS].map((user) => `user_${user}="p"`).join(' ');
const RULES = [
  'ALLOW ann READ PREFIXED pay.',
  'DENY ann READ LITERAL pay.out',
  'ALLOW ann ALTER_CONFIGS LITERAL shop',
  'ALLOW bob ALL LITERAL *',
  'DENY bob DELETE PREFIXED pay',
  'DENY bob WRITE LITERAL pay.*',
  'DENY bob ALTER LITERAL shop 10.0.0.1',
  'ALLOW eve WRITE LITERAL pay.in 127.0.0.1',
  'ALLOW eve READ LITERAL pay.in localhost',
  'DENY eve ALL LITERAL shop',
  'ALLOW * READ LITERAL shop',
  'DENY * DESCRIBE_CONFIGS LITERAL pay.out 127.0.0.1',
];
const properties = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="p" ${PASSWORDS};`,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:node;User:ANONYMOUS',
};

let broker: Broker;
const connectAs = (username: string) =>
  connect({ bootstrapServers: broker.bootstrapServers, sasl: { mechanism: 'plain', username, password: 'p' } });

function aclOf(rule: string): Acl {
  const [permission, user, operation, pattern, name, host = '*'] = rule.split(' ');
  return {
    resource: { type: 'TOPIC', name, pattern },
    entry: { principal: `User:${user}`, host, operation, permission },
  } as Acl;
}

beforeAll(async () => {
  broker = await startBroker({ properties });
});

afterAll(() => broker?.stop());

it('says which settings of the authorizer are set, and agrees with the broker on every operation', async () => {
  await using node = connectAs('node');
  const { cluster } = node.admin;
  await node.createTopics(TOPICS.map((name) => ({ name, partitions: 1 })));
  expect(await describeTopicAccess(node.admin, 'shop')).toMatchObject({
    hasAuthorizer: true,
    principals: [],
    superUsers: 'set',
    allowEveryone: 'unset',
    customAuthorizer: null,
  });
  await createAcls(cluster, RULES.map(aclOf));
  await expect.poll(() => describeAcls(cluster), { timeout: 60_000 }).toHaveLength(RULES.length);
  for (const user of USERS) {
    await using client = connectAs(user);
    for (const name of TOPICS) {
      const request = { topics: [{ name }], allowAutoTopicCreation: false, includeTopicAuthorizedOperations: true };
      const [topic] = (
        await client.admin.cluster.call(api(metadataRequest, metadataResponse), request, { operation: 'metadata' })
      ).topics;
      const bits = topic?.errorCode === 0 ? topic.topicAuthorizedOperations : 0;
      const { principals } = await describeTopicAccess(node.admin, name);
      const row = principals.find(
        ({ principal, host }) => [`User:${user}`, 'User:*'].includes(principal) && ['127.0.0.1', '*'].includes(host),
      );
      const allowed = row?.decisions.flatMap(({ operation, result }) => (result === 'allowed' ? [operation] : []));
      expect(allowed, `${user} on ${name}`).toEqual(TOPIC_OPERATIONS.filter((one) => bits & (1 << Operation[one])));
    }
  }
  expect((await describeTopicAccess(node.admin, 'pay.in')).ineffective).toMatchObject([
    { entry: { host: 'localhost' } },
  ]);
});

it('fails for a client that may not describe ACLs, and does not guess settings that it may not read', async () => {
  await using node = connectAs('node');
  await using ann = connectAs('ann');
  await expect(describeTopicAccess(ann.admin, 'shop')).rejects.toMatchObject({
    errorName: 'CLUSTER_AUTHORIZATION_FAILED',
  });
  const { entry } = aclOf('ALLOW ann DESCRIBE');
  await createAcls(node.admin.cluster, [
    { resource: { type: 'CLUSTER', name: 'kafka-cluster', pattern: 'LITERAL' }, entry },
  ]);
  await expect
    .poll(() => describeTopicAccess(ann.admin, 'shop'), { timeout: 60_000 })
    .toMatchObject({ superUsers: 'unknown', allowEveryone: 'unknown' });
});

it('reports a cluster without an authorizer, and only to roles that may list ACLs', async () => {
  await using open = await startBroker();
  const settings = {
    bootstrapServers: open.bootstrapServers,
    requestTimeoutMs: 60_000,
    apiTimeoutMs: 60_000,
    bootstrapTimeoutMs: 60_000,
  };
  await using site = await startSite({ hasAccounts: true, clusters: [{ name: 'test', settings }] });
  await site.command('set-role shop --allow change --topics shop --groups shop');
  const call = async (role: string) => {
    const { stdout } = await site.command(`add-token ${role} --role ${role}`);
    return site.caller({ authorization: `Bearer ${stdout.trim()}` }).call('GET /clusters/test/topics/shop/access');
  };
  expect((await call('viewer')).json).toMatchObject({ hasAuthorizer: false });
  expect((await call('shop')).status).toBe(403);
});

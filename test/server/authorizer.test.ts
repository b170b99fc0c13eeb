/** ACLs on a running node: persisted across restarts, enforced on every listener, and logged. */
import { afterEach, describe, expect, it } from 'vitest';
import {
  allocateProducerIdsRequest,
  allocateProducerIdsResponse,
} from '../../src/protocol/messages/allocate-producer-ids.ts';
import { createAclsRequest, createAclsResponse } from '../../src/protocol/messages/create-acls.ts';
import { envelopeRequest, envelopeResponse } from '../../src/protocol/messages/envelope.ts';
import { Operation, PatternType, Permission, ResourceType } from '../../src/security/authorizer/acl.ts';
import { superUsersOf } from '../../src/server/listeners/node-authorizer.ts';
import { Home } from './node-harness.ts';

const AUTHORIZER = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' };
const TOPIC_FAILED = 29;
const CLUSTER_FAILED = 31;

const allowed = (resourceName: string, operation: number) => ({
  resourceType: ResourceType.TOPIC,
  resourceName,
  resourcePatternType: PatternType.PREFIXED,
  principal: 'User:ANONYMOUS',
  host: '127.0.0.0/8',
  operation,
  permissionType: Permission.ALLOW,
});

let home: Home;
afterEach(() => home.remove());

describe('a node with an authorizer', () => {
  it('allows exactly what the ACLs allow, also after a restart', async () => {
    home = new Home({ properties: AUTHORIZER });
    const open = await home.start({ 'super.users': 'User:ANONYMOUS' });
    for (const topic of ['mine', 'mine-too', 'other']) await open.createTopic(topic);
    const creations = [allowed('mine', Operation.WRITE), allowed('mine-', Operation.READ)];
    const { results } = await open.call(createAclsRequest, createAclsResponse, 3, { creations });
    expect(results.map(({ errorCode }) => errorCode)).toEqual([0, 0]);
    await open.stop();

    const node = await home.start({ 'super.users': 'User:admin' });
    expect(await node.produce('mine-too', ['a'])).toBe(0);
    expect(await node.read('mine-too')).toEqual({ errorCode: 0, values: ['a'] });
    expect(await node.produce('mine', ['a'])).toBe(0);
    expect(await node.read('mine')).toMatchObject({ errorCode: TOPIC_FAILED });
    expect(await node.produce('other', ['a'])).toBe(TOPIC_FAILED);
    const { results: rejected } = await node.call(createAclsRequest, createAclsResponse, 3, { creations });
    expect(rejected.map(({ errorCode }) => errorCode)).toEqual([CLUSTER_FAILED, CLUSTER_FAILED]);
    const denial =
      /INFO Principal = User:ANONYMOUS is Denied operation = WRITE from host = 127\.0\.0\.1 on resource = /;
    expect(node.lines.some((line) => denial.test(line) && line.includes('Topic:LITERAL:other'))).toBe(true);

    // A client on the controller listener cannot impersonate a node or another client.
    const controller = await node.connect(node.controllerPort);
    const asBroker = { brokerId: 1, brokerEpoch: 0 };
    const block = await controller.send(allocateProducerIdsRequest, allocateProducerIdsResponse, 0, asBroker);
    expect(block.errorCode).toBe(CLUSTER_FAILED);
    const envelope = { requestData: Buffer.alloc(8), requestPrincipal: null, clientHostAddress: Buffer.alloc(4) };
    const inner = await controller.send(envelopeRequest, envelopeResponse, 0, envelope);
    expect(inner.errorCode).toBe(CLUSTER_FAILED);
    controller.close();
  });

  it('matches super users by their full names', () => {
    home = new Home({ formatted: false });
    expect([...superUsersOf(' User:alice; User:CN=bob,O=kts;; ')]).toEqual(['User:alice', 'User:CN=bob,O=kts']);
    expect(() => superUsersOf('alice')).toThrow('super.users entry alice has no principal type');
  });
});

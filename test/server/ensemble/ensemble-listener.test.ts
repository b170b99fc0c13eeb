import { expect, it } from 'vitest';
import { controllerHandlers } from '../../../src/controller/handlers/controller-handlers.ts';
import { ApiKey } from '../../../src/protocol/apis.ts';
import { ALLOW_ALL, Authorization } from '../../../src/security/authorizer/authorization.ts';
import { ensembleListener } from '../../../src/server/ensemble/ensemble-listener.ts';
import { Harness } from '../../controller/harness.ts';

const BOB = { apiKey: ApiKey.DescribeCluster, principal: { type: 'User', name: 'bob' }, clientAddress: '127.0.0.1' };

it.each([1, 2])('lists nodes only for authorized clients: endpoint type %i', async (endpointType) => {
  const { controller, raft } = await Harness.started();
  const ask = (authorization: Authorization) => {
    const deps = { controller, raft, authorization, node: null };
    const rows = ensembleListener.controllerRows(controllerHandlers(deps), deps);
    return rows.find(({ apiKey }) => apiKey === BOB.apiKey)?.handle({ endpointType } as never, BOB as never);
  };
  expect(ask(ALLOW_ALL)).toMatchObject({ errorCode: 0, endpointType, brokers: [] });
  const nothing = { authorize: () => false, authorizeByResourceType: () => false };
  expect(() => ask(new Authorization(nothing))).toThrow('Request DescribeCluster of User:bob needs ALTER');
});

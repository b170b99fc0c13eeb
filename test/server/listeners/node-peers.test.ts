import { expect, it } from 'vitest';
import { ALLOW_ALL, Authorization } from '../../../src/security/authorizer/authorization.ts';
import { ANONYMOUS } from '../../../src/security/principal.ts';
import { peerNodeId } from '../../../src/server/listeners/node-peers.ts';

const peer = (clientId: string | null) => ({ clientId, principal: ANONYMOUS, clientAddress: '10.0.0.1' });

it.each([
  ['0', 0],
  ['broker-2-fetcher-0', 2],
  ['broker-3-txn-marker-sender', 3],
  ['AddPartitionsManager-client-4', 4],
  ['raft-client-5', 5],
  ['my-broker-2-fetcher-0', null],
  ['producer-1', null],
  [null, null],
])('takes the client id %s for node %s', (clientId, nodeId) => {
  expect(peerNodeId(peer(clientId), ALLOW_ALL)).toBe(nodeId);
});

it('does not believe a user who may not act as a node', () => {
  const denyAll = new Authorization({ authorize: () => false, authorizeByResourceType: () => false });
  expect(peerNodeId(peer('broker-2-fetcher-0'), denyAll)).toBeNull();
});

import { expect, it } from 'vitest';
import { BrokerRequests } from '../../src/broker/broker-requests.ts';
import { api } from '../../src/network/api.ts';
import { PLAINTEXT } from '../../src/network/client/channel-security.ts';
import type { Link, LinkOptions } from '../../src/network/client/link.ts';
import {
  addPartitionsToTxnRequest,
  addPartitionsToTxnResponse,
} from '../../src/protocol/messages/add-partitions-to-txn.ts';
import { writeTxnMarkersRequest, writeTxnMarkersResponse } from '../../src/protocol/messages/write-txn-markers.ts';
import { nodeRuntime } from '../../src/runtime/node/node-runtime.ts';

const MARKERS = { api: api(writeTxnMarkersRequest, writeTxnMarkersResponse), oldestVersion: 1 };
const ADD_PARTITIONS = { api: api(addPartitionsToTxnRequest, addPartitionsToTxnResponse), oldestVersion: 4 };

it('does not block other requests behind markers that are waiting to commit', async () => {
  const markers = Promise.withResolvers<unknown>();
  // Like a real broker, handle one request at a time per connection.
  const openLink = async ({ address }: LinkOptions): Promise<Link> => {
    let before: Promise<unknown> = Promise.resolve();
    const send = (of: { readonly request: { readonly name: string } }) => {
      before = before.then(() => (of.request.name === writeTxnMarkersRequest.name ? markers.promise : {}));
      return before;
    };
    return { address, isOpen: true, version: () => 5, send, close: () => {} } as unknown as Link;
  };
  const requests = new BrokerRequests({
    nodeId: 1,
    runtime: nodeRuntime,
    security: PLAINTEXT,
    openLink,
    endpointOf: () => ({ host: 'other', port: 9092 }),
    timeoutMs: () => 1_000,
  });
  const written = requests.send(2, MARKERS, { markers: [] });
  expect(await requests.send(2, ADD_PARTITIONS, { transactions: [] } as never)).toEqual({});
  markers.resolve({});
  await written;
  requests.close();
});

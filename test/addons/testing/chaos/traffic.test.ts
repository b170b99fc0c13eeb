import { expect, it } from 'vitest';
import type { LoggedRequest } from '../../../../src/addons/testing/api/request-types.ts';
import { Traffic } from '../../../../src/addons/testing/chaos/traffic.ts';

it.each([
  ['AddOffsetsToTxn Metadata', true],
  ['AddOffsetsToTxn TxnOffsetCommit', false],
  ['AddOffsetsToTxn InitProducerId', false],
  ['AddOffsetsToTxn:PRODUCER_FENCED', false],
  ['Metadata', false],
])('decides whether a hang after %s is inside the client: %s', (requests, expected) => {
  const traffic = new Traffic({ input: 'orders', output: 'invoices' }, new Set());
  for (const [api, ...errors] of requests.split(' ').map((request) => request.split(':')))
    traffic.add({ api, errors, outcome: 'responded' } as unknown as LoggedRequest);
  expect(traffic.owesOffsets).toBe(expected);
});

/** Requests for APIs whose code is still being loaded. */
import { beforeEach, expect, it } from 'vitest';
import { ApiTable } from '../../../src/network/server/api-table.ts';
import { type Api, ApiKey, apiOf } from '../../../src/protocol/apis.ts';
import { decodeResponseFrame } from '../../../src/protocol/frames.ts';
import { apiVersionsResponse } from '../../../src/protocol/messages/api-versions.ts';
import type { MemoryClient } from '../../support/memory-sockets.ts';
import {
  apiVersionsFrame,
  idsOf,
  listFrame,
  produceFrame,
  ServerHarness,
  settled,
  testTable,
} from './server-harness.ts';

const PORT = 9999;
const ROWS = [...testTable(() => {}).values()];
const LIST = apiOf(ApiKey.ListGroups) as Api;

let h: ServerHarness;

beforeEach(async () => {
  h = new ServerHarness();
  await h.serve();
});

async function serve(table: ApiTable): Promise<MemoryClient> {
  await h.server.listen({ name: 'LATER', host: '127.0.0.1', port: PORT, table });
  return h.dial(undefined, PORT);
}

function advertised(client: MemoryClient): number[] {
  client.send(apiVersionsFrame(9, 0));
  const [frame] = client.frames();
  return decodeResponseFrame(apiVersionsResponse, 0, frame as Buffer).body.apiKeys.map(({ apiKey }) => apiKey);
}

const rowsOf = (key: number) => ROWS.filter(({ apiKey }) => apiKey === key);

it('wait for the API, block later requests, and complete in order', async () => {
  const table = new ApiTable(rowsOf(ApiKey.Produce));
  table.announce([LIST]);
  const client = await serve(table);
  expect(advertised(client)).toEqual([ApiKey.Produce, ApiKey.ListGroups, ApiKey.ApiVersions]);
  client.send(Buffer.concat([produceFrame(1), listFrame(2), listFrame(3), produceFrame(4)]));
  await settled();
  expect(idsOf(client.frames())).toEqual([1]);
  table.add(rowsOf(ApiKey.ListGroups));
  await settled();
  expect(idsOf(client.frames())).toEqual([2, 3, 4]);
  expect(h.server.memory.requests.bytes).toBe(0);
});

it('close the connection while the broker is not serving', async () => {
  const table = new ApiTable(rowsOf(ApiKey.Produce), () => Promise.resolve(false));
  table.announce([LIST]);
  const client = await serve(table);
  client.send(Buffer.concat([produceFrame(1), listFrame(2)]));
  await settled();
  expect(idsOf(client.frames())).toEqual([1]);
  expect(client.isClosed).toBe(true);
});

it('close the connection if an announced API is never added', async () => {
  const table = new ApiTable(rowsOf(ApiKey.Produce));
  table.announce([LIST]);
  const client = await serve(table);
  client.send(listFrame(1));
  await settled();
  expect(client.isClosed).toBe(false);
  table.complete();
  await settled();
  expect(client.isClosed).toBe(true);
  expect(advertised(h.dial(undefined, PORT))).toEqual([ApiKey.Produce, ApiKey.ApiVersions]);
});

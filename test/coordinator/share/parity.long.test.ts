/** Compares the responses and records for thousands of requests with those recorded from Kafka's share coordinator. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { shareStateRows } from '../../../src/broker/handlers/share/share-state-rows.ts';
import type { RequestContext } from '../../../src/network/server/handler.ts';
import { decodeMessage, encodeMessage } from '../../../src/protocol/codec.ts';
import { ALLOW_ALL } from '../../../src/security/authorizer/authorization.ts';
import { allRecords, startCoordinator, T, U } from './harness.ts';
import { recordText, run, UPDATES_PER_SNAPSHOT } from './parity/scenario.ts';

const recorded = (name: string) =>
  readFileSync(path.join(import.meta.dirname, 'parity', `${name}.txt`), 'utf8')
    .trimEnd()
    .split('\n');

it('responds and writes records like Kafka', async () => {
  const config = { updatesPerSnapshot: UPDATES_PER_SNAPSHOT };
  const harness = await startCoordinator({ config, partitions: 1 });
  const rows = shareStateRows({ coordinator: harness.coordinator, authorization: ALLOW_ALL });
  const topicIds = [T, U, 'AAAAAAAAAAAAAAAAAAAAdg'];
  const responses = await run({
    topicIds,
    send: async (request, response, apiVersion, body) => {
      const row = rows.find(({ apiKey }) => apiKey === request.apiKey);
      const decoded = decodeMessage(request, apiVersion, encodeMessage(request, apiVersion, body as never));
      const reply = await row?.handle(decoded as never, { apiVersion } as RequestContext);
      return decodeMessage(response, apiVersion, encodeMessage(response, apiVersion, reply as never)) as never;
    },
  });
  expect(responses).toEqual(recorded('responses'));
  expect(allRecords(harness, 0).map((record) => recordText(record, topicIds))).toEqual(recorded('records'));
});

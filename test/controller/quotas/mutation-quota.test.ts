/** The quota on creating and deleting topics (KIP-599). */
import { beforeEach, expect, it } from 'vitest';
import { controllerHandlers } from '../../../src/controller/handlers/controller-handlers.ts';
import { ClientQuotas } from '../../../src/network/quotas/client-quotas.ts';
import type { ApiRow } from '../../../src/network/server/handler.ts';
import { ALLOW_ALL } from '../../../src/security/authorizer/authorization.ts';
import { ANONYMOUS } from '../../../src/security/principal.ts';
import { Harness } from '../harness.ts';

const [CREATE_TOPICS, DELETE_TOPICS, CREATE_PARTITIONS] = [19, 20, 37];
const THROTTLED = 'The throttling quota has been exceeded.';

let harness: Harness;
let rows: ReadonlyMap<number, ApiRow>;

beforeEach(async () => {
  harness = await Harness.started();
  await harness.join(1);
  const windows = { samples: 2, windowMs: 1000 };
  const quotas = new ClientQuotas({ clock: harness.time, windows, controllerWindows: windows });
  const entity = [{ entityType: 'user', entityName: null }];
  quotas.update([{ entity, key: 'controller_mutation_rate', value: 1 }]);
  const { controller, raft } = harness;
  const handlers = controllerHandlers({ controller, raft, authorization: ALLOW_ALL, node: null, quotas });
  rows = new Map(handlers.map((row) => [row.apiKey, row]));
});

type Results = readonly { readonly errorMessage: string | null }[];

interface Answer {
  readonly throttleTimeMs: number;
  readonly topics?: Results;
  readonly results?: Results;
  readonly responses?: Results;
}

/** Returns each topic's result and the throttle time. */
async function ask(apiKey: number, apiVersion: number, request: object): Promise<[number, ...(string | null)[]]> {
  const context = { apiKey, apiVersion, clientId: 'c', principal: ANONYMOUS, onConnectionClosed: () => () => {} };
  const response = (await rows.get(apiKey)?.handle(request as never, context as never)) as Answer;
  const results = response.topics ?? response.results ?? response.responses ?? [];
  return [response.throttleTimeMs, ...results.map(({ errorMessage }) => errorMessage)];
}

const create = (version: number, name: string, numPartitions: number) =>
  ask(CREATE_TOPICS, version, {
    topics: [{ name, numPartitions, replicationFactor: 1, assignments: [], configs: [] }],
    timeoutMs: 1,
    validateOnly: false,
  });
const addPartition = (version: number, name: string, count: number) =>
  ask(CREATE_PARTITIONS, version, { topics: [{ name, count, assignments: null }], timeoutMs: 1, validateOnly: false });
const deleteTopic = (name: string) => ask(DELETE_TOPICS, 5, { topicNames: [name], topics: [], timeoutMs: 1 });

it('lets one request overdraw the quota and rejects later ones until it recovers', async () => {
  expect(await create(7, 'a', 5)).toEqual([0, null]);
  expect(await create(7, 'b', 1)).toEqual([3000, THROTTLED]);
  expect(await addPartition(3, 'a', 6)).toEqual([3000, THROTTLED]);
  expect(await deleteTopic('a')).toEqual([3000, THROTTLED]);
  expect(harness.controller.image.topics.byName('b')).toBeUndefined();
  harness.time.advance(3000);
  expect(await deleteTopic('a')).toEqual([0, null]);
});

it('serves and throttles clients that do not support the error', async () => {
  expect(await create(5, 'a', 5)).toEqual([3000, null]);
  expect(await addPartition(2, 'a', 6)).toEqual([4000, null]);
  expect(harness.controller.image.topics.byName('a')?.partitions).toHaveLength(6);
});

/** Code that a node loads after startup, for clients that send requests immediately. */
import { afterAll, describe, expect, it } from 'vitest';
import { advertisedApis } from '../../src/broker/handlers/startup-apis.ts';
import { CONTROLLER_APIS } from '../../src/controller/handlers/startup-apis.ts';
import { type Api, ApiKey } from '../../src/protocol/apis.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { apiVersionsRequest, apiVersionsResponse } from '../../src/protocol/messages/api-versions.ts';
import { findCoordinatorRequest, findCoordinatorResponse } from '../../src/protocol/messages/find-coordinator.ts';
import { offsetCommitRequest, offsetCommitResponse } from '../../src/protocol/messages/offset-commit.ts';
import { offsetFetchRequest, offsetFetchResponse } from '../../src/protocol/messages/offset-fetch.ts';
import { Home, type TestNode } from './node-harness.ts';

const home = new Home({ properties: { 'offsets.topic.num.partitions': '1' } });

afterAll(() => home.remove());

const advertised = async (node: TestNode) =>
  (await node.call(apiVersionsRequest, apiVersionsResponse, 0, {})).apiKeys.map(({ apiKey }) => apiKey);

/** Retries until the group's coordinator has loaded its partition. */
async function whenCoordinated<T>(ask: () => Promise<T>, codeOf: (response: T) => number | undefined): Promise<T> {
  const again: readonly unknown[] = [
    ErrorCode.COORDINATOR_NOT_AVAILABLE,
    ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
    ErrorCode.NOT_COORDINATOR,
  ];
  for (;;) {
    const response = await ask();
    if (!again.includes(codeOf(response))) return response;
  }
}

const find = (node: TestNode) =>
  whenCoordinated(
    () => node.call(findCoordinatorRequest, findCoordinatorResponse, 3, { key: 'g', keyType: 0 }),
    ({ errorCode }) => errorCode,
  );

describe('a node that has just started', () => {
  it('advertises all the APIs that it serves once its code is loaded', async () => {
    const node = await home.start();
    // This row is among the last to load.
    await node.call(findCoordinatorRequest, findCoordinatorResponse, 3, { key: 'g', keyType: 0 });
    const named = (apis: readonly Api[]) => [ApiKey.ApiVersions, ...apis.map(({ key }) => key)].sort((a, b) => a - b);
    const why = 'startup-apis.ts must list the APIs that have no row';
    expect(await advertised(node), why).toEqual(named(advertisedApis(home.config())));
    const controller = await node.connect(node.controllerPort);
    const { apiKeys } = await controller.send(apiVersionsRequest, apiVersionsResponse, 0, {});
    controller.close();
    expect(
      apiKeys.map(({ apiKey }) => apiKey),
      why,
    ).toEqual(named(CONTROLLER_APIS));
    await node.stop();
  });

  it('returns the offsets of its groups', async () => {
    const node = await home.start();
    await node.createTopic('t');
    expect((await find(node)).errorCode).toBe(0);
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset: 7, committedMetadata: '' }] }];
    const committed = await whenCoordinated(
      () => node.call(offsetCommitRequest, offsetCommitResponse, 8, { groupId: 'g', memberId: '', topics }),
      (response) => response.topics[0]?.partitions[0]?.errorCode,
    );
    expect(committed.topics[0]?.partitions[0]?.errorCode).toBe(0);
    await node.stop();
    const restarted = await home.start();
    const fetched = await whenCoordinated(
      () =>
        restarted.call(offsetFetchRequest, offsetFetchResponse, 7, {
          groupId: 'g',
          topics: [{ name: 't', partitionIndexes: [0] }],
        }),
      ({ errorCode }) => errorCode,
    );
    expect(fetched.topics[0]?.partitions[0]?.committedOffset).toBe(7);
    await restarted.stop();
  });

  it('can be stopped while it loads', async () => {
    const node = await home.start();
    await node.stop();
    expect(node.fatal).toEqual([]);
  });
});

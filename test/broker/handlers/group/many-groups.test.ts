/** Requests for so many groups that they are handled in parts. */
import { beforeEach, expect, it, vi } from 'vitest';
import { SlicedResponse } from '../../../../src/network/server/handler.ts';
import { ApiKey } from '../../../../src/protocol/apis.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { type GroupBroker, start } from './group-broker.ts';

const IDS = Array.from({ length: 300 }, (_, i) => `g${i}`);
let broker: GroupBroker;

beforeEach(async () => {
  broker = await start();
  for (const [committedOffset, groupId] of IDS.entries()) {
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] }];
    await broker.ask(ApiKey.OffsetCommit, 8, { groupId, memberId: '', topics });
  }
});

it.each([
  ['FindCoordinator', 6, 'coordinators', (ids: string[]) => ({ keyType: 0, coordinatorKeys: ids })],
  ['DescribeGroups', 6, 'groups', (ids: string[]) => ({ groups: ids })],
  ['OffsetFetch', 8, 'groups', (ids: string[]) => ({ groups: ids.map((groupId) => ({ groupId, topics: null })) })],
] as const)('%s returns what it returns for each group alone', async (api, version, field, request) => {
  using sliced = vi.spyOn(SlicedResponse.prototype, 'promise');
  const ask = async (ids: string[]) => (await broker.ask(ApiKey[api], version, request(ids)))[field];
  const ids = [...IDS, 'missing', 'g0'];
  expect(await ask(ids)).toEqual((await Promise.all(ids.map((id) => ask([id])))).flat());
  expect(sliced).toHaveBeenCalledOnce();
});

it('fails the whole request if a later part throws', async () => {
  vi.spyOn(broker.harness.coordinator, 'fetchOffsets').mockImplementation(async (groupId) => {
    if (groupId === 'g40') throw new Error('unexpected');
    return [];
  });
  const response = await broker.ask(ApiKey.OffsetFetch, 8, {
    groups: IDS.map((groupId) => ({ groupId, topics: null })),
  });
  expect(response.groups).toMatchObject(IDS.map((groupId) => ({ groupId, errorCode: ErrorCode.UNKNOWN_SERVER_ERROR })));
});

it('deletes the groups over several turns', async () => {
  const list = async () => (await broker.ask(ApiKey.ListGroups, 0, {})).groups;
  const due: (() => void)[] = [];
  broker.harness.time.soon = (run) => void due.push(run);
  const deleting = broker.ask(ApiKey.DeleteGroups, 2, { groupsNames: [...IDS, 'g0'] });
  await new Promise(setImmediate);
  expect(await list()).not.toEqual([]);
  for (const run of due) {
    run();
    await new Promise(setImmediate);
  }
  expect((await deleting).results).toMatchObject(IDS.map((groupId) => ({ groupId, errorCode: ErrorCode.NONE })));
  expect(await list()).toEqual([]);
});

/** Requests in the newest layout work with every version of an API whose layout has changed. */
import { describe, expect, it } from 'vitest';
import { toNewResponse, toOldRequest } from '../../../src/client/cluster/version-adapters.ts';
import { decodeMessage, encodeMessage } from '../../../src/protocol/codec.ts';
import { MissingFieldError } from '../../../src/protocol/kafka-error.ts';
import { deleteTopicsRequest } from '../../../src/protocol/messages/delete-topics.ts';
import { findCoordinatorRequest, findCoordinatorResponse } from '../../../src/protocol/messages/find-coordinator.ts';
import { leaveGroupRequest } from '../../../src/protocol/messages/leave-group.ts';
import { listConfigResourcesRequest } from '../../../src/protocol/messages/list-config-resources.ts';
import { listGroupsRequest } from '../../../src/protocol/messages/list-groups.ts';
import { offsetFetchRequest, offsetFetchResponse } from '../../../src/protocol/messages/offset-fetch.ts';
import { updateFeaturesRequest } from '../../../src/protocol/messages/update-features.ts';
import type { Message } from '../../../src/protocol/schema.ts';

interface Row {
  readonly request: Message<unknown, unknown>;
  readonly value: object;
  /** The request as each old version encodes it. */
  readonly old: Readonly<Record<number, object>>;
}

function row<In>(request: Message<unknown, In>, value: In, old: Readonly<Record<number, object>>): Row {
  return { request, value: value as object, old };
}

const topics = [{ name: 'a', partitionIndexes: [1] }];
const ROWS: readonly Row[] = [
  row(
    offsetFetchRequest,
    { groups: [{ groupId: 'g', topics }], requireStable: true },
    {
      1: { groupId: 'g', topics, requireStable: false },
      6: { groupId: 'g', topics, requireStable: false },
      7: { groupId: 'g', topics, requireStable: true },
    },
  ),
  row(findCoordinatorRequest, { coordinatorKeys: ['g'], keyType: 0 }, { 0: { key: 'g' }, 3: { key: 'g', keyType: 0 } }),
  row(
    leaveGroupRequest,
    { groupId: 'g', members: [{ memberId: 'm', groupInstanceId: null, reason: 'r' }] },
    {
      0: { memberId: 'm' },
      2: { memberId: 'm' },
    },
  ),
  row(
    listGroupsRequest,
    { statesFilter: ['Stable'], typesFilter: ['classic'] },
    {
      3: { statesFilter: [] },
      4: { statesFilter: ['Stable'], typesFilter: [] },
    },
  ),
  row(
    deleteTopicsRequest,
    { topics: [{ name: 'a' }, { name: 'b' }], timeoutMs: 5 },
    {
      1: { topicNames: ['a', 'b'], timeoutMs: 5 },
      5: { topicNames: ['a', 'b'] },
    },
  ),
  row(
    updateFeaturesRequest,
    { featureUpdates: [{ feature: 'f', maxVersionLevel: 1, upgradeType: 2 }] },
    {
      0: { featureUpdates: [{ feature: 'f', maxVersionLevel: 1, allowDowngrade: true }] },
    },
  ),
  row(listConfigResourcesRequest, { resourceTypes: [16] }, { 0: { resourceTypes: [] } }),
];

describe.each(ROWS)('$request.name', ({ request, value, old }) => {
  const { min, max } = request.validVersions as { min: number; max: number };

  it('can be encoded in every version', () => {
    for (let version = min; version <= max; version++) {
      const bytes = encodeMessage(request, version, toOldRequest(request.apiKey, version, value));
      expect(decodeMessage(request, version, bytes)).toMatchObject(old[version] ?? {});
    }
  });
});

describe('a value that an old version cannot express', () => {
  it('is rejected instead of dropped', () => {
    const several = { coordinatorKeys: ['g', 'h'], keyType: 0 };
    const { apiKey } = findCoordinatorRequest;
    expect(() => encodeMessage(findCoordinatorRequest, 3, toOldRequest(apiKey, 3, several))).toThrow(MissingFieldError);
    const byId = { topics: [{ name: null, topicId: 'AAAAAAAAAAAAAAAAAAAAAQ' }], timeoutMs: 5 };
    expect(() => encodeMessage(deleteTopicsRequest, 5, toOldRequest(20, 5, byId))).toThrow(MissingFieldError);
  });
});

describe('responses of old versions', () => {
  it('have the coordinator and the offsets in the same fields as the newest version', () => {
    const found = { errorCode: 0, errorMessage: null, nodeId: 3, host: 'h', port: 9 };
    const coordinator = decodeMessage(findCoordinatorResponse, 3, encodeMessage(findCoordinatorResponse, 3, found));
    expect(toNewResponse(10, 3, coordinator, { coordinatorKeys: ['g'] }).coordinators).toEqual([
      { key: 'g', ...found },
    ]);
    const partitions = [
      { partitionIndex: 1, committedOffset: 7, committedLeaderEpoch: 2, metadata: 'm', errorCode: 0 },
    ];
    const old = { topics: [{ name: 'a', partitions }], errorCode: 0 };
    const offsets = decodeMessage(offsetFetchResponse, 5, encodeMessage(offsetFetchResponse, 5, old));
    expect(toNewResponse(9, 5, offsets, { groups: [{ groupId: 'g' }] }).groups).toEqual([{ groupId: 'g', ...old }]);
  });
});

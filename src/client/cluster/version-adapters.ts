/**
 * Converts requests to the layout of older API versions, and their responses to the newest layout, so that callers only
 * deal with the newest one. Only fields that moved within a message are handled here; the encoder rejects values that
 * an old version cannot express.
 */
import type { deleteTopicsRequest } from '../../protocol/messages/delete-topics.ts';
import type { FindCoordinatorResponse, findCoordinatorRequest } from '../../protocol/messages/find-coordinator.ts';
import type { leaveGroupRequest } from '../../protocol/messages/leave-group.ts';
import type { listConfigResourcesRequest } from '../../protocol/messages/list-config-resources.ts';
import type { listGroupsRequest } from '../../protocol/messages/list-groups.ts';
import type { OffsetFetchResponse, offsetFetchRequest } from '../../protocol/messages/offset-fetch.ts';
import type { updateFeaturesRequest } from '../../protocol/messages/update-features.ts';
import type { Encodable } from '../../protocol/schema.ts';

interface Adapter<In, Out> {
  /** The first version with the current layout. */
  readonly since: number;
  readonly request: (value: In, version: number) => In;
  readonly response?: (response: Out, value: In) => Out;
}

const CLIENT_METRICS = 16;
const UPGRADE = 1;

function adapter<In, Out = unknown>(row: Adapter<In, Out>): Adapter<unknown, unknown> {
  return row as Adapter<unknown, unknown>;
}

/** The adapters by API key. */
const ADAPTERS: Readonly<Record<number, Adapter<unknown, unknown>>> = {
  // Old OffsetFetch versions take a single group. Before version 7 the broker does not wait for open transactions,
  // which Java's client also accepts.
  9: adapter<Encodable<typeof offsetFetchRequest>, OffsetFetchResponse>({
    since: 8,
    request: (value, version) => {
      const [group, ...others] = value.groups ?? [];
      if (group === undefined || others.length > 0) return value;
      const { groupId = '', topics = [] } = group;
      const requireStable = version >= 7 && (value.requireStable ?? false);
      return { groupId, topics, requireStable };
    },
    response: ({ topics, errorCode, ...rest }, value) => ({
      ...rest,
      topics: [],
      errorCode: 0,
      groups: [{ groupId: value.groups?.[0]?.groupId ?? '', topics: topics as never, errorCode }],
    }),
  }),
  // Old FindCoordinator versions take a single key.
  10: adapter<Encodable<typeof findCoordinatorRequest>, FindCoordinatorResponse>({
    since: 4,
    request: ({ coordinatorKeys = [], keyType = 0 }) => {
      return coordinatorKeys.length === 1
        ? { key: coordinatorKeys[0] as string, keyType }
        : { coordinatorKeys, keyType };
    },
    response: (response, value) => {
      const { errorCode, errorMessage, nodeId, host, port } = response;
      const key = value.coordinatorKeys?.[0] ?? '';
      return { ...response, coordinators: [{ key, errorCode, errorMessage, nodeId, host, port }] };
    },
  }),
  // Old LeaveGroup versions only remove the sending member.
  13: adapter<Encodable<typeof leaveGroupRequest>>({
    since: 3,
    request: (value) => {
      const [member, ...others] = value.members ?? [];
      if (member === undefined || others.length > 0 || !member.memberId) return value;
      return { groupId: value.groupId, memberId: member.memberId };
    },
  }),
  // Old versions of ListGroups return all groups, which the caller has to filter.
  16: adapter<Encodable<typeof listGroupsRequest>>({
    since: 5,
    request: ({ statesFilter = [] }, version) => (version === 4 ? { statesFilter } : {}),
  }),
  // Old DeleteTopics versions only take names.
  20: adapter<Encodable<typeof deleteTopicsRequest>>({
    since: 6,
    request: (value) => {
      const names = (value.topics ?? []).flatMap(({ name }) => name ?? []);
      if (names.length !== value.topics?.length) return value;
      return { topicNames: names, timeoutMs: value.timeoutMs };
    },
  }),
  // Old UpdateFeatures versions have only one kind of downgrade.
  57: adapter<Encodable<typeof updateFeaturesRequest>>({
    since: 1,
    request: (value) => ({
      ...value,
      featureUpdates: value.featureUpdates.map(({ upgradeType = UPGRADE, ...update }) => {
        return { ...update, allowDowngrade: upgradeType !== UPGRADE };
      }),
    }),
  }),
  // Old versions of ListConfigResources list only client metrics subscriptions.
  74: adapter<Encodable<typeof listConfigResourcesRequest>>({
    since: 1,
    request: (value) => (value.resourceTypes?.every((type) => type === CLIENT_METRICS) ? {} : value),
  }),
};

/** Converts a request to the layout of `version`. */
export function toOldRequest<In>(apiKey: number, version: number, value: In): In {
  const adapter = ADAPTERS[apiKey];
  return adapter === undefined || version >= adapter.since ? value : (adapter.request(value, version) as In);
}

/** Converts the response to the request `value` to the newest layout. */
export function toNewResponse<Out>(apiKey: number, version: number, response: Out, value: unknown): Out {
  const adapter = ADAPTERS[apiKey];
  if (adapter?.response === undefined || version >= adapter.since) return response;
  return adapter.response(response, value) as Out;
}

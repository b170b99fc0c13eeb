/**
 * Seeded random members of one streams group. They join with a topology, report or omit their tasks, send wrong epochs,
 * and leave temporarily or permanently. Each heartbeat with its response, and each record, becomes one line, to compare
 * two coordinators.
 */

import { Seeded } from '../../../../../src/base/seeded.ts';
import type { GroupRecord } from '../../../../../src/coordinator/group/group-records.ts';

export const SCENARIO_COUNT = 40;
const STEPS = 25;
/** UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID and FENCED_MEMBER_EPOCH make the member rejoin. */
const FATAL = [25, 82, 110];

/** The existing topics and their partition counts. */
export const TOPICS = { input: 4, other: 3, through: 4, store: 4, uneven: 2 };

interface TaskIds {
  readonly subtopologyId: string;
  readonly partitions: readonly number[];
}

export interface ScenarioResponse {
  readonly errorCode: number;
  readonly memberEpoch: number;
  readonly status: readonly { readonly statusCode: number; readonly statusDetail: string }[] | null;
  readonly activeTasks: readonly TaskIds[] | null;
  readonly standbyTasks: readonly TaskIds[] | null;
  readonly warmupTasks: readonly TaskIds[] | null;
  readonly endpointInformationEpoch: number;
  readonly partitionsByUserEndpoint: readonly { readonly userEndpoint: { readonly port: number } }[] | null;
}

export interface ScenarioTarget {
  heartbeat(request: object): Promise<ScenarioResponse>;
  /** The records written since the last call. */
  records(): Promise<readonly GroupRecord[]>;
}

interface Client {
  readonly instanceId: string | null;
  readonly processId: string;
  readonly port: number | null;
  epoch: number;
  endpoints: number;
  /** A member that has left returns with a new id. */
  life: number;
  owned: Readonly<Record<'activeTasks' | 'standbyTasks' | 'warmupTasks', readonly TaskIds[]>>;
}

const NOTHING = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
const topic = (name: string, partitions = 0) => ({ name, partitions, replicationFactor: 0, topicConfigs: [] });

/** The first three kinds need topics that are missing or have different partition counts. */
function topologyOf(kind: number): object {
  const first = {
    ...{ subtopologyId: '0', sourceTopicRegex: [], repartitionSinkTopics: ['through'], repartitionSourceTopics: [] },
    sourceTopics: kind === 0 ? ['input', 'missing'] : kind < 4 ? ['other', 'input'] : ['input'],
    ...{ stateChangelogTopics: [], copartitionGroups: [] },
  };
  const copartition = { sourceTopics: [0], sourceTopicRegex: [], repartitionSourceTopics: [0] };
  const second = {
    ...{ subtopologyId: '1', sourceTopicRegex: [], repartitionSinkTopics: [] },
    sourceTopics: kind === 1 ? ['other'] : [],
    repartitionSourceTopics: [topic('through')],
    stateChangelogTopics: [topic(kind === 2 ? 'uneven' : 'store')],
    copartitionGroups: kind === 1 ? [copartition] : [],
  };
  return { epoch: 0, subtopologies: [first, second] };
}

export async function runHeartbeats(
  { heartbeat, records }: ScenarioTarget,
  scenario: number,
  groupId: string,
): Promise<string[]> {
  const random = new Seeded(`streams ${scenario}`);
  const kind = random.int(10);
  const topology = topologyOf(kind);
  const clients = Array.from({ length: 1 + random.int(4) }, (_, i): Client => {
    const instanceId = random.int(4) === 0 ? `i${i}` : null;
    // Kafka fails with UNKNOWN_SERVER_ERROR when a member has an endpoint and no tasks are possible.
    const port = random.int(3) === 0 && kind > 2 ? 8000 + i : null;
    return { instanceId, processId: `p${random.int(3)}`, port, epoch: 0, endpoints: -1, life: 0, owned: NOTHING };
  });
  const lines: string[] = [];
  for (let step = 0; step < STEPS; step++) {
    const index = random.int(clients.length);
    const client = clients[index] as Client;
    const changes = changesOf(client, random, topology);
    const memberId = `m${index}-${client.life}`;
    const request = {
      ...{ groupId, memberId, memberEpoch: client.epoch, instanceId: client.instanceId },
      ...{ endpointInformationEpoch: client.endpoints, ...changes },
    };
    const response = await heartbeat(request);
    lines.push(`${memberId} ${client.epoch} ${nameOf(changes)}: ${textOfResponse(response)}`);
    for (const record of await records()) lines.push(`  ${textOfRecord(record)}`);
    const { errorCode, memberEpoch, activeTasks, standbyTasks, warmupTasks } = response;
    if (activeTasks !== null && standbyTasks !== null && warmupTasks !== null)
      client.owned = { activeTasks, standbyTasks, warmupTasks };
    if (errorCode === 0)
      Object.assign(client, { epoch: Math.max(memberEpoch, 0), endpoints: response.endpointInformationEpoch });
    if (errorCode === 0 && memberEpoch < 0) client.life++;
    // Kafka rejects a static member that rejoins with its own id, while kts accepts it.
    if (FATAL.includes(errorCode) && client.instanceId !== null) client.life++;
    if (memberEpoch < 0 || FATAL.includes(errorCode))
      Object.assign(client, { epoch: 0, owned: NOTHING, endpoints: -1 });
  }
  return lines;
}

function changesOf({ epoch, instanceId, processId, port, owned }: Client, random: Seeded, topology: object): object {
  const kind = random.int(20);
  const userEndpoint = port === null ? null : { host: 'h', port };
  if (epoch === 0) return { ...NOTHING, rebalanceTimeoutMs: 60_000, topology, processId, userEndpoint, clientTags: [] };
  if (kind === 0) return { memberEpoch: -1 };
  if (kind === 1 && instanceId !== null) return { memberEpoch: -2 };
  if (kind === 2) return { ...owned, memberEpoch: epoch + 1 - random.int(3) };
  if (kind === 3) return {};
  if (kind === 4)
    return { ...owned, taskOffsets: [{ subtopologyId: '1', partition: random.int(4), offset: random.int(9) }] };
  if (kind === 5 && random.int(4) === 0) return { ...owned, shutdownApplication: true };
  return owned;
}

const nameOf = (changes: object): string =>
  Object.entries(changes)
    .filter(
      ([key]) => key === 'memberEpoch' || key === 'topology' || key === 'activeTasks' || key === 'shutdownApplication',
    )
    .map(([key, value]) => (typeof value === 'object' ? key : `${key}=${value}`))
    .join(' ');

const textOfTasks = (tasks: readonly TaskIds[] | null): string =>
  (tasks ?? [])
    .map(({ subtopologyId, partitions }) => `${subtopologyId}:${partitions.toSorted((a, b) => a - b)}`)
    .sort()
    .join(' ');

function textOfResponse(response: ScenarioResponse): string {
  const { errorCode, memberEpoch, activeTasks, standbyTasks, warmupTasks } = response;
  const tasks = activeTasks && `[${[activeTasks, standbyTasks, warmupTasks].map(textOfTasks).join('|')}]`;
  const status = (response.status ?? [])
    .map(({ statusCode, statusDetail }) => `${statusCode} ${statusDetail}`)
    .join('; ');
  const ports = response.partitionsByUserEndpoint?.map(({ userEndpoint }) => userEndpoint.port).sort();
  return `${errorCode} ${memberEpoch} ${tasks ?? '-'} ${response.endpointInformationEpoch} ${ports ?? '-'} ${status}`.trimEnd();
}

/** Omits timestamps and client addresses. */
function textOfRecord(record: GroupRecord): string {
  const member = 'memberId' in record ? ` ${record.memberId}` : '';
  if ('value' in record && record.value === null) return `${record.kind}${member} -`;
  switch (record.kind) {
    case 'streams-epoch': {
      const { epoch, metadataHash, validatedTopologyEpoch, lastAssignmentConfigs } = record.value ?? {};
      const configs = lastAssignmentConfigs?.map(({ key, value }) => `${key}=${value}`);
      return `${record.kind} ${epoch} ${metadataHash} ${validatedTopologyEpoch} ${configs}`;
    }
    case 'streams-target-epoch': {
      const { assignmentEpoch, assignmentTimestamp } = record.value ?? {};
      return `${record.kind} ${assignmentEpoch} ${assignmentTimestamp === 0 ? 'never' : 'then'}`;
    }
    case 'streams-target': {
      const { activeTasks = [], standbyTasks = [], warmupTasks = [] } = record.value ?? {};
      return `${record.kind}${member} ${[activeTasks, standbyTasks, warmupTasks].map(textOfTasks).join('|')}`;
    }
    case 'streams-assignment': {
      const { memberEpoch, previousMemberEpoch, state, ...tasks } = record.value ?? {};
      const text = Object.values(tasks).map((each) => JSON.stringify(each.map((ids) => Object.values(ids))));
      return `${record.kind}${member} ${memberEpoch} ${previousMemberEpoch} ${state} ${text.join('|')}`;
    }
    case 'streams-member': {
      const { clientHost: _, clientId: __, ...reported } = record.value ?? {};
      return `${record.kind}${member} ${JSON.stringify(reported)}`;
    }
    case 'streams-topology':
      return `${record.kind} ${record.value?.epoch} ${record.value?.subtopologies.length}`;
    default:
      return record.kind;
  }
}

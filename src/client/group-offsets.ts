/** The committed offsets of many groups, with two requests to each broker, however many groups there are. */
import { api } from '../network/api.ts';
import { offsetFetchRequest, offsetFetchResponse } from '../protocol/messages/offset-fetch.ts';
import { type AllBrokersOptions, askAllBrokers } from './admin/all-brokers.ts';
import { type CommittedOffset, fetchOffsets, type ListedGroup, listGroupsOf } from './admin/groups.ts';
import type { CallOptions, ClusterClient } from './cluster/cluster-client.ts';
import { Coordinators } from './cluster/coordinator.ts';
import { toKafkaError } from './error-text.ts';

const OFFSET_FETCH = api(offsetFetchRequest, offsetFetchResponse);
/** Before it a request is about one group, and after it topics have ids in place of names. */
const FIRST_VERSION_OF_MANY = 8;
const LAST_VERSION_WITH_NAMES = 9;
/** An answer has every partition of each group, so that it must not be about too many of them. */
const GROUPS_TOGETHER = 200;

export interface GroupOffsets {
  readonly group: ListedGroup;
  readonly offsets: readonly CommittedOffset[];
}

/** Share groups have no committed offsets, and are left out. */
export async function offsetsOfGroups(
  cluster: ClusterClient,
  isMeant: (group: ListedGroup) => boolean = () => true,
  silence: Pick<AllBrokersOptions, 'leaveOut' | 'patience'> = {},
): Promise<GroupOffsets[]> {
  const deadline = cluster.deadline();
  const doing = 'listConsumerGroupOffsets';
  await cluster.refresh([], { deadline, doing });
  const ofBrokers = await askAllBrokers(cluster, { ...silence, deadline, doing }, async (options) => {
    const groups = (await listGroupsOf(cluster, {}, options)).filter((one) => one.type !== 'Share' && isMeant(one));
    const found: GroupOffsets[] = [];
    for (let at = 0; at < groups.length; at += GROUPS_TOGETHER) {
      found.push(...(await offsetsTogether(cluster, groups.slice(at, at + GROUPS_TOGETHER), options)));
    }
    return found;
  });
  return ofBrokers.flat();
}

async function offsetsTogether(
  cluster: ClusterClient,
  groups: readonly ListedGroup[],
  options: CallOptions,
): Promise<GroupOffsets[]> {
  const request = { groups: groups.map(({ id }) => ({ groupId: id, topics: null })) };
  const versions = { minVersion: FIRST_VERSION_OF_MANY, maxVersion: LAST_VERSION_WITH_NAMES };
  const link = await cluster.link(options.node as number, options.deadline);
  if ((link.version(OFFSET_FETCH) ?? 0) < FIRST_VERSION_OF_MANY) return oneByOne(cluster, groups);
  const response = await cluster.call(OFFSET_FETCH, request, { ...options, ...versions });
  const answers = new Map(response.groups.map((answer) => [answer.groupId, answer]));
  return groups.map((group) => {
    const answer = answers.get(group.id);
    if (answer !== undefined && answer.errorCode !== 0) throw toKafkaError(answer.errorCode);
    const offsets = (answer?.topics ?? []).flatMap(({ name: topic, partitions }) =>
      partitions
        .filter(({ committedOffset, errorCode }) => committedOffset >= 0 && errorCode === 0)
        .map(({ partitionIndex, committedOffset, committedLeaderEpoch, metadata }) => {
          const place = { topic, partition: partitionIndex };
          return { ...place, offset: committedOffset, leaderEpoch: committedLeaderEpoch, metadata: metadata ?? '' };
        }),
    );
    return { group, offsets };
  });
}

async function oneByOne(cluster: ClusterClient, groups: readonly ListedGroup[]): Promise<GroupOffsets[]> {
  const coordinators = new Coordinators(cluster);
  return Promise.all(
    groups.map(async (group) => {
      return { group, offsets: [...(await fetchOffsets(cluster, coordinators, group.id)).values()] };
    }),
  );
}

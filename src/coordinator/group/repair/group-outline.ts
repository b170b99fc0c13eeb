/** The parts of a consumer, share or streams group that must agree with each other, in one form for all three types. */
import { ConsumerGroup } from '../consumer/consumer-group.ts';
import { usesClassicProtocol } from '../consumer/consumer-member.ts';
import type { Group } from '../group.ts';
import type { GroupRecord } from '../group-records.ts';
import { ShareGroup } from '../share/share-group.ts';
import { StreamsGroup } from '../streams/streams-group.ts';

export interface MemberOutline {
  readonly memberId: string;
  readonly epoch: number;
  /** Descriptions of what no other member may have: the instance id, and partitions or active tasks. */
  readonly claims: readonly string[];
}

export interface GroupOutline {
  readonly groupId: string;
  readonly type: 'consumer' | 'share' | 'streams';
  readonly epoch: number;
  readonly assignmentEpoch: number;
  readonly members: readonly MemberOutline[];
  /** The claims of each target assignment, by member id. */
  readonly targets: ReadonlyMap<string, readonly string[]>;
  readonly epochRecord: (epoch: number) => GroupRecord;
}

/** Returns null for a classic group, whose whole state is one record. */
export function outlineOf(group: Group): GroupOutline | null {
  if (group instanceof ConsumerGroup) return consumerOutline(group);
  if (group instanceof StreamsGroup) return streamsOutline(group);
  return group instanceof ShareGroup ? shareOutline(group) : null;
}

function consumerOutline({ groupId, type, latest }: ConsumerGroup): GroupOutline {
  const { epoch, assignmentEpoch, metadataHash } = latest;
  return {
    ...{ groupId, type, epoch, assignmentEpoch },
    members: Array.from(latest.members.values(), (member) => {
      // The assignor of an upgraded classic group may have given a partition to several members.
      const owned = usesClassicProtocol(member) ? [] : [member.assigned, member.pendingRevocation];
      return { ...member, claims: claimsOf(owned, member.subscription.instanceId) };
    }),
    targets: new Map(Array.from(latest.targets, ([memberId, target]) => [memberId, claimsOf([target])])),
    epochRecord: (next) => ({ kind: 'consumer-epoch', groupId, value: { epoch: next, metadataHash } }),
  };
}

function streamsOutline({ groupId, type, latest }: StreamsGroup): GroupOutline {
  const { metadata, assignmentEpoch, members } = latest;
  return {
    ...{ groupId, type, epoch: metadata.epoch, assignmentEpoch },
    members: Array.from(members.values(), (member) => ({
      ...member,
      claims: claimsOf([member.assigned.active, member.pendingRevocation.active], member.metadata.instanceId),
    })),
    targets: new Map(Array.from(latest.targets, ([memberId, { active }]) => [memberId, claimsOf([active])])),
    epochRecord: (epoch) => ({ kind: 'streams-epoch', groupId, value: { ...metadata, epoch } }),
  };
}

function shareOutline({ groupId, type, latest }: ShareGroup): GroupOutline {
  const { epoch, assignmentEpoch, metadataHash } = latest;
  return {
    ...{ groupId, type, epoch, assignmentEpoch },
    members: Array.from(latest.members.values(), (member) => ({ ...member, claims: [] })),
    targets: new Map(Array.from(latest.targets.keys(), (memberId) => [memberId, []])),
    epochRecord: (next) => ({ kind: 'share-epoch', groupId, value: { epoch: next, metadataHash } }),
  };
}

/** Partition numbers by topic id or subtopology id. */
type Partitions = ReadonlyMap<string, { keys(): Iterable<number> }>;

function claimsOf(owned: readonly Partitions[], instanceId: string | null = null): string[] {
  const claims = instanceId === null ? [] : [`instance id ${instanceId}`];
  for (const [id, partitions] of owned.flatMap((each) => [...each])) {
    for (const partition of partitions.keys()) claims.push(`partition ${partition} of ${id}`);
  }
  return claims;
}

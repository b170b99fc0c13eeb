/** The epoch of a streams group, which is bumped when its members, topics or settings change. */
import { isDeepStrictEqual } from 'node:util';
import type { GroupContext } from '../group-context.ts';
import type { GroupRecord } from '../group-records.ts';
import { assignmentConfigs, type StreamsSettings } from './streams-config.ts';
import type { StreamsGroup } from './streams-group.ts';
import type { Topology } from './topology.ts';
import type { KnownTopology } from './topology-cache.ts';

export interface EpochNews {
  readonly topology: Topology;
  readonly configured: KnownTopology;
  readonly settings: StreamsSettings;
  /** A member has joined, or has changed metadata that affects assignment. */
  readonly isNew: boolean;
}

export function nextEpoch(
  { logger }: GroupContext,
  { groupId, latest }: StreamsGroup,
  { topology, configured, settings, isNew }: EpochNews,
  records: GroupRecord[],
): number {
  const { metadata } = latest;
  const next = {
    metadataHash: configured.hash,
    validatedTopologyEpoch: configured.problem === null ? topology.epoch : -1,
    lastAssignmentConfigs: assignmentConfigs(settings),
  };
  const isSame =
    !isNew &&
    metadata.metadataHash === next.metadataHash &&
    metadata.validatedTopologyEpoch === next.validatedTopologyEpoch &&
    isDeepStrictEqual(metadata.lastAssignmentConfigs ?? [], next.lastAssignmentConfigs);
  if (isSame) return metadata.epoch;
  const epoch = metadata.epoch + 1;
  records.push({ kind: 'streams-epoch', groupId, value: { ...metadata, ...next, epoch } });
  logger.info(
    `[GroupId ${groupId}] Bumped streams group epoch to ${epoch} with metadata hash ${next.metadataHash} and ` +
      `validated topology epoch ${next.validatedTopologyEpoch}.`,
  );
  return epoch;
}

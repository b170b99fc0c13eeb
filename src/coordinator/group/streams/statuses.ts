/**
 * The statuses in a streams heartbeat response: conditions that keep the application from running or should shut it
 * down.
 */
import type { Requester } from '../group-context.ts';
import { Status, type StatusAnswer } from './configured-topology.ts';
import type { StreamsSettings } from './streams-config.ts';
import type { StreamsGroup } from './streams-group.ts';
import type { StreamsMember } from './streams-member.ts';

/** The first request version that supports client tags. */
const TAGS_FROM = 1;

export function staleTopology({ latest }: StreamsGroup, { metadata }: StreamsMember): StatusAnswer | null {
  const epoch = latest.topology?.epoch ?? -1;
  if (metadata.topologyEpoch >= epoch) return null;
  const statusDetail = `The member's topology epoch ${metadata.topologyEpoch} is behind the group's topology epoch ${epoch}.`;
  return { statusCode: Status.STALE_TOPOLOGY, statusDetail };
}

export function shutdown({ shutdownBy }: StreamsGroup): StatusAnswer | null {
  if (shutdownBy === null) return null;
  return {
    statusCode: Status.SHUTDOWN_APPLICATION,
    statusDetail:
      `Streams group member ${shutdownBy} encountered a fatal error and requested a shutdown for the entire ` +
      'application.',
  };
}

export function missingTags(
  { apiVersion }: Requester,
  { metadata }: StreamsMember,
  { rackAwareTags }: StreamsSettings,
): StatusAnswer | null {
  const missing = rackAwareTags.filter((tag) => !metadata.clientTags.some(({ key }) => key === tag));
  if (apiVersion < TAGS_FROM || missing.length === 0) return null;
  return {
    statusCode: Status.MISSING_CLIENT_TAGS,
    statusDetail:
      `Missing required client tags for rack-aware standby assignment: [${missing.join(', ')}]. Configure them via ` +
      "'client.tag.<tagKey>' in your Streams config.",
  };
}

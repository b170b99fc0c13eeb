/**
 * Encodes subscriptions and assignments for partition assigners. The layout is always version 0 of Kafka's consumer
 * protocol, which is a prefix of the later ones; the version number in front is the assigner's own.
 */
import { decodeMessage, encodeMessage, prefixed } from '../../../protocol/codec.ts';
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
} from '../../../protocol/messages/consumer-protocol.ts';
import type { ISerializer, MemberAssignment, MemberMetadata } from '../types/cluster.ts';

const VERSION_BYTES = 2;
const EMPTY = Buffer.alloc(0);

const bytesOf = (userData: Buffer | string | undefined) =>
  typeof userData === 'string' ? Buffer.from(userData) : (userData ?? EMPTY);

/** Encodes and decodes the buffers that assigners and `describeGroups` work with. */
export const AssignerProtocol: {
  MemberMetadata: ISerializer<MemberMetadata>;
  MemberAssignment: ISerializer<MemberAssignment>;
} = {
  MemberMetadata: {
    encode: ({ version, topics, userData }) =>
      prefixed(version ?? 0, encodeMessage(consumerProtocolSubscription, 0, { topics, userData: bytesOf(userData) })),
    decode(bytes) {
      if (bytes.length < VERSION_BYTES) return null;
      const { topics, userData } = decodeMessage(consumerProtocolSubscription, 0, bytes, VERSION_BYTES);
      return { version: bytes.readInt16BE(0), topics: [...topics], userData: userData ?? EMPTY };
    },
  },
  MemberAssignment: {
    encode({ version, assignment, userData }) {
      const assignedPartitions = Object.entries(assignment).map(([topic, partitions]) => ({ topic, partitions }));
      return prefixed(
        version ?? 0,
        encodeMessage(consumerProtocolAssignment, 0, { assignedPartitions, userData: bytesOf(userData) }),
      );
    },
    decode(bytes) {
      if (bytes.length < VERSION_BYTES) return null;
      const { assignedPartitions, userData } = decodeMessage(consumerProtocolAssignment, 0, bytes, VERSION_BYTES);
      const assignment = Object.fromEntries(
        assignedPartitions.map(({ topic, partitions }) => [topic, [...partitions]]),
      );
      return { version: bytes.readInt16BE(0), assignment, userData: userData ?? EMPTY };
    },
  },
};

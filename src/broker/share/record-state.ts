/**
 * Record states and acknowledge types of share groups, numbered as in the protocol and the share coordinator's records.
 */

/** Kafka's RecordState. */
export const RecordState = {
  AVAILABLE: 0,
  ACQUIRED: 1,
  ACKNOWLEDGED: 2,
  /** Given up, and being written to the dead-letter topic. */
  ARCHIVING: 3,
  ARCHIVED: 4,
} as const;

/** How a consumer acknowledges an acquired offset (KIP-932, and KIP-1222 for RENEW). */
export const AcknowledgeType = {
  /** There is no record at this offset. */
  GAP: 0,
  ACCEPT: 1,
  RELEASE: 2,
  REJECT: 3,
  RENEW: 4,
} as const;

/** Reports whether the record is complete, whatever its outcome. */
export function isTerminal(state: number): boolean {
  return state === RecordState.ACKNOWLEDGED || state === RecordState.ARCHIVED;
}

/** Decodes control records: transaction markers, leader changes, headers and footers of snapshots, and voters. */

import { javaError } from '../../console/dump/java-error.ts';
import { decodeMessage } from '../../protocol/codec.ts';
import { messageJson } from '../../protocol/message-json.ts';
import {
  kRaftVersionRecord,
  leaderChangeMessage,
  snapshotFooterRecord,
  snapshotHeaderRecord,
  votersRecord,
} from '../../protocol/records/control.ts';
import type { Message } from '../../protocol/schema.ts';

const MESSAGES: ReadonlyMap<number, readonly [string, Message]> = new Map([
  [2, ['LeaderChange:', leaderChangeMessage]],
  [3, ['SnapshotHeader', snapshotHeaderRecord]],
  [4, ['SnapshotFooter', snapshotFooterRecord]],
  [5, ['KRaftVersion', kRaftVersionRecord]],
  [6, ['KRaftVoters', votersRecord]],
]);

export interface ControlRecord {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
}

/** Returns the text that Kafka's tool prints behind the record's metadata. */
export function controlText({ key, value }: ControlRecord): string {
  if (key === null || key.length < 4) {
    const bytes = key?.length ?? 0;
    throw javaError(`the key of a control record has ${bytes} bytes, not 4`, {
      exception: 'org.apache.kafka.common.InvalidRecordException',
      text: `Invalid value size found for control record key. Must have at least 4 bytes, but found only ${bytes}`,
    });
  }
  const type = key.readInt16BE(2);
  const content = value ?? Buffer.alloc(0);
  if (type === 0 || type === 1) {
    return `endTxnMarker: ${type === 0 ? 'ABORT' : 'COMMIT'} coordinatorEpoch: ${content.readInt32BE(2)}`;
  }
  const known = MESSAGES.get(type);
  if (known === undefined) return `controlType: UNKNOWN(${type})`;
  const [name, message] = known;
  // Each of these messages begins with its version.
  const version = content.readInt16BE(0);
  return `${name} ${messageJson(message, version, decodeMessage(message, version, content))}`;
}

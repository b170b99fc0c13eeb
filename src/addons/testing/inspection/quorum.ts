/** Each node's own belief about the metadata quorum, and a window of one node's metadata log. */
import { decodeRecord, recordName } from '../../../metadata/records.ts';
import type { RecordCursor } from '../../../protocol/batch/record.ts';
import { decodeMessage } from '../../../protocol/codec.ts';
import { kRaftVersionRecord, leaderChangeMessage, votersRecord } from '../../../protocol/records/control.ts';
import type { Message } from '../../../protocol/schema.ts';
import { ControlType } from '../../../raft/log/control-records.ts';
import type { TestNode } from '../nodes/test-node.ts';
import type { TestNodes } from '../nodes/test-nodes.ts';
import { fieldsText } from './fields-text.ts';
import { orNull, readLog } from './log-reader.ts';
import { clamp } from './page.ts';
import { isAlive } from './replicas.ts';
import type { MetadataRecordView, QuorumNodeView, QuorumQuery, QuorumView } from './view-types.ts';

const ROWS = 20;
const MAX_TEXT_LENGTH = 300;
const CONTROL_RECORDS: Readonly<Record<number, Message>> = {
  [ControlType.leaderChange]: leaderChangeMessage,
  [ControlType.kraftVersion]: kRaftVersionRecord,
  [ControlType.kraftVoters]: votersRecord,
};

export function allNodes({ brokers, controllers }: TestNodes): TestNode[] {
  return [...new Set([...brokers, ...controllers])];
}

export function quorumNodeView({ id, state, parts }: TestNode): QuorumNodeView {
  const { raft } = parts.quorum;
  const { state: role, votedId, logEndOffset } = raft.standing();
  const { epoch, leaderId } = raft.leaderAndEpoch();
  return {
    id,
    state,
    isVoter: raft.voters().some((voter) => voter.id === id),
    role,
    epoch,
    leader: orNull(leaderId),
    votedFor: orNull(votedId),
    logEndOffset,
    highWatermark: orNull(raft.highWatermark()),
  };
}

export function viewQuorum(nodes: TestNodes, query: QuorumQuery): QuorumView {
  const all = allNodes(nodes);
  const views = all.map(quorumNodeView).sort((a, b) => Number(b.isVoter) - Number(a.isVoter));
  const epoch = Math.max(...views.map((view) => view.epoch));
  const leader =
    all
      .filter(isAlive)
      .map(quorumNodeView)
      .find((view) => view.role === 'leader' && view.epoch === epoch)?.id ?? null;
  const shown = all.find(({ id }) => id === (query.node ?? leader)) ?? nodes.controller;
  const { metadataLog: log, raft, loader } = shown.parts.quorum;
  // A node has no high watermark during an election.
  const committedEnd = Math.max(raft.highWatermark(), loader.image.offset + 1);
  const from = clamp(query.fromOffset ?? log.logEndOffset, log.logStartOffset, log.logEndOffset - ROWS);
  const records = readLog(nodes.runtime.files, log, (reader) =>
    Array.from(reader.records(from, from + ROWS), ({ batch, offset, record }) => {
      return {
        offset,
        epoch: batch.leaderEpoch,
        ...contentOf(record, batch.isControl),
        isCommitted: offset < committedEnd,
      };
    }),
  );
  return { leader, epoch, nodes: views, node: shown.id, records };
}

function contentOf(record: RecordCursor | null, isControl: boolean): Pick<MetadataRecordView, 'type' | 'text'> {
  const schema = isControl ? CONTROL_RECORDS[record?.key?.readInt16BE(2) ?? -1] : null;
  if (!record?.value || schema === undefined) return { type: 'Unknown', text: '' };
  if (schema !== null)
    return { type: schema.name, text: fieldsText(decodeMessage(schema, 0, record.value), MAX_TEXT_LENGTH) };
  const { type, value } = decodeRecord(record.value);
  return { type: recordName(type), text: fieldsText(value, MAX_TEXT_LENGTH) };
}

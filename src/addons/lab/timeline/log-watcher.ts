/**
 * Explains how each replica's log has changed since it was last checked. A follower that truncates must fetch before it
 * appends again, and a partition is checked when a fetch arrives, so later records cannot hide a truncation.
 */
import { excerpt } from '../../../base/excerpt.ts';
import { getOrCreate } from '../../../base/maps.ts';
import { counted } from '../../../base/plural.ts';
import type { Uuid } from '../../../base/uuid.ts';
import { isInternalTopic } from '../../../coordinator/internal-topics.ts';
import type { UnifiedLog } from '../../../storage/log/unified-log.ts';
import { type HostedReplica, isAlive, replicasOf, viewRecords } from '../../testing/inspection/replicas.ts';
import type { PartitionName, RecordView } from '../../testing/inspection/view-types.ts';
import type { TestNodes } from '../../testing/nodes/test-nodes.ts';
import type { Sentence } from './event-types.ts';
import { type Finding, itemsText, offsetsText } from './finding.ts';
import { fieldsFor } from './seen-request.ts';

/** Larger appends are counted instead of being read and quoted. */
const MAX_QUOTED = { records: 4, bytes: 4096 };

const NEW_LOG = { start: 0, end: 0, highWatermark: 0, firstSegment: 0, activeSegment: 0, bytes: 0, closedBytes: 0 };
type LogState = Readonly<typeof NEW_LOG>;

interface Change extends HostedReplica {
  readonly before: LogState;
  readonly after: LogState;
}

export class LogWatcher {
  readonly #nodes: TestNodes;
  readonly #byTopic = new Map<Uuid, Map<string, LogState>>();

  constructor(nodes: TestNodes) {
    this.#nodes = nodes;
  }

  *checkAll(): Iterable<Finding> {
    const { topics } = this.#nodes.image;
    for (const id of this.#byTopic.keys()) if (topics.byId(id) === undefined) this.#byTopic.delete(id);
    for (const { name, partitions } of topics.values()) {
      for (const partition of partitions.keys()) yield* this.check({ topic: name, partition });
    }
  }

  *check(name: PartitionName): Iterable<Finding> {
    if (isInternalTopic(name.topic)) return;
    for (const { node, replica } of replicasOf(this.#nodes, name)) {
      if (!isAlive(node)) continue;
      const states = getOrCreate(this.#byTopic, replica.log.topicId, () => new Map());
      const key = `${node.id} ${name.partition}`;
      const change = { node, replica, before: states.get(key) ?? NEW_LOG, after: stateOf(replica.log) };
      states.set(key, change.after);
      if (change.after.end < change.before.end) yield truncation(change);
      else if (replica.isLeader) {
        yield* segmentChanges(change);
        yield* progress(this.#nodes, change);
      }
    }
  }
}

function bytesBefore({ segments }: UnifiedLog, offset: number): number {
  return segments.reduce((sum, { baseOffset, size }) => sum + (baseOffset < offset ? size : 0), 0);
}

function stateOf(log: UnifiedLog): LogState {
  const { logStartOffset: start, logEndOffset: end, highWatermark, sizeInBytes: bytes, segments } = log;
  const firstSegment = segments[0]?.baseOffset ?? 0;
  const activeSegment = segments.at(-1)?.baseOffset ?? 0;
  return {
    start,
    end,
    highWatermark,
    firstSegment,
    activeSegment,
    bytes,
    closedBytes: bytesBefore(log, activeSegment),
  };
}

function truncation({ node, replica: { name, topic, log }, before, after }: Change): Finding {
  const removed = offsetsText(after.end, before.end);
  return {
    kind: 'truncation',
    followsResponse: true,
    subject: topic,
    en: `Broker ${node.id} truncated ${name} to match the leader's log, which removed ${removed.en}.`,
    zh: `Broker ${node.id} 截断了 ${name}，删除了${removed.zh}，以便与 Leader 的日志一致。`,
    isCause: ({ api, replicaId, results }) => {
      const result = replicaId === node.id ? fieldsFor(results, log) : undefined;
      const epochEnd = (api === 'Fetch' ? result?.['divergingEpoch'] : result) as { endOffset: number } | undefined;
      return (epochEnd?.endOffset ?? -1) >= 0;
    },
  };
}

function* segmentChanges({ node, replica: { name, topic, log }, before, after }: Change): Iterable<Finding> {
  if (after.activeSegment > before.activeSegment) {
    yield {
      kind: 'segment',
      subject: topic,
      en: `Broker ${node.id} closed the active segment of ${name} and started a new one at offset ${after.activeSegment}.`,
      zh: `Broker ${node.id} 关闭了 ${name} 的活跃段，并从偏移量 ${after.activeSegment} 开始一个新的日志段。`,
    };
  }
  if (after.start > before.start) {
    const removed = offsetsText(before.start, after.start);
    yield {
      kind: 'retention',
      subject: topic,
      en: `Broker ${node.id} deleted ${removed.en} of ${name}, so the log now starts at ${after.start}.`,
      zh: `Broker ${node.id} 删除了 ${name} 的${removed.zh}，日志现在从 ${after.start} 开始。`,
      isCause: ({ api, partitions }) => api === 'DeleteRecords' && fieldsFor(partitions, log) !== undefined,
    };
  }
  const freed = Math.max(before.bytes - after.bytes, before.closedBytes - bytesBefore(log, before.activeSegment));
  if (freed > 0 && after.firstSegment === before.firstSegment) {
    yield {
      kind: 'compaction',
      subject: topic,
      en: `Broker ${node.id} compacted the closed segments of ${name}; the remaining records keep their offsets.`,
      zh: `Broker ${node.id} 压实了 ${name} 已关闭的日志段；留下的消息偏移量不变。`,
    };
  }
}

function* progress(nodes: TestNodes, { node, replica, before, after }: Change): Iterable<Finding> {
  const { name, topic, log } = replica;
  // The broker has copied any earlier records as a follower.
  const from = Math.max(before.end, replica.epochStartOffset ?? 0);
  const count = after.end - from;
  if (count > 0) {
    const isSmall = count <= MAX_QUOTED.records && after.bytes - before.bytes <= MAX_QUOTED.bytes;
    const records = isSmall ? viewRecords(nodes, log, from, after.end) : [];
    const marker = records.find(({ kind }) => kind === 'commit' || kind === 'abort');
    const isMarker = marker !== undefined;
    const quoted = records.map(recordText);
    const offsets = offsetsText(from, after.end);
    yield {
      kind: isMarker ? 'transaction' : 'append',
      followsResponse: isMarker,
      subject: topic,
      en: `Broker ${node.id} appended ${itemsText(quoted.map(({ en }) => en)) || counted(count, 'record')} to ${name} at ${offsets.en}.`,
      zh: `Broker ${node.id} 在 ${name} 的${offsets.zh} 追加了${quoted.map(({ zh }) => zh).join('、') || ` ${count} 条消息`}。`,
      isCause: ({ api, node: to, partitions, body }) =>
        isMarker
          ? (api === 'EndTxn' &&
              body['producerId'] === marker.producerId &&
              body['committed'] === (marker.kind === 'commit')) ||
            (api === 'WriteTxnMarkers' && to === node)
          : api === 'Produce' && to === node && fieldsFor(partitions, log) !== undefined,
    };
  }
  const { highWatermark } = after;
  if (highWatermark <= before.highWatermark) return;
  yield {
    kind: 'high-watermark',
    followsResponse: true,
    subject: topic,
    en: `The high watermark of ${name} moved to ${highWatermark}, because every in-sync replica has offset ${highWatermark - 1}.`,
    zh: `${name} 的高水位推进到 ${highWatermark}，因为所有同步副本都已有偏移量 ${highWatermark - 1}。`,
    isCause: ({ replicaId, partitions }) =>
      replicaId >= 0 && Number(fieldsFor(partitions, log)?.['fetchOffset']) >= highWatermark,
  };
}

function recordText({ kind, value }: RecordView): Sentence {
  if (kind === 'commit') return { en: 'a commit marker', zh: '一个提交标记' };
  if (kind === 'abort') return { en: 'an abort marker', zh: '一个中止标记' };
  if (kind === 'unread') return { en: 'a record', zh: '一条消息' };
  if (value === null) return { en: 'a tombstone', zh: '一条墓碑消息' };
  const quoted = `“${excerpt(value, 20)}”`;
  return { en: quoted, zh: quoted };
}

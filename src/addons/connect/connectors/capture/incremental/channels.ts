/** Reads signals from a file and from a topic. A channel that fails has a warning, and never stops the stream. */
import { crc32 } from 'node:zlib';
import { readCommitted, stateEnds } from '../../../../../admin/state-topic/read.ts';
import { causeText } from '../../../../../base/logger.ts';
import { sizeText } from '../../../../../base/size-text.ts';
import { jsonFields, tryJson } from '../../../../../base/try-json.ts';
import type { ClusterClient } from '../../../../../client/cluster/cluster-client.ts';
import { Consumer } from '../../../../../client/consumer/consumer.ts';
import { ErrorCode } from '../../../../../protocol/error-codes.ts';
import { hasErrorCode } from '../../../../../protocol/kafka-error.ts';
import { pause } from '../../../../../runtime/scheduling/deadline.ts';
import type { CaptureSession } from '../task.ts';
import type { RawSignal } from './signals.ts';

type Positions = Readonly<Record<string, string>>;
/** Resolves once the signals have taken effect, and the channels' positions include the new ones. */
type Deliver = (signals: readonly RawSignal[], positions: Positions) => Promise<void>;

const MAX_FILE_BYTES = 1 << 20;

/** The file is never changed. Its position is the length and the checksum of the part that has been read. */
async function readFile(
  { context }: CaptureSession,
  path: string,
  positions: Positions,
  deliver: Deliver,
): Promise<void> {
  const { files, checkPath } = context.runtime;
  checkPath?.(path);
  const stat = files.statSync(path);
  if (stat === null) return;
  if (stat.isDirectory || stat.isSpecial) throw new Error('it is not a regular file');
  if (stat.size > MAX_FILE_BYTES) throw new Error(`it exceeds ${sizeText(MAX_FILE_BYTES)}; empty it`);
  const text = files.readFileSync(path, stat.size).toString();
  const positionAt = (length: number): string => `${length}:${crc32(text.slice(0, length))}`;
  const stored = positions['file'] ?? positionAt(0);
  const length = Number.parseInt(stored, 10);
  const lines = text.slice(positionAt(length) === stored ? length : 0).split('\n');
  const unfinished = tryJson(lines.at(-1) ?? '') === undefined ? (lines.pop() ?? '') : '';
  const file = positionAt(text.length - unfinished.length);
  if (file !== stored) await deliver(lines.filter((line) => line.trim() !== '').map(jsonFields), { file });
}

function emptyIf(code: number): (error: unknown) => Map<never, never> {
  return (error) => {
    if (hasErrorCode(error, code)) return new Map<never, never>();
    throw error;
  };
}

/** Returns how far Debezium has read a partition, so that its signals are not repeated. */
async function groupOffset(cluster: ClusterClient, groupId: string, topic: string, partition: number): Promise<number> {
  const consumer = new Consumer(cluster, { groupId, autoCommit: false });
  const offsets = await consumer
    .committed([{ topic, partition }])
    .catch(emptyIf(ErrorCode.GROUP_AUTHORIZATION_FAILED))
    .finally(() => consumer.abort());
  return Math.max(0, ...offsets.values().map(({ offset }) => offset));
}

function topicReader(
  session: CaptureSession,
  topic: string,
  positions: Positions,
  deliver: Deliver,
): () => Promise<void> {
  const { prefix, signals: settings } = session.settings;
  const { consumerCluster, signal } = session.context;
  let cluster: ClusterClient | undefined;
  return async () => {
    cluster ??= consumerCluster?.(settings.consumer);
    if (cluster === undefined) throw new Error('the task has no connection to Kafka');
    const ends = await stateEnds(cluster, topic).catch(emptyIf(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    for (const [partition, end] of ends) {
      const name = `${topic}-${partition}`;
      const stored = Number(positions[name] ?? (await groupOffset(cluster, settings.group, topic, partition)));
      // A position beyond the end belongs to a deleted topic of the same name.
      const starts = new Map([[partition, stored > end ? 0 : stored]]);
      for await (const records of readCommitted(cluster, topic, new Map([[partition, end]]), { starts, signal })) {
        const own = records.filter(({ key, value }) => value !== null && key?.toString() === prefix);
        const signals = own.map(({ value }) => jsonFields(String(value)));
        await deliver(signals, { [name]: String((records.at(-1)?.offset ?? 0) + 1) });
      }
      if (positions[name] !== String(end)) await deliver([], { [name]: String(end) });
    }
  };
}

async function follow(
  { context, settings }: CaptureSession,
  channel: string,
  read: () => Promise<void>,
): Promise<void> {
  const { runtime, signal } = context;
  while (!signal.aborted) {
    try {
      await read();
      context.setWarning?.(channel, null);
    } catch (error) {
      if (!signal.aborted) context.setWarning?.(channel, `cannot read the ${channel}: ${causeText(error)}`);
    }
    await pause(runtime, settings.signals.pollIntervalMs, { signal });
  }
}

export function followChannels(session: CaptureSession, positions: Positions, deliver: Deliver): void {
  const { file, topic } = session.settings.signals;
  if (topic !== null) void follow(session, `signal topic '${topic}'`, topicReader(session, topic, positions, deliver));
  if (file !== null) void follow(session, `signal file '${file}'`, () => readFile(session, file, positions, deliver));
}

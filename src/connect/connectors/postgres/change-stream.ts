/** Reads the replication stream as batches of records, with heartbeats and the offsets of an idle database. */
import type { SourcePosition } from '../../data/record.ts';
import type { SourceBatch } from '../../plugin/plugin.ts';
import type { Database } from '../database/database.ts';
import { Catalog } from './catalog.ts';
import { ChangeReader, type NextSnapshot } from './events/change-reader.ts';
import type { ReplicationStream } from './replication/replication-stream.ts';
import type { Session } from './session.ts';

/** Limits how often a position without a record is written to Kafka. */
const IDLE_OFFSET_INTERVAL_MS = 1000;

export interface ChangeSource {
  readonly session: Session;
  /** The connection for the catalog. */
  readonly database: Database;
  /** Starts replication at an offset. Throws if the slot cannot deliver every change after the offset. */
  open(offset: SourcePosition): Promise<ReplicationStream>;
}

/** Streams from an offset, until the next snapshot if there is one. */
export async function* streamChanges(
  { session, database, open }: ChangeSource,
  start: SourcePosition,
  snapshot: NextSnapshot | null,
): AsyncGenerator<SourceBatch> {
  const { settings, events, context } = session;
  const catalog = new Catalog(database);
  const heartbeatIntervalMs = snapshot === null ? settings.heartbeatIntervalMs : 0;
  let reader = new ChangeReader(session, catalog, start, snapshot);
  let stream = await open(start);
  let reported: SourcePosition | null = null;
  let [nextOffsetMs, nextHeartbeatMs] = [0, 0];
  while (!reader.hasEnded) {
    const nowMs = context.runtime.clock.monotonicMs();
    const messages = reported === null ? [] : await stream.read();
    if (messages === null) {
      stream = await open(reader.offset);
      reader = new ChangeReader(session, catalog, reader.offset, snapshot);
      continue;
    }
    const records = await reader.read(messages);
    if (heartbeatIntervalMs > 0 && nowMs >= nextHeartbeatMs) {
      nextHeartbeatMs = nowMs + heartbeatIntervalMs;
      if (settings.heartbeatQuery) await database.query(settings.heartbeatQuery);
      records.push(events.heartbeat(reader.offset));
    }
    if (records.length === 0 && (reader.offset === reported || nowMs < nextOffsetMs)) continue;
    reported = reader.offset;
    nextOffsetMs = nowMs + IDLE_OFFSET_INTERVAL_MS;
    yield { records, offsets: [{ partition: events.partition, offset: reported }] };
  }
  await stream.close();
}

/**
 * The course of one task: it decides from the stored offset and the slot whether to take a snapshot, and then streams.
 * It never continues across a gap unless the config asks for that.
 */
import type { SourcePosition } from '../../data/record.ts';
import type { SourceBatch } from '../../plugin/plugin.ts';
import type { Database } from '../database/database.ts';
import { Catalog } from './catalog.ts';
import { streamChanges } from './change-stream.ts';
import { tableId } from './config/settings.ts';
import type { NextSnapshot } from './events/change-reader.ts';
import { chooseKey } from './events/table-key.ts';
import type { Snapshots } from './incremental/snapshots.ts';
import { commitOffset, resumePoint, snapshotOffset } from './offset.ts';
import { preparePublication } from './replication/publication.ts';
import { ReplicationStream, type ServerSettings } from './replication/replication-stream.ts';
import { createSlot, findGap, readServerSettings, readSlot, type Slot } from './replication/slot.ts';
import type { Session } from './session.ts';
import { type OpenSnapshot, openSnapshot, readSnapshot } from './snapshot.ts';

const AFTER_GAP = 'stop the connector and reset its offsets to take a new snapshot, or set snapshot.mode=when_needed';

interface Server extends ServerSettings {
  /** The connection for the catalog and the slot's state. */
  readonly database: Database;
}

export class Capture {
  readonly #session: Session;
  readonly #snapshots: Snapshots;
  #stream: ReplicationStream | null = null;
  #confirmedLsn = 0n;

  constructor(session: Session, snapshots: Snapshots) {
    this.#snapshots = snapshots;
    this.#session = session;
  }

  /** Prepares the publication and the slot, and returns the task's batches. They end only with `initial_only`. */
  async start(stored: SourcePosition | null): Promise<AsyncGenerator<SourceBatch>> {
    const session = this.#session;
    const mode = session.settings.snapshotMode;
    const point = stored && resumePoint(stored);
    if (mode === 'initial_only') {
      return this.#run(
        null,
        point === null || point.isInSnapshot ? await openSnapshot(session, null) : null,
        null,
        null,
      );
    }
    if (mode === 'no_data' && point?.isInSnapshot) {
      throw new Error(
        "the previous snapshot was interrupted; set snapshot.mode=initial, or reset the connector's offsets",
      );
    }
    const database = await session.connect();
    const server = { ...(await readServerSettings(database)), database };
    let slot = await readSlot(database, session);
    const gap = point && (await findGap(database, session, slot, point.lsn));
    if (gap && mode !== 'when_needed' && mode !== 'always') throw new Error(`${gap}; ${AFTER_GAP}`);
    if (gap)
      session.warnOnce(`${gap}; taking a new snapshot, which cannot remove the rows that were deleted meanwhile`);
    const continues = point !== null && !gap;
    const needsSnapshot = mode !== 'no_data' && (!continues || point.isInSnapshot || mode === 'always');
    const isNewPublication = await preparePublication(database, session, !continues);
    // pgoutput cannot decode the changes from before its publication existed.
    if (slot !== null && !continues && (slot.isInvalid || isNewPublication)) {
      await this.#discardBacklog(database, slot, needsSnapshot);
      slot = await readSlot(database, session);
    }
    // A new slot would retain changes that no later setting of the publication can repair.
    if (!continues || needsSnapshot) await this.#checkGeneratedKeys(new Catalog(database));
    const resumes = slot !== null && continues && !point.isInSnapshot && point.lsn >= slot.confirmedLsn;
    const backlog = resumes ? stored : slot && this.#at(slot.confirmedLsn);
    if (slot !== null && !needsSnapshot) return this.#run(server, null, null, backlog);
    const exported = await createSlot(session, server, slot !== null);
    const snapshot = needsSnapshot ? await openSnapshot(session, exported) : null;
    await exported.connection.close();
    return this.#run(server, snapshot, backlog, this.#at(exported.lsn));
  }

  confirm(lsn: bigint): void {
    if (lsn > this.#confirmedLsn) this.#confirmedLsn = lsn;
    this.#stream?.confirm(lsn);
  }

  async close(): Promise<void> {
    await this.#stream?.close();
    await this.#session.close();
  }

  #at(lsn: bigint): SourcePosition {
    return commitOffset(lsn, this.#session.nowUs());
  }

  /** Throws if the stream would lack a generated column of a captured table's key. */
  async #checkGeneratedKeys(catalog: Catalog): Promise<void> {
    const { settings } = this.#session;
    const unsent = await catalog.unsentGeneratedColumns(settings.publication);
    if (unsent.size === 0) return;
    for (const table of (await catalog.tables()).filter(settings.isCaptured)) {
      const columns = unsent.get(table.oid);
      if (columns === undefined) continue;
      chooseKey(await catalog.describeTable(table, columns), settings, (message) => this.#session.warnOnce(message));
    }
  }

  async #discardBacklog(database: Database, slot: Slot, needsSnapshot: boolean): Promise<void> {
    const name = this.#session.settings.slot;
    const reason = slot.isInvalid ? 'has been invalidated' : 'is older than the publication';
    this.#session.warnOnce(
      `replication slot '${name}' ${reason}; starting with ${needsSnapshot ? 'a snapshot' : 'new changes'}`,
    );
    const action = slot.isInvalid
      ? 'pg_drop_replication_slot($1)'
      : 'pg_replication_slot_advance($1, pg_current_wal_lsn())';
    await database.query(`SELECT ${action}`, [name]);
  }

  async *#run(
    server: Server | null,
    snapshot: OpenSnapshot | null,
    backlog: SourcePosition | null,
    start: SourcePosition | null,
  ): AsyncGenerator<SourceBatch> {
    if (server !== null && snapshot !== null && backlog !== null) {
      // An earlier snapshot may have written rows that are gone by now. Only the slot knows about their deletion.
      const sourceOffset = snapshotOffset(snapshot.lsn, snapshot.origin.timeUs);
      const { snapshotQueries } = this.#session.settings;
      const wholeTables = new Set(snapshot.tables.map(tableId).filter((id) => !snapshotQueries.get(id)));
      for await (const { records } of this.#changes(server, backlog, { lsn: snapshot.lsn, wholeTables })) {
        yield { records: records.map((record) => ({ ...record, sourceOffset })) };
      }
    }
    if (snapshot !== null) yield* readSnapshot(this.#session, snapshot);
    if (server !== null && start !== null) yield* this.#changes(server, start, null);
  }

  async #open(server: Server, offset: SourcePosition): Promise<ReplicationStream> {
    const session = this.#session;
    const { lsn } = resumePoint(offset);
    const gap = await findGap(server.database, session, await readSlot(server.database, session), lsn);
    if (gap !== null) throw new Error(`${gap}; ${AFTER_GAP}`);
    // The connection outlives the task's signal, so that the last offsets can still be confirmed.
    const connection = await session.connect({ isReplication: true, survivesAbort: true });
    this.#stream = new ReplicationStream(connection, lsn, session.settings, server, session.context.runtime);
    this.#stream.confirm(this.#confirmedLsn);
    return this.#stream;
  }

  #changes(server: Server, start: SourcePosition, snapshot: NextSnapshot | null): AsyncGenerator<SourceBatch> {
    const open = (offset: SourcePosition) => this.#open(server, offset);
    return streamChanges(
      { session: this.#session, database: server.database, snapshots: this.#snapshots, open },
      start,
      snapshot,
    );
  }
}

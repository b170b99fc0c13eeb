/** Builds Debezium's records: change events, tombstones, transaction boundaries, messages and heartbeats. */

import { inMapOrder } from '../../../../../base/java/order.ts';
import { randomHex } from '../../../../../base/random-hex.ts';
import type { Runtime } from '../../../../../runtime/runtime.ts';
import type { Header, SourcePosition, SourceRecord } from '../../../data/record.ts';
import type { Schema } from '../../../data/schema.ts';
import { REQUIRED } from '../../../data/schema-builders.ts';
import { Struct, type Value } from '../../../data/value.ts';
import type { Settings, TableName } from '../config/settings.ts';
import { binaryFormat } from '../types/type-mapping.ts';
import * as schemas from './event-schemas.ts';
import type { Table } from './table.ts';

/** A record whose offset is set once the records that follow it in the same change are known. */
export type Event = Omit<SourceRecord, 'sourceOffset'> & { sourceOffset: SourcePosition };

/** What the `source` blocks of one transaction, or of one snapshot, have in common. */
export class Origin {
  readonly transactionId: bigint | null;
  readonly timeUs: bigint;
  readonly timeMs: bigint;
  readonly timeNs: bigint;
  /** The first part of `sequence`: the end of the previous commit. */
  readonly sequencePrefix: string;
  /** The replication origin of a transaction that another server wrote first. */
  upstream: { readonly name: string; readonly lsn: bigint } | null = null;
  /** The number of events in total and by table, if transaction metadata is on. */
  eventCount = 0n;
  readonly tableCounts = new Map<string, bigint>();

  constructor(transactionId: bigint | null, timeUs: bigint, previousCommit: bigint | null) {
    this.transactionId = transactionId;
    this.timeUs = timeUs;
    this.timeMs = timeUs / 1000n;
    this.timeNs = timeUs * 1000n;
    this.sequencePrefix = previousCommit === null ? '[null,"' : `["${previousCommit}","`;
  }
}

export interface RowChange {
  readonly op: 'r' | 'c' | 'u' | 'd' | 't';
  readonly key: Struct | null;
  readonly before: Struct | null;
  readonly after: Struct | null;
  /** Links the two halves of a key change. */
  readonly header?: Header;
}

const NO_OFFSET: SourcePosition = {};
const NO_TABLE: TableName = { schema: '', name: '' };

export class EventBuilder {
  readonly partition: SourcePosition;
  readonly #settings: Settings;
  readonly #runtime: Runtime;
  readonly #headers: readonly Header[];
  readonly #messageSchemas: ReturnType<typeof schemas.messageSchemas>;
  #now = { number: 0, ms: 0n, us: 0n, ns: 0n };

  constructor(settings: Settings, runtime: Runtime) {
    this.partition = { server: settings.prefix };
    this.#settings = settings;
    this.#runtime = runtime;
    this.#messageSchemas = schemas.messageSchemas(binaryFormat(settings.types)[0]);
    const random = randomHex(runtime.random, 16);
    const runId = random.replace(/^(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-8$4-');
    const context = { connectorLogicalName: settings.prefix, taskId: '0', connectorName: 'postgresql', runId };
    this.#headers = Object.entries(settings.hasContextHeaders ? context : {}).map(([name, value]) => {
      return { key: `__debezium.context.${name}`, schema: REQUIRED.string, value };
    });
  }

  /** `marker` is the value of `source.snapshot`. The rows of an incremental snapshot have no LSN. */
  change(table: Table, change: RowChange, origin: Origin, lsn: bigint | null, marker: string | null = null): Event {
    const { ms, us, ns } = this.#time();
    const source = this.#source(table, origin, lsn, marker);
    const block = change.op === 'r' || lsn === null ? null : this.#transactionBlock(table.id, origin, lsn);
    const value = new Struct(table.envelopeSchema, [change.before, change.after, source, block, change.op, ms, us, ns]);
    const headers = change.header === undefined ? this.#headers : [change.header, ...this.#headers];
    return this.#event(table.topic, change.key?.schema ?? null, change.key, value, headers);
  }

  tombstone(deletion: Event): Event {
    return { ...deletion, valueSchema: null, value: null };
  }

  boundary(status: 'BEGIN' | 'END', origin: Origin, lsn: bigint): Event {
    const id = `${origin.transactionId}:${lsn}`;
    const tables = [...inMapOrder(origin.tableCounts)].map((entry) => new Struct(schemas.TABLE_COUNT, entry));
    const counts: Value[] = status === 'END' ? [origin.eventCount, tables] : [null, null];
    const value = new Struct(schemas.TRANSACTION_VALUE, [status, id, ...counts, origin.timeMs]);
    const key = new Struct(schemas.TRANSACTION_KEY, [id]);
    return this.#event(this.#settings.transactionTopic, key.schema, key, value, []);
  }

  message(prefix: string, content: Buffer, origin: Origin, lsn: bigint): Event {
    const [valueSchema, messageSchema] = this.#messageSchemas;
    const message = new Struct(messageSchema, [prefix, binaryFormat(this.#settings.types)[1](content)]);
    const block = this.#transactionBlock('LOGICAL_DECODING_MESSAGE', origin, lsn);
    const source = this.#source(NO_TABLE, origin, lsn, null);
    const value = new Struct(valueSchema, ['m', this.#time().ms, source, block, message]);
    const key = new Struct(schemas.MESSAGE_KEY, [prefix]);
    return this.#event(`${this.#settings.prefix}.message`, key.schema, key, value, []);
  }

  heartbeat(offset: SourcePosition): SourceRecord {
    const key = new Struct(schemas.HEARTBEAT_KEY, [this.#settings.prefix]);
    const value = new Struct(schemas.HEARTBEAT_VALUE, [this.#time().ms]);
    return {
      ...this.#event(this.#settings.heartbeatTopic, key.schema, key, value, []),
      sourceOffset: offset,
    };
  }

  #event(topic: string, keySchema: Schema | null, key: Value, value: Struct, headers: readonly Header[]): Event {
    return {
      topic,
      partition: null,
      keySchema,
      key,
      valueSchema: value.schema,
      value,
      timestampMs: null,
      headers,
      sourcePartition: this.partition,
      sourceOffset: NO_OFFSET,
    };
  }

  #source(table: TableName, origin: Origin, lsn: bigint | null, marker: string | null): Struct {
    return new Struct(schemas.SOURCE, [
      schemas.DEBEZIUM_VERSION,
      'postgresql',
      this.#settings.prefix,
      origin.timeMs,
      // Debezium leaves this default to the converter, but this connector's converters keep nulls.
      marker ?? 'false',
      this.#settings.database.database,
      lsn === null ? '[null,null]' : `${origin.sequencePrefix}${lsn}"]`,
      origin.timeUs,
      origin.timeNs,
      table.schema,
      table.name,
      origin.transactionId,
      lsn,
      null,
      origin.upstream?.name ?? null,
      origin.upstream?.lsn ?? null,
    ]);
  }

  #transactionBlock(collection: string, origin: Origin, lsn: bigint): Struct | null {
    if (!this.#settings.hasTransactionMetadata || origin.transactionId === null) return null;
    const order = (origin.tableCounts.get(collection) ?? 0n) + 1n;
    origin.tableCounts.set(collection, order);
    return new Struct(schemas.TRANSACTION_BLOCK, [`${origin.transactionId}:${lsn}`, ++origin.eventCount, order]);
  }

  #time() {
    const number = this.#runtime.clock.nowMs();
    if (number !== this.#now.number) {
      const ms = BigInt(Math.floor(number));
      this.#now = { number, ms, us: ms * 1000n, ns: ms * 1_000_000n };
    }
    return this.#now;
  }
}

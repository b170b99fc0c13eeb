/** A table of one group type's records in `__consumer_offsets`, with one row per record type. */
import { decodeMessage } from '../../protocol/codec.ts';
import type { Message } from '../../protocol/schema.ts';

export interface RecordRow {
  readonly type: number;
  readonly key: Message;
  readonly value: Message;
}

/** A null value is a tombstone for the key. */
export interface GroupKeyedRecord<Kind extends string, Value> {
  readonly kind: Kind;
  readonly groupId: string;
  readonly value: Value | null;
}

export interface MemberKeyedRecord<Kind extends string, Value> extends GroupKeyedRecord<Kind, Value> {
  readonly memberId: string;
}

export const recordRow = (type: number, key: unknown, value: unknown): RecordRow => ({
  type,
  key: key as Message,
  value: value as Message,
});

export class RecordRows<GroupRecord extends GroupKeyedRecord<string, unknown>> {
  readonly #rows: Readonly<Record<GroupRecord['kind'], RecordRow>>;
  readonly #kinds: ReadonlyMap<number, GroupRecord['kind']>;

  constructor(rows: Readonly<Record<GroupRecord['kind'], RecordRow>>) {
    this.#rows = rows;
    const kinds = Object.keys(rows) as GroupRecord['kind'][];
    this.#kinds = new Map(kinds.map((kind) => [rows[kind].type, kind]));
  }

  has(record: { readonly kind: string }): record is GroupRecord {
    return record.kind in this.#rows;
  }

  row(kind: GroupRecord['kind']): RecordRow {
    return this.#rows[kind];
  }

  /** Returns null if the type is not in this table. The key and value are decoded after their two-byte prefix. */
  decode(type: number, key: Uint8Array, value: Uint8Array | null): GroupRecord | null {
    const kind = this.#kinds.get(type);
    if (kind === undefined) return null;
    const messages = this.#rows[kind];
    // Copy the value: the bytes belong to the log, and some records retain part of them.
    const own = value === null ? null : Buffer.from(value);
    return {
      kind,
      ...(decodeMessage(messages.key, 0, key, 2) as object),
      value: own === null ? null : decodeMessage(messages.value, own.readInt16BE(0), own, 2),
    } as GroupRecord;
  }
}

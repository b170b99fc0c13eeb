/** The keys by which a join looks up rows. Equal values have the same key, but values with the same key may differ. */
import type { SqlValue } from '../../../runtime/sqlite/values.ts';
import { textOf } from '../values/compare.ts';
import { momentOf } from '../values/moment.ts';
import { fromSql } from './json-functions.ts';

/** Ignores whatever SQLite's conversions and collations may ignore, and the quotes of a decoded string. */
export function sqliteKey(value: SqlValue): SqlValue {
  if (value === null) return null;
  if (typeof value === 'number' || typeof value === 'bigint') return Number(value);
  const text = textOf(value).replaceAll('"', '').trim().toLowerCase();
  const number = text.startsWith('0x') ? Number.NaN : Number(text.replace('inf', 'Infinity'));
  return Number.isNaN(number) ? text : number;
}

/** The keys for the equality of two fields, in which times are equal if their instants are. */
export class FieldKeys {
  #hasTimeWithoutZone = false;
  #hasTimeWithOffset = false;

  /** A time without a zone equals that time in every zone, which one key cannot express. */
  get mayMissMatches(): boolean {
    return this.#hasTimeWithoutZone && this.#hasTimeWithOffset;
  }

  readonly of = (value: SqlValue): SqlValue => {
    const moment = momentOf(fromSql(value));
    if (moment === undefined) return sqliteKey(value);
    if (moment.offsetMs === undefined) this.#hasTimeWithoutZone = true;
    else if (moment.offsetMs !== 0) this.#hasTimeWithOffset = true;
    return moment.wallMs - (moment.offsetMs ?? 0);
  };
}

/** What Debezium's transforms know about a change event. */
import type { ConnectRecord } from '../../data/record.ts';
import { Struct, type Value } from '../../data/value.ts';

/** Returns the value if it is a change event, and not a heartbeat, a transaction marker or a tombstone. */
export function envelopeOf({ valueSchema, value }: ConnectRecord): Struct | undefined {
  return value instanceof Struct && valueSchema?.name?.endsWith('.Envelope') ? value : undefined;
}

/** Whether a value is null, or a string that Java's `trim` leaves empty. */
export function isBlank(value: Value): boolean {
  return value === null || (typeof value === 'string' && /^[\0- ]*$/.test(value));
}

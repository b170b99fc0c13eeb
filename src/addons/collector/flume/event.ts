/** Flume's event, and its Avro encoding (`AvroFlumeEvent`), which Kafka channels and the avro source use. */
import { inSetOrder } from '../../../base/java/order.ts';
import { AvroReader, avroBytes, avroCount } from './avro-binary.ts';

export type EventHeaders = Record<string, string>;

export interface FlumeEvent {
  /** An object without a prototype, so that any text can be a header name. */
  headers: EventHeaders;
  body: Buffer;
}

export function newEvent(body: Buffer, headers?: Readonly<EventHeaders>): FlumeEvent {
  return { headers: Object.assign(Object.create(null), headers), body };
}

/** Returns the header names in the order in which Flume writes them, so that both produce the same bytes. */
export function headerNames({ headers }: FlumeEvent): string[] {
  const names = Object.keys(headers);
  return names.length < 2 ? names : inSetOrder(names, (name) => name);
}

export function encodeEvent(event: FlumeEvent): Buffer {
  const names = headerNames(event);
  const parts: Buffer[] = names.length === 0 ? [] : [avroCount(names.length)];
  for (const name of names) {
    parts.push(...avroBytes(Buffer.from(name)), ...avroBytes(Buffer.from(event.headers[name] as string)));
  }
  return Buffer.concat([...parts, avroCount(0), ...avroBytes(event.body)]);
}

/** Throws a RangeError if the data is not an event. */
export function readEvent(reader: AvroReader): FlumeEvent {
  const event = newEvent(Buffer.alloc(0));
  reader.items(() => {
    const name = reader.string();
    event.headers[name] = reader.string();
  });
  event.body = reader.sized();
  return event;
}

/** Throws a RangeError if the data is not an event. */
export function decodeEvent(bytes: Buffer): FlumeEvent {
  return readEvent(new AvroReader(bytes));
}

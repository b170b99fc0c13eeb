/**
 * Reads the framing of metadata and remote log metadata records: the frame version, the record type and version, and
 * the fields. The error messages are Kafka's, because Kafka's tool prints them in place of the record.
 */
import { readUnsignedVarint, varintEnd } from '../../base/varint.ts';
import { decodePrefix } from '../../protocol/codec.ts';
import type { Message } from '../../protocol/schema.ts';

const FRAME_VERSION = 1;
const UNKNOWN_TYPE = 'org.apache.kafka.common.errors.UnsupportedVersionException: Unknown metadata id ';

export interface FramedRecord {
  readonly message: Message;
  readonly version: number;
  readonly value: unknown;
}

export function messagesByType(module: object): ReadonlyMap<number, Message> {
  return new Map((Object.values(module) as Message[]).map((message) => [message.apiKey as number, message]));
}

export function readFramed(bytes: Buffer, messages: ReadonlyMap<number, Message>): FramedRecord {
  let at = 0;
  const take = (what: string): number => {
    const value = readUnsignedVarint(bytes, at, bytes.length);
    if (varintEnd < 0) throw new RangeError(`Error while reading ${what}`);
    at = varintEnd;
    if (value > 0x7fff) throw new RangeError(`Value for ${what} was too large.`);
    return value;
  };
  const frame = take('frame version');
  if (frame === 0) {
    const why = 'Note that upgrades from the preview release of KRaft in 2.8 to newer versions are not supported.';
    throw new RangeError(`Could not deserialize metadata record with frame version 0. ${why}`);
  }
  if (frame !== FRAME_VERSION) {
    const why = `unknown frame version ${frame}(only frame version ${FRAME_VERSION} is supported)`;
    throw new RangeError(`Could not deserialize metadata record due to ${why}`);
  }
  const type = take('type');
  const version = take('version');
  const message = messages.get(type);
  if (message === undefined) throw new RangeError(`${UNKNOWN_TYPE}${type}`);
  const { value, end } = decodedOr(`Failed to deserialize record with type ${type}`, () =>
    decodePrefix(message, version, bytes, at),
  );
  if (end < bytes.length) throw new RangeError(`Found ${bytes.length - end} byte(s) of garbage after ${type}`);
  return { message, version, value };
}

function decodedOr<T>(message: string, decode: () => T): T {
  try {
    return decode();
  } catch (cause) {
    throw new RangeError(message, { cause });
  }
}

/** Implements the deserializers of Kafka's Java client. Each returns a printable value. */
import { excerpt } from '../../base/excerpt.ts';
import { javaDoubleText, javaFloatText } from '../../base/java/double.ts';

export type Deserialize = (bytes: Buffer) => string | Buffer;

const PACKAGE = 'org.apache.kafka.common.serialization.';

/** The bytes of a record are not valid for the deserializer. */
export class DeserializationError extends Error {
  /** The message of Kafka's deserializer for the same bytes. */
  readonly kafkaMessage: string;

  constructor(message: string, kafkaMessage: string) {
    super(message);
    this.kafkaMessage = kafkaMessage;
  }
}

function sized(name: string, size: number, read: (bytes: Buffer) => string): Deserialize {
  // Java's float and double deserializers omit the type from their error message.
  const javaName = /^(?:Float|Double)/.test(name) ? 'Deserializer' : name;
  return (bytes) => {
    if (bytes.length === size) return read(bytes);
    throw new DeserializationError(
      `${name} expects ${size} bytes, but the record has ${bytes.length}`,
      `Size of data received by ${javaName} is not ${size}`,
    );
  };
}

const BACKSLASH = 0x5c;

/** Printable ASCII is kept, except for the backslash; other bytes become `\xNN`. */
function escaped(bytes: Buffer): string {
  let text = '';
  for (const byte of bytes) {
    text +=
      byte >= 32 && byte < 127 && byte !== BACKSLASH
        ? String.fromCharCode(byte)
        : `\\x${byte.toString(16).toUpperCase().padStart(2, '0')}`;
  }
  return text;
}

const UUID_DIGITS = [8, 4, 4, 4, 12];

/** As in Java, groups may omit leading zeros, and the result is lowercase. */
function uuid(bytes: Buffer): string {
  const text = bytes.toString();
  const groups = text.split('-');
  if (text.length <= 36 && groups.length === 5 && groups.every((group) => /^[\da-f]{1,16}$/i.test(group))) {
    const digits = groups.map((group, i) => group.padStart(12, '0').slice(-(UUID_DIGITS[i] as number)));
    return digits.join('-').toLowerCase();
  }
  throw new DeserializationError(`'${excerpt(text, 40)}' is not a UUID`, 'Error parsing data into UUID');
}

function boolean(bytes: Buffer): string {
  const [byte = 0] = bytes;
  if (byte <= 1) return String(byte === 1);
  const read = bytes.readInt8();
  throw new DeserializationError(
    `BooleanDeserializer expects 0 or 1, but the record has the byte ${read}`,
    `Unexpected byte received by BooleanDeserializer: ${read}`,
  );
}

const KNOWN: ReadonlyMap<string, Deserialize> = new Map([
  ['StringDeserializer', (bytes: Buffer) => bytes],
  ['ByteArrayDeserializer', (bytes: Buffer) => bytes],
  ['ByteBufferDeserializer', (bytes: Buffer) => bytes],
  ['BytesDeserializer', escaped],
  ['UUIDDeserializer', uuid],
  ['ShortDeserializer', sized('ShortDeserializer', 2, (bytes) => String(bytes.readInt16BE()))],
  ['IntegerDeserializer', sized('IntegerDeserializer', 4, (bytes) => String(bytes.readInt32BE()))],
  ['LongDeserializer', sized('LongDeserializer', 8, (bytes) => String(bytes.readBigInt64BE()))],
  ['FloatDeserializer', sized('FloatDeserializer', 4, (bytes) => javaFloatText(bytes.readFloatBE()))],
  ['DoubleDeserializer', sized('DoubleDeserializer', 8, (bytes) => javaDoubleText(bytes.readDoubleBE()))],
  ['BooleanDeserializer', sized('BooleanDeserializer', 1, boolean)],
]);

/** Returns undefined if the class is unknown. */
export function deserializerOf(className: string): Deserialize | undefined {
  return KNOWN.get(className.startsWith(PACKAGE) ? className.slice(PACKAGE.length) : className);
}

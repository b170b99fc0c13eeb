/** The decoder classes that Kafka includes. Other Java classes cannot be loaded. */
import { javaUtf8Text } from '../../base/java/utf8.ts';
import { javaError } from '../../console/dump/java-error.ts';

type Decode = (bytes: Buffer) => string;

const PACKAGES = ['org.apache.kafka.tools.api.', 'kafka.serializer.'];

function atLeast(bytes: Buffer, size: number): Buffer {
  if (bytes.length >= size) return bytes;
  throw javaError(`${bytes.length} bytes are no number of ${size}`, {
    exception: 'java.nio.BufferUnderflowException',
    hint: 'without a decoder class keys and values are printed as text',
  });
}

const DECODERS: Readonly<Record<string, Decode>> = {
  StringDecoder: javaUtf8Text,
  LongDecoder: (bytes) => String(atLeast(bytes, 8).readBigInt64BE(0)),
  IntegerDecoder: (bytes) => String(atLeast(bytes, 4).readInt32BE(0)),
  // Kafka's tool prints the array's address in memory, which is of no use.
  DefaultDecoder: (bytes) => `[${[...new Int8Array(bytes)].join(', ')}]`,
};

export function classDecoder(name: string): Decode {
  const start = PACKAGES.find((prefix) => name.startsWith(prefix)) ?? '';
  const plain = name.slice(start.length);
  if (start !== '' && Object.hasOwn(DECODERS, plain)) return DECODERS[plain] as Decode;
  throw javaError(`there is no decoder ${name}`, {
    exception: 'java.lang.RuntimeException',
    text: `Failed to load decoder class\nCaused by: java.lang.ClassNotFoundException: ${name}`,
    hint: `${Object.keys(DECODERS).join(', ')}, each with ${PACKAGES[0]} in front`,
  });
}

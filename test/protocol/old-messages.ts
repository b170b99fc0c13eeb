/**
 * Messages in the formats before Kafka 0.11, written and read back by the classes of Kafka's Java client 4.4.0. They
 * cover each codec and timestamp type, missing keys and values, and a gap before the last message. Offsets ascend
 * across all of them.
 */
import fs from 'node:fs';

export interface OldMessageCase {
  readonly name: string;
  readonly bytes: Buffer;
  /** Offset, timestamp, timestamp type, key, value. */
  readonly records: readonly [number, number, string, string | null, string | null][];
}

export const OLD_MESSAGES: readonly OldMessageCase[] = JSON.parse(
  fs.readFileSync(new URL('../fixtures/old-messages.json', import.meta.url), 'utf8'),
).map((one: { readonly bytes: string }) => ({ ...one, bytes: Buffer.from(one.bytes, 'base64') }));

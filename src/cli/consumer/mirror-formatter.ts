/** MirrorMaker's formatters for its checkpoint, heartbeat and offset sync topics. Each prints one line per record. */
import type { BulkOutput } from './bulk-output.ts';
import { readable } from './coordinator-formatter.ts';
import type { FormatRecord } from './formatter.ts';

const CLASS_NAME = /^org\.apache\.kafka\.connect\.mirror\.formatters\.(Checkpoint|Heartbeat|OffsetSync)Formatter$/;

/** Reads the fields of a key or a value in order. */
class Fields {
  #rest: Buffer;

  constructor(bytes: Buffer | null) {
    this.#rest = bytes ?? Buffer.alloc(0);
  }

  #take(length: number): Buffer {
    if (length > this.#rest.length) throw new RangeError('the key or value is too short');
    const bytes = this.#rest.subarray(0, length);
    this.#rest = this.#rest.subarray(length);
    return bytes;
  }

  afterVersion(): this {
    const version = this.#take(2).readInt16BE();
    if (version !== 0) throw new RangeError(`unknown version ${version}`);
    return this;
  }

  string(): string {
    return this.#take(this.#take(2).readUInt16BE()).toString();
  }

  int64(): bigint {
    return this.#take(8).readBigInt64BE();
  }

  topicPartition(): string {
    return `${this.string()}-${this.#take(4).readInt32BE()}`;
  }
}

const offsets = (key: Fields, value: Fields): string =>
  `topicPartition=${key.topicPartition()}, upstreamOffset=${value.int64()}, downstreamOffset=${value.int64()}`;

const FORMATS: Readonly<Record<string, (key: Fields, value: Fields) => string>> = {
  Checkpoint: (key, value) =>
    `consumerGroupId=${key.string()}, ${offsets(key, value.afterVersion())}, metadata=${value.string()}`,
  Heartbeat: (key, value) =>
    `sourceClusterAlias=${key.string()}, targetClusterAlias=${key.string()}, timestamp=${value.afterVersion().int64()}`,
  OffsetSync: offsets,
};

/** Returns undefined if the class is not one of MirrorMaker's formatters. */
export function mirrorFormatter(className: string, output: BulkOutput): FormatRecord | undefined {
  const kind = CLASS_NAME.exec(className)?.[1] ?? '';
  const format = FORMATS[kind];
  if (format === undefined) return undefined;
  return ({ offset, key, value }) => {
    const line = Buffer.from(`${kind}{${readable(offset, () => format(new Fields(key), new Fields(value)))}}\n`);
    output.bytes(line, 0, line.length);
  };
}

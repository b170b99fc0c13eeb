/** The load generator. It sends prebuilt Produce frames, so its own cost per record is negligible. */
import { createHash } from 'node:crypto';
import { buildBatch } from '../../src/protocol/batch/batch-builder.ts';
import { CODEC } from '../../src/protocol/compression/compression.ts';
import { decodeResponseFrame, encodeRequestFrame } from '../../src/protocol/frames.ts';
import { produceRequest, produceResponse } from '../../src/protocol/messages/produce.ts';
import { NOT_SERVED_YET } from './offsets.ts';
import { sleep } from './programs.ts';
import { WireConnection } from './wire.ts';

export const PRODUCE_VERSION = 9;

/** Returns a line of `bytes` bytes with little repetition. */
export function lineOf(bytes: number, index: number): string {
  const text = `{"id":${index},"name":"customer ${(index * 7919) % 99_991}","amount":${(index * 104_729) % 1_000_003},"note":"`;
  return `${text}${'abcdefghijklmnopqrstuvwxyz '.repeat(Math.ceil(bytes / 27))}`.slice(0, bytes);
}

/** Returns a JSON event, padded or cut to `bytes` bytes. Its random ids make it compress about as real events do. */
export function jsonLine(bytes: number, index: number): string {
  const random = createHash('sha256').update(`${index}`).digest();
  const event = {
    id: index,
    time: new Date(1_700_000_000_000 + index * 37).toISOString(),
    trace: random.toString('hex', 0, 16),
    customer: `customer-${random.readUInt16BE(16)}`,
    type: ['viewed', 'added', 'ordered', 'returned'][random.readUInt8(18) % 4],
    path: `/products/${random.readUInt16BE(19)}`,
    amount: random.readUInt16BE(21) / 100,
    agent: 'Mozilla/5.0 (X11; Linux x86_64)',
  };
  return JSON.stringify(event).padEnd(bytes).slice(0, bytes);
}

export interface BatchShape {
  readonly topic: string;
  readonly partition?: number;
  readonly records: number;
  readonly recordBytes: number;
  /** If omitted, the records have no keys. */
  readonly keyOf?: (index: number) => string;
  /** Returns a record's value. Defaults to `lineOf`. */
  readonly lineAt?: (bytes: number, index: number) => string;
  /** A CODEC value. Defaults to none. */
  readonly compression?: number;
}

export interface PartitionBatch {
  readonly index: number;
  readonly records: Buffer;
}

/** A request with acks=all and one batch. */
export function produceFrame(shape: BatchShape): Buffer {
  const { topic, partition = 0, records, recordBytes, keyOf, lineAt = lineOf, compression = CODEC.none } = shape;
  const timestamp = Date.now();
  const batch = buildBatch(
    Array.from({ length: records }, (_, i) => ({
      key: keyOf === undefined ? null : Buffer.from(keyOf(i)),
      value: Buffer.from(lineAt(recordBytes, i)),
      timestamp,
    })),
    { compression },
  );
  return batchesFrame(topic, [{ index: partition, records: batch }]);
}

/** A request with acks=all and one batch for each of several partitions. */
export function batchesFrame(topic: string, batches: readonly PartitionBatch[]): Buffer {
  return encodeRequestFrame(
    produceRequest,
    PRODUCE_VERSION,
    { correlationId: 1, clientId: 'bench' },
    { transactionalId: null, acks: -1, timeoutMs: 30_000, topicData: [{ name: topic, partitionData: batches }] },
  );
}

/** Returns the first error code of any partition, or 0. */
function errorOf(response: Buffer): number | undefined {
  const { body } = decodeResponseFrame(produceResponse, PRODUCE_VERSION, response);
  const partitions = body.responses[0]?.partitionResponses;
  return (partitions?.find(({ errorCode }) => errorCode !== 0) ?? partitions?.[0])?.errorCode;
}

export function checkProduced(response: Buffer): void {
  const code = errorOf(response);
  if (code !== 0) throw new Error(`a Produce failed with error ${code}`);
}

/** Sends `frame`, and retries while the broker lists the partition in its metadata but does not serve it yet. */
export async function produceFirst(connection: WireConnection, frame: Buffer): Promise<void> {
  for (let attempt = 0; ; attempt++) {
    const code = await connection.exchange(frame, errorOf);
    if (code === 0) return;
    if (!NOT_SERVED_YET.has(code ?? 0) || attempt === 200) throw new Error(`a Produce failed with error ${code}`);
    await sleep(20);
  }
}

/** Sends `frame` `count` times with up to `inFlight` requests outstanding, and waits for all responses. */
export function produceTimes(
  connection: WireConnection,
  frame: Buffer,
  options: { readonly count: number; readonly inFlight: number },
): Promise<void> {
  return produceInTurn(connection, [frame], options);
}

/** Sends `count` frames, cycling through the given ones. */
export function produceInTurn(
  connection: WireConnection,
  frames: readonly Buffer[],
  { count, inFlight }: { readonly count: number; readonly inFlight: number },
): Promise<void> {
  let sent = 0;
  let completed = 0;
  const done = new Promise<void>((resolve, reject) => {
    const onResponse = (response: Buffer) => {
      try {
        checkProduced(response);
      } catch (error) {
        return reject(error);
      }
      if (++completed === count) resolve();
      else if (sent < count) send();
    };
    const send = () => {
      connection.send(frames[sent++ % frames.length] as Buffer, onResponse);
    };
    while (sent < Math.min(count, inFlight)) send();
  });
  return Promise.race([done, connection.closed]);
}

/** Fills a topic with `records` records, in batches as a Java producer makes them. */
export async function fill(port: number, shape: BatchShape, records: number): Promise<void> {
  const connection = await WireConnection.connect(port);
  try {
    const frame = produceFrame(shape);
    await produceFirst(connection, frame);
    await produceTimes(connection, frame, { count: Math.ceil(records / shape.records), inFlight: 5 });
  } finally {
    connection.close();
  }
}

/** Opens a connection for each frame and sends that frame once, before it calls `use`. Closes the connections afterwards. */
export async function withProducers<T>(
  frames: readonly Buffer[],
  connect: () => Promise<WireConnection>,
  use: (producers: readonly { connection: WireConnection; frame: Buffer }[]) => Promise<T>,
): Promise<T> {
  const producers = await Promise.all(frames.map(async (frame) => ({ connection: await connect(), frame })));
  try {
    for (const { connection, frame } of producers) await produceFirst(connection, frame);
    return await use(producers);
  } finally {
    for (const { connection } of producers) connection.close();
  }
}

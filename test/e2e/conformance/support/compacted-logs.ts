/**
 * Heavily compacted logs for clients to read. One is compacted by the node's cleaner. The others are written batch by
 * batch, in shapes that Kafka's cleaner or an older kts leaves on disk.
 */
import fs from 'node:fs';
import path from 'node:path';
import { connect } from '../../../../src/entry/client.ts';
import { PARTITION_LEADER_EPOCH_AT, setInt32At, setInt64At } from '../../../../src/protocol/batch/batch.ts';
import type { BatchOptions } from '../../../../src/protocol/batch/batch-builder.ts';
import { encodeEndTxnMarker } from '../../../../src/protocol/batch/control-batch.ts';
import { RewrittenBatch } from '../../../../src/storage/cleaner/rewritten-batch.ts';
import type { UnifiedLog } from '../../../../src/storage/log/unified-log.ts';
import { keyedBatch } from '../../../storage/cleaner/support.ts';
import { openLog, testContext } from '../../../storage/support.ts';
import { type Home, startNode, TARGET } from './node.ts';

export interface CompactedLog {
  readonly topic: string;
  /** The offsets of the records that a `read_committed` consumer must return. */
  readonly committed: readonly number[];
  /** The offsets of aborted records and transaction markers. */
  readonly hidden: readonly number[];
}

/** librdkafka gives up after about ten consecutive responses without records. */
const RUN_LENGTH = 24;
/** Above the ids that the node assigns during a test. */
const FIRST_PRODUCER_ID = 1_000_000;
const CLEANED_TOPIC = 'compacted-by-cleaner';

class LogWriter implements CompactedLog {
  readonly topic: string;
  readonly committed: number[] = [];
  readonly hidden: number[] = [];
  readonly log: UnifiedLog;
  readonly #rewritten = new RewrittenBatch();
  #producerId = FIRST_PRODUCER_ID;

  constructor(home: Home, topic: string) {
    const context = testContext();
    context.clock.ms = Date.now();
    this.topic = topic;
    this.log = openLog(context, '', { path: path.join(home.logDirectory, `${topic}-0`), topic, topicId: null });
  }

  newProducer(isTransactional = false): BatchOptions {
    return { producerId: this.#producerId++, producerEpoch: 0, baseSequence: 0, isTransactional };
  }

  record(producer: BatchOptions = {}, outcome: 'committed' | 'hidden' = 'committed'): void {
    this[outcome].push(this.#append(batchOf([`key ${this.log.logEndOffset}`], producer)));
  }

  /** Appends a batch that overwrites the records of the previous call, and returns their offsets. */
  update(producer: BatchOptions = {}): number[] {
    const offset = this.#append(batchOf(['a', 'b'], producer, 'x'.repeat(300)));
    return [offset, offset + 1];
  }

  emptyBatch(producer: BatchOptions = {}): void {
    this.#append(this.#emptied(batchOf(['a', 'b', 'c'], producer)), 5);
  }

  emptySegments(count: number): void {
    for (let i = 0; i < count; i++) {
      this.emptyBatch();
      this.log.roll();
    }
  }

  marker({ producerId = -1 }: BatchOptions, kind: 'commit' | 'abort' | 'emptied'): void {
    const fields = { producerId, producerEpoch: 0, coordinatorEpoch: 0, timestampMs: Date.now() };
    const marker = encodeEndTxnMarker({ ...fields, isCommit: kind !== 'abort' });
    this.hidden.push(this.#append(kind === 'emptied' ? this.#emptied(marker) : marker));
  }

  #emptied(batch: Buffer): Buffer {
    this.#rewritten.begin(batch, 0);
    this.#rewritten.finishEmpty();
    return Buffer.from(this.#rewritten.bytes.subarray(0, this.#rewritten.size));
  }

  /** `gap` is the number of removed offsets before the batch. Returns the batch's base offset. */
  #append(batch: Buffer, gap = 0): number {
    const offset = this.log.logEndOffset + gap;
    setInt64At(batch, 0, offset);
    setInt32At(batch, PARTITION_LEADER_EPOCH_AT, 0);
    this.log.appendAsFollower(batch);
    return offset;
  }
}

function batchOf(keys: readonly string[], options: BatchOptions, value = 'value'): Buffer {
  return keyedBatch(
    keys.map((key) => ({ key, value, timestamp: Date.now() })),
    options,
  );
}

type Shape = (writer: LogWriter) => void;

const SHAPES: Readonly<Record<string, Shape>> = {
  [CLEANED_TOPIC](writer) {
    // The cleaner removes the first run of segments, but keeps an empty batch for each producer of the second.
    for (const isIdempotent of [false, true]) {
      for (let i = 0; i < RUN_LENGTH; i++) {
        writer.update(isIdempotent ? writer.newProducer() : {});
        writer.log.roll();
      }
      writer.record();
    }
    writer.committed.push(...writer.update());
    writer.log.roll();
    writer.record();
  },
  'compacted-segments'(writer) {
    for (let run = 0; run < 2; run++) {
      writer.emptySegments(RUN_LENGTH);
      writer.record();
    }
  },
  'compacted-producers'(writer) {
    for (const count of [200, 1, 2, 200]) {
      for (let i = 0; i < count; i++) writer.emptyBatch(writer.newProducer());
      writer.record(writer.newProducer());
    }
    writer.emptyBatch(writer.newProducer());
    writer.log.roll();
    writer.record();
  },
  'compacted-transactions'(writer) {
    for (let i = 0; i < RUN_LENGTH; i++) {
      const producer = writer.newProducer(true);
      writer.emptyBatch(producer);
      writer.marker(producer, i % 2 === 0 ? 'commit' : 'abort');
      writer.log.roll();
    }
    // The aborted transaction starts in an empty batch, and its producer commits the next one.
    const producer = writer.newProducer(true);
    writer.emptyBatch(producer);
    writer.log.roll();
    writer.record({ ...producer, baseSequence: 3 }, 'hidden');
    writer.marker(producer, 'abort');
    writer.record({ ...producer, baseSequence: 4 });
    writer.marker(producer, 'commit');
    writer.record();
  },
  'compacted-markers'(writer) {
    for (let i = 0; i < RUN_LENGTH; i++) {
      writer.marker(writer.newProducer(true), 'emptied');
      writer.log.roll();
    }
    writer.record();
    writer.marker(writer.newProducer(true), 'emptied');
    writer.record();
  },
};

/** Kafka sends empty batches as they are stored, and several clients then fail. It gets only logs without any. */
const HAS_EMPTY_BATCHES = TARGET === 'kts';

function tailShape(endsEmpty: boolean): Shape {
  return (writer) => {
    writer.record();
    writer.record();
    if (HAS_EMPTY_BATCHES && endsEmpty) writer.emptySegments(3);
  };
}

/**
 * Creates the topics on a node that is not running, and returns the logs of each reader. The first is the reader's own,
 * so that the test can append a record after the empty batches at its end. The others are shared.
 */
export async function writeCompactedLogs(
  home: Home,
  readers: readonly { readonly acceptsEmptyTail: boolean }[],
): Promise<CompactedLog[][]> {
  const shapes = [
    ...readers.map(({ acceptsEmptyTail }, i) => [`compacted-tail-${i}`, tailShape(acceptsEmptyTail)] as const),
    ...(HAS_EMPTY_BATCHES ? Object.entries(SHAPES) : []),
  ];
  await createTopics(
    home,
    shapes.map(([topic]) => topic),
  );
  const logs = await Promise.all(
    shapes.map(async ([topic, shape]) => {
      const writer = new LogWriter(home, topic);
      shape(writer);
      await writer.log.close();
      return writer;
    }),
  );
  return logs.slice(0, readers.length).map((tail) => [tail, ...logs.slice(readers.length)]);
}

async function createTopics(home: Home, names: readonly string[]): Promise<void> {
  const node = await startNode(home);
  const client = connect({ bootstrapServers: home.bootstrap, logger: null });
  try {
    const configsOf = (name: string) => ({
      'cleanup.policy': 'compact',
      // Small segments are not merged, and no log exceeds a dirty ratio of 1.
      ...(name === CLEANED_TOPIC ? { 'internal.segment.bytes': '1024' } : { 'min.cleanable.dirty.ratio': '1' }),
    });
    await client.createTopics(names.map((name) => ({ name, partitions: 1, configs: configsOf(name) })));
  } finally {
    await client.close();
    await node.stop();
  }
}

export function hasCleanerFinished(home: Home): boolean {
  if (!HAS_EMPTY_BATCHES) return true;
  const file = path.join(home.logDirectory, 'cleaner-offset-checkpoint');
  return fs.existsSync(file) && new RegExp(`^${CLEANED_TOPIC} 0 [1-9]`, 'm').test(fs.readFileSync(file, 'utf8'));
}

/**
 * kts and Kafka compact the same log. Both keep the same records and batches, and each can continue from the other's
 * result.
 */
import fs from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { COORDINATOR_ORIGIN } from '../../../src/protocol/batch/append-origin.ts';
import { encodeEndTxnMarker } from '../../../src/protocol/batch/control-batch.ts';
import { type Keyed, keyedBatch } from '../../storage/cleaner/support.ts';
import { logConfig, openLog, SeededRandom, testContext } from '../../storage/support.ts';
import { type Engine, type Home, makeHome, type RunningNode, startNode } from './support/node.ts';
import { KAFKA_JARS, kafkaOk } from './support/tools.ts';

const TOPIC = 'table';
const SEED = Number(process.env['KTS_TEST_SEED'] ?? 1);

/** Writes records from several producers, in committed and aborted transactions, across many small segments. */
async function fill(directory: string): Promise<void> {
  const random = new SeededRandom(SEED);
  const context = { ...testContext(), verifiesTransactions: () => false };
  context.clock.ms = Date.now();
  const log = openLog(context, '', {
    path: directory,
    topic: TOPIC,
    topicId: null,
    config: logConfig({ segmentBytes: 4000 }),
  });
  const producers = [0, 1, 2, 3].map((id) => ({ id, sequence: 0, isOpen: false }));
  const end = ({ id }: { readonly id: number }): void => {
    const isCommit = random.int(2) === 0;
    const marker = { producerId: id, producerEpoch: 0, coordinatorEpoch: 0, isCommit, timestampMs: context.clock.ms };
    log.appendAsLeader(encodeEndTxnMarker(marker), 0, COORDINATOR_ORIGIN);
  };
  for (let i = 0; i < 600; i++) {
    const producer = producers[random.int(4)] as (typeof producers)[0];
    const isTransactional = producer.id > 1;
    const records: Keyed[] = Array.from({ length: 1 + random.int(5) }, (_, n) => ({
      key: `key ${random.int(40)}`,
      value: random.int(5) === 0 ? null : `value ${i}.${n}`,
      timestamp: context.clock.ms + i,
    }));
    const { id: producerId, sequence: baseSequence } = producer;
    const of = producerId === 0 ? {} : { producerId, producerEpoch: 0, baseSequence, isTransactional };
    log.appendAsLeader(keyedBatch(records, { ...of, compression: random.int(5) }), 0);
    producer.sequence += records.length;
    producer.isOpen ||= isTransactional;
    if (!producer.isOpen || random.int(3) > 0) continue;
    end(producer);
    producer.isOpen = false;
  }
  for (const producer of producers) if (producer.isOpen) end(producer);
  log.roll();
  log.appendAsLeader(keyedBatch([{ key: 'last', value: 'of all' }]), 0);
  await log.close();
}

describe.skipIf(KAFKA_JARS === undefined)('a compacted log', () => {
  let home: Home;
  let node: RunningNode | null = null;
  const run = (tool: string, args: readonly string[]) => kafkaOk(tool, ['--bootstrap-server', home.bootstrap, ...args]);
  /** Reads all records up to the last value. On a busy machine the tool can time out before the first record. */
  async function consume(last: string): Promise<string> {
    for (let silenceMs = 5_000; ; silenceMs *= 2) {
      const text = await run('console-consumer', [
        ...['--topic', TOPIC, '--partition', '0', '--offset', 'earliest', '--timeout-ms', String(silenceMs)],
        ...['--isolation-level', 'read_committed', '--property', 'print.key=true', '--property', 'print.offset=true'],
      ]).catch((error: Error) => error.message);
      if (text.includes(last)) return text;
    }
  }

  beforeAll(async () => {
    home = await makeHome({ 'log.cleaner.backoff.ms': '200', 'log.segment.delete.delay.ms': '100' });
    await on('kts', async () => {
      // Disable compaction with a dirty ratio that no log exceeds.
      const configs = ['cleanup.policy=compact', 'min.cleanable.dirty.ratio=1', 'delete.retention.ms=600000'];
      await run('topics', ['--create', '--topic', TOPIC, ...configs.flatMap((config) => ['--config', config])]);
    });
    await fill(path.join(home.logDirectory, `${TOPIC}-0`));
  });

  afterAll(async () => {
    await node?.stop();
    home?.remove();
  });

  async function on<T>(engine: Engine, body: () => Promise<T>): Promise<T> {
    node = await startNode(home, engine);
    try {
      return await body();
    } finally {
      await node.stop();
      node = null;
    }
  }

  const checkpoint = (): number => {
    const file = path.join(home.logDirectory, 'cleaner-offset-checkpoint');
    const text = fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : '';
    return Number(new RegExp(`^${TOPIC} 0 (\\d+)$`, 'm').exec(text)?.[1] ?? 0);
  };

  /** Resolves with what Kafka's tool prints of the cleaned log, and with what a consumer reads. */
  async function clean(engine: Engine, last: string): Promise<{ readonly dumped: string; readonly consumed: string }> {
    const before = checkpoint();
    const consumed = await on(engine, async () => {
      const words = ['--alter', '--entity-type', 'topics', '--entity-name', TOPIC];
      await run('configs', [...words, '--add-config', 'min.cleanable.dirty.ratio=0.0001']);
      await expect.poll(checkpoint, { timeout: 60_000 }).toBeGreaterThan(before);
      return consume(last);
    });
    const partition = path.join(home.logDirectory, `${TOPIC}-0`);
    const logs = fs.readdirSync(partition).filter((name) => /\.(?:log|index|timeindex|txnindex)$/.test(name));
    const files = logs.filter((name) => fs.statSync(path.join(partition, name)).size > 0).sort();
    const paths = files.map((name) => path.join(partition, name)).join(',');
    return { dumped: await kafkaOk('dump-log', ['--print-data-log', '--files', paths]), consumed };
  }

  /** Removes what may differ: sizes and positions after recompression, the cleaning time, and checksums. */
  function comparable(dumped: string): string[] {
    const lines = dumped.split('\n').filter((line) => /^(?:baseOffset|\| offset)/.test(line));
    return lines.map((line) => line.replace(/ (?:position|size|crc|deleteHorizonMs|CreateTime): \S+/g, ''));
  }

  it('is compacted by kts as by Kafka', async () => {
    const saved = `${home.logDirectory}.saved`;
    fs.cpSync(home.logDirectory, saved, { recursive: true });
    const byKts = await clean('kts', 'of all');
    fs.rmSync(home.logDirectory, { recursive: true });
    fs.renameSync(saved, home.logDirectory);
    const byKafka = await clean('kafka', 'of all');
    expect(comparable(byKts.dumped).length).toBeGreaterThan(40);
    expect(comparable(byKts.dumped)).toEqual(comparable(byKafka.dumped));
    expect(byKts.dumped).not.toMatch(/Found timestamp mismatch|Mismatches in|isvalid: false|corrupt/i);
    expect(byKts.consumed).toBe(byKafka.consumed);
  });

  it('is served and further compacted by kts after Kafka, and by Kafka after kts', async () => {
    const produce = async (text: string): Promise<void> => {
      const words = ['--topic', TOPIC, '--property', 'parse.key=true', '--property', 'key.separator=='];
      await kafkaOk('console-producer', ['--bootstrap-server', home.bootstrap, ...words], text);
    };
    const before = await on('kts', async () => {
      await produce('key 1=one more\nkey 2=and another\n');
      return consume('and another');
    });
    expect(before).toContain('one more');
    // The last segment becomes cleanable once another one exists. Kafka leaves it for kts here.
    await on('kafka', async () => {
      expect(await consume('and another')).toBe(before);
      const configs = 'segment.ms=1,min.cleanable.dirty.ratio=1';
      await run('configs', ['--alter', '--entity-type', 'topics', '--entity-name', TOPIC, '--add-config', configs]);
      await produce('key 3=the next segment\n');
    });
    const { consumed, dumped } = await clean('kts', 'the next segment');
    expect(dumped).not.toMatch(/Found timestamp mismatch|Mismatches in|isvalid: false|corrupt/i);
    expect(consumed.match(/\tkey 1\t.*/g)).toEqual(['\tkey 1\tone more']);
    expect(await on('kafka', () => consume('the next segment'))).toBe(consumed);
  });
});

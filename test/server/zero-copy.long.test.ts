/** Fetches from a whole node over real sockets, with zero-copy on and off, and in network threads. */

import fs from 'node:fs';
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, it } from 'vitest';
import { RecordBatch } from '../../src/protocol/batch/batch.ts';
import { buildBatch } from '../../src/protocol/batch/batch-builder.ts';
import { readRecords } from '../../src/protocol/batch/record.ts';
import { decodeResponseFrame, encodeRequestFrame } from '../../src/protocol/frames.ts';
import { deleteTopicsRequest, deleteTopicsResponse } from '../../src/protocol/messages/delete-topics.ts';
import { fetchRequest, fetchResponse } from '../../src/protocol/messages/fetch.ts';
import { produceRequest, produceResponse } from '../../src/protocol/messages/produce.ts';
import { HAS_KERNEL_CALLS } from '../support/kernel-calls.ts';
import { HAS_NETWORK_THREADS } from '../support/network-threads.ts';
import { scrape } from './metrics/scrape.ts';
import { Home, type TestNode } from './node-harness.ts';

const PARTITIONS = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11];

let home: Home;
afterEach(() => home.remove());

/** Every byte of a value names its topic and partition. The last partition's slices are too small for zero-copy. */
const valueFor = (topic: string, index: number) => Buffer.alloc(index === 11 ? 900 : 450_000, `${topic}-${index} `);

async function produce(node: TestNode, topic: string, timestamp = Date.now()): Promise<void> {
  const partitionData = PARTITIONS.map((index) => ({
    index,
    records: buildBatch([{ key: Buffer.from('key'), value: valueFor(topic, index), timestamp }]),
  }));
  const request = { acks: 1, timeoutMs: 10_000, topicData: [{ name: topic, partitionData }] };
  await node.call(produceRequest, produceResponse, 9, request);
}

/** Sends a fetch and reads only its first bytes. `finish` reads the rest and returns the number of records. */
async function startFetch(node: TestNode, topic: string, version = 12) {
  const partitions = PARTITIONS.map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 1 << 20 }));
  // On a busy machine, a response without a wait can omit records that are still being loaded.
  const request = { maxWaitMs: 60_000, minBytes: 0, topics: [{ topic, partitions }] };
  const socket = net.connect(node.port, '127.0.0.1');
  socket.write(encodeRequestFrame(fetchRequest, version, { correlationId: 1, clientId: 'test' }, request));
  await new Promise((resolve) => socket.once('readable', resolve));
  const finish = async (): Promise<number> => {
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of socket) {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes >= 4 + (chunks[0] as Buffer).readInt32BE(0)) break;
    }
    const { body } = decodeResponseFrame(fetchResponse, version, Buffer.concat(chunks).subarray(4));
    let count = 0;
    for (const { partitionIndex, records } of body.responses[0]?.partitions ?? []) {
      for (const batch of RecordBatch.all(records as Buffer)) {
        expect(batch.isIntact()).toBe(true);
        for (const { value } of readRecords(batch.bytes, batch.start)) {
          expect(valueFor(topic, partitionIndex).equals(value as Buffer)).toBe(true);
          count++;
        }
      }
    }
    return count;
  };
  return { socket, finish };
}

/** The number of an inode can be reused. */
function identityOf(file: string): string {
  const stat = fs.statSync(file, { throwIfNoEntry: false });
  return `${stat?.ino} ${stat?.birthtimeMs} ${stat?.size}`;
}

const segments = () => fs.globSync(`${home.directories[0]}/{aged,compacted,deleted}-*/00000000000000000000.log*`);

describe.each([
  [true, 'never'],
  [false, 'never'],
  [true, 'always'],
])('with kts.zero.copy=%s and kts.network.threads.mode=%s', (isEnabled, mode) => {
  const isActive = isEnabled && HAS_KERNEL_CALLS;
  const start = (more: Record<string, string> = {}) => {
    home = new Home({ properties: { 'kts.zero.copy': `${isEnabled}`, 'kts.network.threads.mode': mode, ...more } });
    return home.start();
  };

  it('a node returns the same records, and reports its path once', async () => {
    const node = await start({ 'kts.metrics.port': '0' });
    const metrics = async () => {
      const series = await scrape(node.lines);
      return ['active', 'bytes_total'].map((name) => series.get(`kts_network_zero_copy_${name}`));
    };
    await node.createTopic('a', {}, PARTITIONS.length);
    await produce(node, 'a');
    expect(await metrics()).toEqual([undefined, 0]);
    for (const version of [4, 12]) expect(await (await startFetch(node, 'a', version)).finish()).toBe(12);
    const [active, bytes] = await metrics();
    expect([active, Math.round((bytes as number) / 450_000)]).toEqual(isActive ? [1, 22] : [0, 0]);
    const threads = (await scrape(node.lines)).get('kts_network_threads') as number;
    expect(threads > 0).toBe(mode === 'always' && HAS_NETWORK_THREADS);
    const text = isActive ? 'is active' : isEnabled ? 'is not active' : 'is not active: kts.zero.copy is false';
    expect(node.lines.filter((line) => line.includes('Zero-copy'))).toEqual([expect.stringContaining(text)]);
  });

  it('slow readers get their own records while retention, compaction and deletion remove the files', async () => {
    const node = await start({
      'log.initial.task.delay.ms': '0',
      'log.retention.check.interval.ms': '50',
      'log.cleaner.backoff.ms': '50',
      'log.segment.delete.delay.ms': '0',
    });
    const small = { 'segment.bytes': '1048576' };
    await node.createTopic('aged', { ...small, 'retention.bytes': '1000000' }, PARTITIONS.length);
    await node.createTopic('compacted', { ...small, 'cleanup.policy': 'compact' }, PARTITIONS.length);
    for (const topic of ['deleted', 'other']) await node.createTopic(topic, {}, PARTITIONS.length);
    const topics = ['aged', 'compacted', 'deleted'];
    for (const topic of [...topics, ...topics, 'other']) await produce(node, topic);
    const readers = await Promise.all(topics.map((topic) => startFetch(node, topic)));
    const inodes = new Map(
      segments()
        .filter((file) => !file.includes('-11/'))
        .map((file) => [file, identityOf(file)]),
    );
    expect(inodes.size).toBe(33);

    await node.call(deleteTopicsRequest, deleteTopicsResponse, 4, { topicNames: ['deleted'], timeoutMs: 10_000 });
    for (let round = 0; round < 3; round++) for (const topic of ['aged', 'compacted']) await produce(node, topic);
    const isReplaced = ([file, identity]: [string, string]) => identityOf(file) !== identity;
    do {
      // Descriptors are freed by connections that close in the middle of a response, and taken by the next ones.
      (await startFetch(node, 'compacted')).socket.destroy();
      expect(await (await startFetch(node, 'other')).finish()).toBe(12);
      await sleep(20);
    } while (![...inodes].every(isReplaced));

    expect(await Promise.all(readers.map(({ finish }) => finish()))).toEqual([24, 24, 24]);
  });
});

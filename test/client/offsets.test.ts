/** Offset lookups report missing partitions and leaders promptly. */
import { describe, expect, it } from 'vitest';
import { EXIT } from '../../src/base/kts-error.ts';
import { Consumer } from '../../src/client/consumer/consumer.ts';
import { listOffsets, OffsetSpec } from '../../src/client/offsets.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { FakeCluster } from './support/fake-cluster.ts';

describe('a partition that does not exist', () => {
  const missing = [
    { topic: 'none', partition: 0 },
    { topic: 'a', partition: 7 },
  ];

  for (const partition of missing) {
    const key = `${partition.topic}-${partition.partition}`;

    it(`rejects a consumer's lookup for ${key}`, async () => {
      const cluster = new FakeCluster();
      cluster.topic('a');
      const consumer = new Consumer(cluster.view(), {});
      const questions = [
        () => consumer.endOffsets([partition]),
        () => consumer.beginningOffsets([partition]),
        () => consumer.offsetsForTimes([{ ...partition, timestamp: 5 }]),
      ];
      for (const ask of questions) {
        await expect(cluster.until(ask(), 3_000)).rejects.toMatchObject({
          ...partition,
          code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          message: expect.stringContaining(key),
        });
      }
    });
  }

  it('is retried briefly, because it may be new', async () => {
    const cluster = new FakeCluster();
    const results = listOffsets(cluster.view(), [{ topic: 'a', partition: 0, timestamp: OffsetSpec.latest }]);
    await cluster.run(300);
    cluster.topic('a');
    expect((await cluster.until(results)).get('a-0')).toMatchObject({ errorCode: 0, offset: 0 });
  });
});

it("names the broker when a partition's leader is unresponsive", async () => {
  const cluster = new FakeCluster({ brokers: 2 });
  cluster.topic('a', 2);
  cluster.fate = ({ name, broker }) => (name === 'ListOffsets' && broker === 2 ? 'hang' : 'answer');
  const consumer = new Consumer(cluster.view({ apiTimeoutMs: 60_000 }), {});
  const asked = consumer.endOffsets([0, 1].map((partition) => ({ topic: 'a', partition })));
  const message = 'no offset of a-1: broker 2 at b2:9092 does not respond';
  // Programs see a retriable KafkaError, while commands use the exit code of its cause.
  const told = { name: 'KafkaError', errorName: 'REQUEST_TIMED_OUT', retriable: true, message };
  await expect(cluster.until(asked)).rejects.toMatchObject({ ...told, cause: { exitCode: EXIT.unreachable } });
});

it('does not send an older broker a special timestamp that it would treat as a time', async () => {
  const cluster = new FakeCluster();
  cluster.topic('a', 2);
  cluster.newest.set('ListOffsets', 5);
  const queries = [
    { topic: 'a', partition: 0, timestamp: OffsetSpec.maxTimestamp },
    { topic: 'a', partition: 1, timestamp: OffsetSpec.latest },
  ];
  const results = await cluster.until(listOffsets(cluster.view(), queries));
  expect(results.get('a-0')).toMatchObject({ errorCode: ErrorCode.UNSUPPORTED_VERSION, offset: -1 });
  expect(results.get('a-1')).toMatchObject({ errorCode: 0, offset: 0 });
});

it('matches results to queries without a linear search', async () => {
  const cluster = new FakeCluster();
  cluster.topic('a', 2_000);
  let reads = 0;
  const queries = Array.from({ length: 2_000 }, (_, partition) => ({
    get topic() {
      reads++;
      return 'a';
    },
    partition,
    timestamp: OffsetSpec.latest,
  }));
  expect((await cluster.until(listOffsets(cluster.view(), queries))).size).toBe(queries.length);
  expect(reads).toBeLessThan(20 * queries.length);
});

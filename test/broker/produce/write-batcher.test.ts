import { expect, it, onTestFinished } from 'vitest';
import { BrokerHarness, records } from '../harness.ts';

const PRODUCE = 0;

it('leaves only a few single-partition writes to the end of a turn, and still combines those', async () => {
  const broker = await BrokerHarness.start();
  onTestFinished(() => broker.remove());
  broker.withTopics({ t: { partitions: 40 } });
  const produce = (index: number) =>
    broker.ask(PRODUCE, 9, {
      acks: 1,
      timeoutMs: 1000,
      topicData: [{ name: 't', partitionData: [{ index, records: records({}, 'a') }] }],
    }).answer;
  const ends = () => broker.replicas.partitionsOf('t').map(({ log }) => log.logEndOffset);
  const responses = [...Array.from({ length: 40 }, (_, index) => produce(index)), produce(5)];
  expect(ends()).toEqual([1, ...Array(16).fill(0), ...Array(23).fill(1)]);
  await Promise.all(responses);
  expect(ends()).toEqual(Array(40).fill(1).with(5, 2));
});

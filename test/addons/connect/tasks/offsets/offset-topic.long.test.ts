import { expect, it, onTestFinished, vi } from 'vitest';
import { OffsetTopic } from '../../../../../src/addons/connect/tasks/offsets/offset-topic.ts';
import { toKafkaError } from '../../../../../src/client/error-text.ts';
import { Producer } from '../../../../../src/client/producer/producer.ts';
import { ErrorCode } from '../../../../../src/protocol/error-codes.ts';
import { sharedBroker } from '../support/broker.ts';

const broker = sharedBroker();

it('names the offset topic if the broker rejects a write, but leaves an outage retriable', async () => {
  await broker.create('offsets', 1, { 'max.message.bytes': '100' });
  const store = new OffsetTopic('offsets', broker.cluster());
  onTestFinished(() => store.close());
  const change = { partition: { file: 'x'.repeat(200) }, offset: { position: 1 } };
  await expect(store.write('c', [change])).rejects.toThrow(/^cannot write to the offset topic offsets: .*larger/);
  const outage = toKafkaError(ErrorCode.NOT_ENOUGH_REPLICAS);
  const sendAll = vi.spyOn(Producer.prototype, 'sendAll').mockRejectedValue(outage);
  onTestFinished(() => sendAll.mockRestore());
  await expect(store.write('c', [change])).rejects.toBe(outage);
  expect(await store.read('c')).toEqual([]);
});

import { expect, it, onTestFinished } from 'vitest';
import { OffsetTopic } from '../../../../src/connect/tasks/offsets/offset-topic.ts';
import { sharedBroker } from '../support/broker.ts';

const broker = sharedBroker();

it('names the offset topic if the broker rejects a write', async () => {
  await broker.create('offsets', 1, { 'max.message.bytes': '100' });
  const store = new OffsetTopic('offsets', broker.cluster());
  onTestFinished(() => store.close());
  const change = { partition: { file: 'x'.repeat(200) }, offset: { position: 1 } };
  await expect(store.write('c', [change])).rejects.toThrow(/^cannot write to the offset topic offsets: .*larger/);
});

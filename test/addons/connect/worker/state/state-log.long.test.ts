import { expect, it, onTestFinished, vi } from 'vitest';
import { TopicLog } from '../../../../../src/addons/connect/worker/state/state-log.ts';
import { SILENT_LOGGER } from '../../../../../src/base/logger.ts';
import { Consumer } from '../../../../../src/client/consumer/consumer.ts';
import { sharedBroker } from '../../tasks/support/broker.ts';

const broker = sharedBroker();

it('fails a write while the topic cannot be read, but not for an earlier failure', async () => {
  await broker.create('state');
  const reads = vi.spyOn(Consumer.prototype, 'nextBatches').mockRejectedValue(new Error('access denied'));
  const keys: string[] = [];
  const options = { cluster: broker.cluster(), topic: 'state', partitions: 1, logger: SILENT_LOGGER };
  const log = new TopicLog(options, (key) => keys.push(key));
  onTestFinished(() => log.close());
  await expect(log.append([['a', {}]])).rejects.toThrow('cannot read the topic state: access denied');
  reads.mockRestore();
  await log.append([['b', {}]]);
  expect(keys).toEqual(['a', 'b']);
});

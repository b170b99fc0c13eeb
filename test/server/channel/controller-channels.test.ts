/** Which requests a broker resends when its controller returns in a new epoch. */
import { expect, test } from 'vitest';
import { SILENT_LOGGER } from '../../../src/base/logger.ts';
import type { BrokerConfig } from '../../../src/config/broker-config.ts';
import { PLAINTEXT } from '../../../src/network/client/channel-security.ts';
import {
  allocateProducerIdsRequest,
  allocateProducerIdsResponse,
} from '../../../src/protocol/messages/allocate-producer-ids.ts';
import type { Runtime } from '../../../src/runtime/runtime.ts';
import { ControllerChannels } from '../../../src/server/channel/controller-channels.ts';
import type { RemoteControllerChannel } from '../../../src/server/channel/remote-controller-channel.ts';
import { ManualTime } from '../../support/manual-time.ts';

/** Counts the channel's connections to a silent controller before and after its new epoch. */
async function connectionsOf(channelOf: (channels: ControllerChannels) => RemoteControllerChannel): Promise<number> {
  const time = new ManualTime();
  let connections = 0;
  const connect = () => {
    connections++;
    return new Promise<never>(() => {});
  };
  const channels = new ControllerChannels({
    config: {
      nodeId: 1,
      brokerSessionTimeoutMs: 9_000,
      'controller.socket.timeout.ms': 30_000,
      'socket.connection.setup.timeout.ms': 10_000,
    } as BrokerConfig,
    locate: () => ({ id: 100, host: 'controller', port: 9093 }),
    local: null,
    runtime: { clock: time, timers: time, sockets: { connect } } as unknown as Runtime,
    security: PLAINTEXT,
    logger: SILENT_LOGGER,
  });
  const value = { brokerId: 1, brokerEpoch: 5 };
  const response = channelOf(channels).send(allocateProducerIdsRequest, allocateProducerIdsResponse, 0, value);
  response.catch(() => {});
  for (const step of ['sent', 'new epoch', 'again']) {
    if (step === 'new epoch') channels.controllerChanged();
    await new Promise<void>((resolve) => setImmediate(resolve));
    time.advance(100);
    await new Promise<void>((resolve) => setImmediate(resolve));
  }
  channels.close();
  return connections;
}

test('resends ISR changes and directory assignments, but not client requests', async () => {
  expect(await connectionsOf(({ alterPartition }) => alterPartition)).toBe(2);
  expect(await connectionsOf(({ directoryAssignments }) => directoryAssignments)).toBe(2);
  expect(await connectionsOf(({ forwarding }) => forwarding)).toBe(1);
});

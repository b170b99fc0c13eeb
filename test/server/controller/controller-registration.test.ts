import { setImmediate as turn } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import { SILENT_LOGGER } from '../../../src/base/logger.ts';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import type { ControllerChannel } from '../../../src/broker/services.ts';
import { MetadataDelta } from '../../../src/metadata/delta.ts';
import { METADATA_VERSION, MV } from '../../../src/metadata/features.ts';
import { EMPTY_IMAGE } from '../../../src/metadata/image.ts';
import { ControllerRegistrationSender } from '../../../src/server/controller/controller-registration.ts';
import { ManualTime } from '../../support/manual-time.ts';

const IMAGE = { ...EMPTY_IMAGE, features: new Map([[METADATA_VERSION, MV.controllerRegistration]]) };

describe('controller registration', () => {
  it('is retried after an error until the node stops', async () => {
    const timers = new ManualTime();
    let attempts = 0;
    const channel = {
      send: () => {
        attempts++;
        return Promise.reject(new Error('no controller is active'));
      },
    } as unknown as ControllerChannel;
    const common = { nodeId: 1, incarnationId: ZERO_UUID, endpoints: [], logger: SILENT_LOGGER };
    const sender = new ControllerRegistrationSender({ ...common, channel, timers });
    sender.onMetadataUpdate(new MetadataDelta(EMPTY_IMAGE), IMAGE);
    await turn();
    timers.advance(1_000);
    await turn();
    expect(attempts).toBe(2);
    sender.close();
    timers.advance(600_000);
    await turn();
    expect(attempts).toBe(2);
    expect(timers.timerCount).toBe(0);
  });

  it('warns and waits if another process has replaced it', () => {
    const timers = new ManualTime();
    const send = vi.fn(async () => ({ errorCode: 0 }));
    const warn = vi.fn();
    const common = { nodeId: 1, incarnationId: 'own', endpoints: [], logger: { ...SILENT_LOGGER, warn } };
    const sender = new ControllerRegistrationSender({ ...common, channel: { send } as never, timers });
    for (const incarnationId of ['own', 'other']) {
      const controllers = new Map([[1, { incarnationId, endpoints: [{ host: 'clone', port: 9093 }] }]]);
      sender.onMetadataUpdate(new MetadataDelta(EMPTY_IMAGE), { ...IMAGE, controllers } as never);
    }
    expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('controller 1, at clone:9093'));
    expect(send).not.toHaveBeenCalled();
    timers.advance(10_000);
    expect(send).toHaveBeenCalledOnce();
  });
});

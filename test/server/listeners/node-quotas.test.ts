/** Connection rate limits for hosts whose names resolve differently over time. */
import { promises } from 'node:dns';
import { afterEach, expect, it, vi } from 'vitest';
import { BrokerConfig } from '../../../src/config/broker-config.ts';
import { AddressLimits, nodeQuotas } from '../../../src/server/listeners/node-quotas.ts';
import { NODE } from '../../config/node-properties.ts';
import { ManualTime } from '../../support/manual-time.ts';

afterEach(() => vi.restoreAllMocks());

it("removes a limit from the host's previous address, wherever the name resolves now", async () => {
  const lookup = vi.spyOn(promises, 'lookup');
  const leadsTo = (address: string) => lookup.mockResolvedValue([{ address, family: 4 }] as never);
  const time = new ManualTime();
  const quotas = nodeQuotas(BrokerConfig.from(new Map(NODE)), time);
  const limits = new AddressLimits(quotas);
  const limitOf = (address: string) => quotas.connection.of(address, '', time.monotonicMs())?.limit;
  leadsTo('10.0.0.7');
  await limits.set('office.test', 5);
  expect(limitOf('10.0.0.7')).toBe(5);
  leadsTo('10.0.0.8');
  await limits.set('office.test', 6);
  expect([limitOf('10.0.0.7'), limitOf('10.0.0.8')]).toEqual([undefined, 6]);
  lookup.mockRejectedValue(new Error('EAI_AGAIN'));
  await limits.set('office.test', 7);
  expect(limitOf('10.0.0.8')).toBe(7);
  await limits.set('office.test', null);
  expect(limitOf('10.0.0.8')).toBeUndefined();
});

import { expect, it } from 'vitest';
import { ClientQuotas } from '../../../src/network/quotas/client-quotas.ts';
import { QUOTA_ROWS } from '../../../src/server/metrics/quota-rows.ts';
import { ManualTime } from '../../support/manual-time.ts';

it('reports quota usage and throttle time per client', () => {
  const windows = { samples: 11, windowMs: 1000 };
  const quotas = new ClientQuotas({ clock: new ManualTime(), windows, controllerWindows: windows });
  const set = (key: string, value: number) =>
    quotas.update([{ entity: [{ entityType: 'client-id', entityName: 'c' }], key, value }]);
  for (const key of ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage']) set(key, 100);
  set('controller_mutation_rate', 2);
  const client = { principal: { type: 'User', name: 'u' }, clientId: 'c' };
  quotas.produced(client, 1100);
  quotas.fetched(client, 500);
  quotas.busy(client, 50);
  quotas.controllerMutation.of('u', 'c', quotas.nowMs());
  quotas.produced({ ...client, clientId: 'free' }, 1100);
  const samples = QUOTA_ROWS.map(({ name, read }) => [
    name.replace(/\{.*/, ''),
    ...(read(quotas) as Iterable<unknown>),
  ]);
  expect(samples).toEqual([
    ['kafka_server_quota_byte_rate', [110, 'Produce', '', 'c'], [50, 'Fetch', '', 'c']],
    ['kafka_server_quota_request_time', [0.5, 'Request', '', 'c']],
    ['kafka_server_quota_tokens', [22, 'ControllerMutation', '', 'c']],
    ['kafka_server_quota_throttle_time', [11_000, 'Produce', '', 'c']],
  ]);
});

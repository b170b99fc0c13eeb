import { beforeEach, describe, expect, it } from 'vitest';
import { ClientQuotas } from '../../../src/network/quotas/client-quotas.ts';
import { QuotaLimits } from '../../../src/network/quotas/quota-sensors.ts';
import { ManualTime } from '../../support/manual-time.ts';

const WINDOWS = { samples: 11, windowMs: 1000 };

describe('the limit of a client', () => {
  /** In Kafka's order of precedence. */
  const ORDER = [
    ['u', 'c'],
    ['u', null],
    ['u', undefined],
    [null, 'c'],
    [null, null],
    [null, undefined],
    [undefined, 'c'],
    [undefined, null],
  ] as const;
  const SHARED_BY = ['u c', 'u c', 'u ', 'u c', 'u c', 'u ', ' c', ' c'];

  it('is the most specific one, shared by the clients that it does not distinguish', () => {
    const limits = new QuotaLimits();
    const found: string[] = [];
    for (const [i, [user, clientId]] of [...ORDER.entries()].reverse()) {
      limits.set(user, clientId, i);
      const { limit, ...shared } = limits.find('u', 'c') ?? { limit: -1, user: '', clientId: '' };
      found.unshift(`${limit}: ${shared.user} ${shared.clientId}`);
    }
    expect(found).toEqual(SHARED_BY.map((shared, i) => `${i}: ${shared}`));
    for (const [i, [user, clientId]] of ORDER.entries()) {
      expect(limits.find('u', 'c')?.limit).toBe(i);
      limits.set(user, clientId, null);
    }
    expect(limits.find('u', 'c')).toBeNull();
    expect(limits.isEmpty).toBe(true);
  });

  it('does not apply to other clients', () => {
    const limits = new QuotaLimits();
    limits.set('u', 'c', 1);
    limits.set(undefined, 'd', 2);
    expect(limits.find('u', 'x')).toBeNull();
    expect(limits.find('v', 'c')).toBeNull();
    expect(limits.find('v', 'd')?.limit).toBe(2);
  });
});

describe('client quotas', () => {
  let time: ManualTime;
  let quotas: ClientQuotas;

  const client = (name: string, clientId: string | null = 'c') => ({ principal: { type: 'User', name }, clientId });
  const set = (key: string, value: number | null, user: string | null = null) =>
    quotas.update([{ entity: [{ entityType: 'user', entityName: user }], key, value }]);

  beforeEach(() => {
    time = new ManualTime();
    quotas = new ClientQuotas({ clock: time, windows: WINDOWS, controllerWindows: WINDOWS });
  });

  it('measure nothing before the first quota is set or after the last is removed', () => {
    expect(quotas.isSet).toBe(false);
    expect(quotas.produced(client('a'), 1e9)).toBe(0);
    set('producer_byte_rate', 100);
    expect(quotas.isSet).toBe(true);
    expect(quotas.produced(client('a'), 2000)).toBeGreaterThan(0);
    expect([...quotas.produce.values()]).toHaveLength(1);
    set('producer_byte_rate', null);
    expect(quotas.isSet).toBe(false);
    expect([...quotas.produce.values()]).toHaveLength(0);
  });

  it('can change while in use', () => {
    set('producer_byte_rate', 100);
    expect(quotas.produced(client('a'), 1100)).toBe(11_000);
    set('producer_byte_rate', 1000, 'a');
    expect(quotas.produced(client('a'), 1)).toBe(0);
    set('producer_byte_rate', null, 'a');
    expect(quotas.produced(client('a'), 1)).toBeGreaterThan(1000);
  });

  it('do not count throttled fetches, and allow a batch larger than all windows', () => {
    set('consumer_byte_rate', 100);
    expect(quotas.maxFetchBytes(client('a'))).toBe(1000);
    expect(quotas.maxFetchBytes(client('a', null))).toBe(1000);
    expect(quotas.fetching(client('a'), 5000)).toBe(0);
    expect(quotas.fetched(client('a'), 5000)).toBe(10_000);
    time.advance(10_000);
    expect(quotas.fetching(client('a'), 100)).toBe(10_000);
    time.advance(49_000);
    expect(quotas.fetched(client('a'), 800)).toBe(0);
    expect(quotas.fetching(client('a'), 900)).toBe(0);
    expect(quotas.fetched(client('a'), 200)).toBe(1000);
    expect(quotas.fetching(client('a'), 1)).toBe(1000);
  });

  it('apply to consumers if quota.window.num is 1', () => {
    quotas = new ClientQuotas({ clock: time, windows: { samples: 1, windowMs: 1000 }, controllerWindows: WINDOWS });
    set('consumer_byte_rate', 100);
    expect(quotas.maxFetchBytes(client('a'))).toBe(100);
    expect(quotas.fetched(client('a'), 1000)).toBe(1000);
    expect(quotas.fetching(client('a'), 100)).toBe(1000);
  });

  it('measure request time in percent, and throttle for at most one window', () => {
    set('request_percentage', 10);
    expect(quotas.busy(client('a'), 1000)).toBe(0);
    expect(quotas.busy(client('a'), 10)).toBe(1000);
    expect(quotas.busy(client('a'), 5000)).toBe(1000);
  });

  it('forget idle clients, unless they are over their quota', () => {
    set('producer_byte_rate', 100);
    set('controller_mutation_rate', 1);
    for (let i = 0; i < 50; i++) quotas.produced(client(`u${i}`), 1);
    quotas.controllerMutation.of('a', 'c', time.monotonicMs())?.meter.take(1000, 1, time.monotonicMs());
    time.advance(61_000);
    quotas.produced(client('other'), 1);
    quotas.controllerMutation.of('other', 'c', time.monotonicMs());
    expect([...quotas.produce.values()].map(({ user }) => user)).toEqual(['other']);
    expect([...quotas.controllerMutation.values()].map(({ user }) => user)).toEqual(['a', 'other']);
  });

  it('track at most ten thousand clients', () => {
    set('producer_byte_rate', 100);
    for (let i = 0; i < 10_050; i++) quotas.produced(client(`u${i}`), 1);
    expect([...quotas.produce.values()]).toHaveLength(10_000);
  });
});

import { expect, it } from 'vitest';
import { type Login, LoginThrottle } from '../../src/http/login-throttle.ts';
import { nodeRuntime } from '../../src/runtime/node/node-runtime.ts';

const LIMITS = { pair: 2, account: 4, address: 6, counters: 100 };

function setUp() {
  const time = { nowMs: 0 };
  return { time, throttle: new LoginThrottle({ ...nodeRuntime.clock, monotonicMs: () => time.nowMs }, LIMITS) };
}

it.each<['pair' | 'account' | 'address', (n: number) => Login]>([
  ['pair', () => ({ address: '192.0.2.1', account: 'ana' })],
  ['account', (n) => ({ address: `192.0.2.${n}`, account: 'ana' })],
  ['address', (n) => ({ address: '192.0.2.1', account: `user ${n}` })],
])('blocks one %s at its limit, until five minutes after the first failure', (kind, login) => {
  const { time, throttle } = setUp();
  for (const startMs of [0, 300_000]) {
    for (let n = 0; n < LIMITS[kind]; n++) {
      time.nowMs = startMs + n * 1000;
      expect(throttle.waitSeconds(login(n))).toBe(0);
      throttle.recordFailure(login(n));
    }
    time.nowMs = startMs + 100_500;
    expect(throttle.waitSeconds(login(99))).toBe(200);
    expect(throttle.waitSeconds({ address: '198.51.100.1', account: 'bo' })).toBe(0);
  }
});

it('takes back only the attempt that succeeded', () => {
  const { throttle } = setUp();
  const login = { address: '192.0.2.1', account: 'ana' };
  throttle.recordFailure(login);
  throttle.recordFailure(login)();
  expect(throttle.waitSeconds(login)).toBe(0);
  throttle.recordFailure(login);
  expect(throttle.waitSeconds(login)).toBe(300);
});

it('counts repeated credentials once', () => {
  const { throttle } = setUp();
  const [guessing, misconfigured] = [{ address: '192.0.2.1' }, { address: '192.0.2.2' }];
  for (let n = 0; n < LIMITS.address; n++) {
    throttle.recordFailure(guessing, `password ${n}`);
    throttle.recordFailure(misconfigured, 'old password');
  }
  expect([throttle.waitSeconds(guessing), throttle.waitSeconds(misconfigured)]).toEqual([300, 0]);
});

it('counts an IPv4-mapped address as its IPv4 address', () => {
  const { throttle } = setUp();
  for (let n = 0; n < LIMITS.address; n++) throttle.recordFailure({ address: '::ffff:192.0.2.1' });
  expect(throttle.waitSeconds({ address: '192.0.2.1' })).toBe(300);
});

it('drops the oldest counter when it is full', () => {
  const { throttle } = setUp();
  const oldest = { address: '192.0.2.1' };
  for (let n = 0; n < LIMITS.address; n++) throttle.recordFailure(oldest);
  for (let n = 1; n < LIMITS.counters; n++) throttle.recordFailure({ address: `198.51.100.${n}` });
  expect(throttle.waitSeconds(oldest)).toBe(300);
  throttle.recordFailure({ address: '203.0.113.1' });
  expect(throttle.waitSeconds(oldest)).toBe(0);
});

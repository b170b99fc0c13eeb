import { expect, it } from 'vitest';
import { clientLoad, LookupRun } from '../../../../src/network/server/client-load.ts';
import { API_KINDS, APIS } from '../../../../src/protocol/apis.ts';
import { STATUS } from '../cluster/healthy-lookups.ts';
import { always, setUp } from '../support.ts';

const NOW_MS = 600_000;
const peer = (ageMs: number, idleMs: number) => ({
  clientAddress: '192.0.2.1',
  connectedAtMs: NOW_MS - ageMs,
  lastActiveMs: NOW_MS - idleMs,
  lookups: new LookupRun(),
});
const many = (peerAt: (at: number) => ReturnType<typeof peer>) => Array.from({ length: 400 }, (_, at) => peerAt(at));

function sender(api: string, forMs: number, idleMs = 0) {
  const one = peer(NOW_MS, idleMs);
  if (!APIS.some(({ name, kind }) => name === api && API_KINDS[kind].isLookup)) return [one];
  for (let agoMs = forMs; agoMs > 0; agoMs--) one.lookups.add(api, 'shop', NOW_MS - idleMs - agoMs);
  return [one];
}

it.each([
  ['a client per request', many((at) => peer(500 * at, 500 * at)), 'warning connections-leaking'],
  ['a quiet fleet', many(() => peer(9_000, 8_000)), 'notice connections-leaking'],
  ['a busy fleet with bootstrap connections', many((at) => peer(500 * at, (at % 2) * 500 * at)), undefined],
  ['a metadata loop', sender('Metadata', 130_000), 'warning requests-flooding'],
  ['a scrape', sender('OffsetFetch', 6_000), 'notice requests-flooding'],
  ['a flood that has ended', sender('Metadata', 70_000, 2_000), undefined],
  ['a share consumer', sender('ShareFetch', 70_000), undefined],
])('judges %s, and names the client only with permission', async (_, peers, expected) => {
  const { causes, diagnose } = setUp({
    brokerStatus: always({ ...STATUS, clientLoad: clientLoad(peers, NOW_MS, true) }),
  });
  expect((await causes(7, {}))[0]).toBe(expected);
  const limited = [await diagnose({ isRestricted: true }), clientLoad(peers, NOW_MS, false)];
  expect(JSON.stringify(limited)).not.toMatch(/192\.0|shop/);
});

import { afterEach, expect, it } from 'vitest';
import { type BrokerHarness, turn } from '../harness.ts';
import { loadGroup, startShareHarness } from './share-harness.ts';
import { ShareMember } from './share-member.ts';

let harness: BrokerHarness;
afterEach(() => harness.remove());

it('a member gets data up to its quota, then an empty throttled response, then the rest', async () => {
  harness = await startShareHarness();
  for (let i = 0; i < 10; i++) harness.append('t', 'x'.repeat(1000));
  await loadGroup(harness);
  const entity = [{ entityType: 'client-id', entityName: 'cid' }];
  harness.clientQuotas.update([{ entity, key: 'consumer_byte_rate', value: 500 }]);
  const member = new ShareMember(harness, 'a');
  expect(await member.fetch()).toEqual(['0-3 x1']);
  const { throttleTimeMs, responses } = await member.ask().answer;
  expect(throttleTimeMs).toBeGreaterThan(1000);
  expect(responses).toEqual([]);
  harness.time.advance(11_000);
  expect(await member.fetch()).toEqual(['4-7 x1']);
});

it('a member gets smaller responses while slow consumers exhaust the response memory', async () => {
  harness = await startShareHarness();
  for (let i = 0; i < 10; i++) harness.append('t', 'x'.repeat(20_000));
  await loadGroup(harness);
  harness.responseBytesLeft = 0;
  const member = new ShareMember(harness, 'a');
  expect(await member.fetch()).toEqual(['0-2 x1']);
  // The budget may run out while a member waits.
  harness.responseBytesLeft = 1_000_000;
  expect(await member.fetch()).toEqual(['3-9 x1']);
  const waiting = member.fetch({ maxWaitMs: 500 });
  await turn();
  harness.responseBytesLeft = 0;
  for (let i = 0; i < 10; i++) harness.append('t', 'x'.repeat(20_000));
  expect(await waiting).toEqual(['10-12 x1']);
});

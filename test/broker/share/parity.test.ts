import fs from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { type BrokerHarness, records, topicId, turn } from '../harness.ts';
import { DELIVERY_LIMIT, LOCK_MS, runScenario, type Target } from './parity/scenario.ts';
import { loadGroup, startShareHarness } from './share-harness.ts';

const text = fs.readFileSync(new URL('./parity/expected.txt', import.meta.url), 'utf8');
const scenarios = text
  .trimEnd()
  .split(/^== /m)
  .slice(1)
  .map((scenario) => scenario.trimEnd().split('\n'));

const CONFIGS = { 'share.record.lock.duration.ms': `${LOCK_MS}`, 'share.delivery.count.limit': `${DELIVERY_LIMIT}` };
const PROPERTIES = { 'group.share.min.record.lock.duration.ms': '1000' };

describe('share group responses match Apache Kafka', () => {
  let harness: BrokerHarness;
  afterEach(() => harness.remove());

  it.each(scenarios)('with seed %s', async (seed, ...lines) => {
    // With no records in flight, Kafka's broker fails with an unknown error.
    const expected = lines.map((line) => line.replace(/: -1$/, ': 121'));
    harness = await startShareHarness(CONFIGS, { properties: PROPERTIES });
    await loadGroup(harness);
    const target: Target = {
      groupId: 'g',
      topicId: topicId(0),
      produce: async (count) => {
        harness.partition('t').append(records({}, ...Array.from({ length: count }, () => 'v')), false);
      },
      send: (_memberId, apiKey, body) => harness.ask(apiKey, 2, body).answer,
      pause: async (ms) => {
        harness.time.advance(ms);
        await turn();
      },
    };
    expect(await runScenario(target, Number(seed))).toEqual(expected);
  });
});

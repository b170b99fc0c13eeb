import { expect, it } from 'vitest';
import type { Finding } from '../../../../src/addons/diagnosis/finding.ts';
import { attributeToTopics } from '../../../../src/addons/diagnosis/groups/topic-faults.ts';
import { reader, setUp } from '../support.ts';

it.each([
  [{ cause: 'schema-unknown' }, true],
  [{ cause: 'schema-unknown', topic: 'other' }, false],
  [{ cause: 'fields-changed' }, true],
  [{ cause: 'formats-mixed', count: 20, sampled: 50 }, true],
  [{ cause: 'formats-mixed', count: 1, sampled: 50 }, false],
  [{ cause: 'dead-letter-partitions', topic: 't-dlt', source: 't' }, true],
  [{ cause: 'keys-unsuitable' }, false],
])('lets %j explain a stall: %s', async (evidence, explains) => {
  const { findings } = await setUp().diagnoseAfter(7, { groups: [reader('g', 5)] });
  const [fault, stuck] = attributeToTopics([{ topic: 't', severity: 'notice', ...evidence } as Finding, ...findings]);
  expect(fault?.severity).toBe(explains ? 'warning' : 'notice');
  expect(stuck?.possibleCauses?.[0]).toBe(explains ? 'topic-fault' : 'bad-record');
  expect(stuck?.repairs.some(({ action }) => action === 'skip-record')).toBe(!explains);
  expect(stuck?.possibleCauses).toContain('bad-record');
});

it.each([{ possibleCauses: ['poll-timeout', 'blocked-handler'] }, { newCodec: 'zstd' }])(
  'does not blame the topic for a stall with %j',
  async (evidence) => {
    const [stuck] = (await setUp().diagnoseAfter(7, { groups: [reader('g', 5)] })).findings;
    const findings = [
      { cause: 'fields-changed', topic: 't', severity: 'notice' },
      { ...stuck, ...evidence },
    ] as Finding[];
    expect(attributeToTopics(findings)).toEqual(findings);
  },
);

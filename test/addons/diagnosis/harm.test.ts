import { expect, it } from 'vitest';
import type { Finding } from '../../../src/addons/diagnosis/finding.ts';
import { compareHarm, harmOf, isNeverFolded, worstSeverity } from '../../../src/addons/diagnosis/harm.ts';

const findingOf = (fields: object) => ({ severity: 'warning', symptoms: [], ...fields }) as unknown as Finding;

it.each([
  [{ cause: 'records-lost' }, 'lost-data'],
  [{ cause: 'records-lost', severity: 'notice' }, 'risk'],
  [{ cause: 'requests-rejected', api: 'Produce' }, 'rejected-writes'],
  [{ cause: 'requests-rejected', api: 'AddOffsetsToTxn' }, 'rejected-writes'],
  [{ cause: 'requests-rejected', api: 'OffsetCommit' }, 'stopped-readers'],
  [{ cause: 'requests-rejected', api: 'DescribeConfigs' }, 'risk'],
  [{ cause: 'requests-rejected', api: 'ElectLeaders' }, 'risk'],
  [{ cause: 'requests-rejected', api: 'ListOffsets' }, 'stopped-readers'],
  [{ cause: 'broker-down', symptoms: [{ symptom: 'groups-unavailable' }, { symptom: 'offline' }] }, 'rejected-writes'],
  [{ cause: 'broker-down', symptoms: [{ symptom: 'under-replicated' }] }, 'risk'],
  [{ cause: 'consumer-stuck' }, 'stopped-readers'],
  [{ cause: 'consumer-slow' }, 'lag'],
])('judges %j as %s', (fields, harm) => {
  expect(harmOf(findingOf(fields))).toBe(harm);
  expect(isNeverFolded(findingOf(fields))).toBe(harm === 'lost-data' || harm === 'rejected-writes');
});

it('puts harm before severity, and still finds a critical finding', () => {
  const findings = [{ cause: 'record-corrupt', severity: 'critical' }, { cause: 'records-lost' }].map(findingOf);
  findings.sort(compareHarm);
  expect(findings.map(({ cause }) => cause)).toEqual(['records-lost', 'record-corrupt']);
  expect(worstSeverity(findings)).toBe('critical');
});

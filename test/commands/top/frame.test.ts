/** A frame of `kts top` fits any screen size, and gives each table as many lines as it needs while there is space. */

import { describe, expect, it } from 'vitest';
import type { ClusterActivity } from '../../../src/admin/cluster/cluster-activity.ts';
import { exact, sumOf, unknown } from '../../../src/admin/completeness/measured.ts';
import { fitTable, shortened } from '../../../src/cli/show/fit-table.ts';
import { displayWidth } from '../../../src/cli/show/width.ts';
import { distributeLines, renderFrame, type View } from '../../../src/commands/top/frame.ts';
import { topicSheet } from '../../../src/commands/top/sheets.ts';

const plain = (_: unknown, text: string) => text;
const VIEW: View = { section: undefined, order: 'messages', isPaused: false, error: undefined, time: '12:00:00' };

const RATES = { messagesPerSecond: exact(1234.5), bytesPerSecond: exact(5_000_000), sizeBytes: exact(1 << 30) };
const ACTIVITY: ClusterActivity = {
  topics: Array.from({ length: 40 }, (_, i) => {
    const topic = `${'a-rather-long-name-of-a-topic-'.repeat(i % 4)}${i}`;
    return { ...RATES, messagesPerSecond: exact(i), topic, partitions: 3, unhealthy: i === 7 ? 1 : 0 };
  }),
  groups: [
    {
      ...{ id: '值'.repeat(40), state: 'Stable', type: 'Classic', protocolType: 'consumer', partitions: [] },
      ...{ lag: exact(7), behindMs: exact(61_000), growth: 12, positionGaps: [] },
    },
  ],
  brokers: [{ ...RATES, id: 1, address: 'kafka-1.example.com:9092', isController: true, isSilent: false, leads: 120 }],
  total: { ...RATES, messagesPerSecond: exact(780), bytesPerSecond: exact(200_000_000) },
  lag: exact(7),
  gaps: [],
};

describe('renderFrame', () => {
  it("fills the screen's height, and never uses the last column", () => {
    for (const columns of [20, 60, 80, 200]) {
      for (const rows of [1, 3, 10, 24, 90]) {
        for (const section of [undefined, 'topics', 'groups', 'brokers'] as const) {
          const lines = renderFrame(ACTIVITY, { ...VIEW, section }, { columns, rows }, plain);
          expect(lines).toHaveLength(rows);
          for (const line of lines) expect(displayWidth(line)).toBeLessThan(columns);
        }
      }
    }
  });

  it('shows the totals and all three tables on a small screen', () => {
    const text = renderFrame(ACTIVITY, VIEW, { columns: 60, rows: 20 }, plain).join('\n');
    expect(text).toMatch(/^12:00:00 {2}1 broker, 40 topics by messages, 1 group\n780 msg\/s, 191 MiB\/s, 7 records/);
    for (const head of ['TOPIC', 'GROUP', 'BROKER']) expect(text).toContain(`\n${head}`);
    expect(text).toContain('+12/s');
    expect(text).toContain('q:quit');
  });

  it('marks totals that are lower bounds or unknown, and gives the reason', () => {
    const gaps = [{ what: 'offsets', reason: 'no-leader', topic: 'orders', partition: 1 }] as const;
    const total = { ...RATES, messagesPerSecond: sumOf([exact(780), unknown(gaps)]) };
    const activity = { ...ACTIVITY, total, lag: unknown(gaps), gaps };
    const text = renderFrame(activity, VIEW, { columns: 100, rows: 20 }, plain).join('\n');
    expect(text).toMatch(/\n>=780 msg\/s, .* unknown/);
    expect(text).toContain('the offsets of orders-1 are unknown: the partition has no leader');
  });

  it('shows the error of a failed sample', () => {
    const lines = renderFrame(ACTIVITY, { ...VIEW, error: 'no broker responds' }, { columns: 60, rows: 20 }, plain);
    expect(lines[1]).toBe('no broker responds');
  });
});

it('sorts topics in the chosen order', () => {
  const names = (order: 'messages' | 'name') => topicSheet(ACTIVITY.topics, order).rows.map(([name]) => name);
  expect(names('messages')[0]).toMatch(/39$/);
  expect(names('name')).toEqual(ACTIVITY.topics.map(({ topic }) => topic).sort());
});

it('distributes lines evenly among the tables that need them', () => {
  expect(distributeLines([2, 50, 3], 20)).toEqual([2, 15, 3]);
  expect(distributeLines([2, 2], 20)).toEqual([2, 2]);
  expect(distributeLines([9, 9, 9], 4)).toEqual([2, 1, 1]);
});

it('shortens a column first, and then drops the last columns', () => {
  const sheet = {
    columns: [
      { head: 'NAME', key: 'n' },
      { head: 'A', key: 'a', right: true },
      { head: 'LAST', key: 'l' },
    ],
    rows: [['a-long-name-of-something', 12, 'x\u001b']],
  };
  expect(fitTable(sheet, 50, plain)).toEqual([
    'NAME                       A  LAST',
    'a-long-name-of-something  12  x\\x1b',
  ]);
  expect(fitTable(sheet, 25, plain)[1]).toBe('a-long-name-o…  12  x\\x1b');
  expect(fitTable(sheet, 18, plain)[1]).toBe('a-long-name-o…  12');
  expect(shortened('值值值', 5)).toBe('值值…');
});

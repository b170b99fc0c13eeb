/** The picture of `kts top` fits every screen, and gives each list what it needs as far as there is room. */
import { describe, expect, it } from 'vitest';
import type { ClusterActivity } from '../../../src/admin/cluster-activity.ts';
import { picture, shares, type View } from '../../../src/commands/top/frame.ts';
import { topicSheet } from '../../../src/commands/top/sheets.ts';
import { fitTable, shortened } from '../../../src/console/show/fit-table.ts';
import { displayWidth } from '../../../src/console/show/width.ts';

const plain = (_: unknown, text: string) => text;
const VIEW: View = { section: undefined, order: 'messages', isPaused: false, trouble: undefined, time: '12:00:00' };

const RATES = { messagesPerSecond: 1234.5, bytesPerSecond: 5_000_000, sizeBytes: 1 << 30 };
const ACTIVITY: ClusterActivity = {
  topics: Array.from({ length: 40 }, (_, i) => {
    const topic = `${'a-rather-long-name-of-a-topic-'.repeat(i % 4)}${i}`;
    return { ...RATES, messagesPerSecond: i, topic, partitions: 3, inTrouble: i === 7 ? 1 : 0 };
  }),
  groups: [
    {
      ...{ group: '值'.repeat(40), state: 'Stable', partitions: [] },
      ...{ lag: 7, isUncertain: false, behindMs: 61_000, growth: 12 },
    },
  ],
  brokers: [{ ...RATES, id: 1, address: 'kafka-1.example.com:9092', isController: true, isSilent: false, leads: 120 }],
};

describe('the picture', () => {
  it('has as many lines as the screen, and none that reaches its edge', () => {
    for (const columns of [20, 60, 80, 200]) {
      for (const rows of [1, 3, 10, 24, 90]) {
        for (const section of [undefined, 'topics', 'groups', 'brokers'] as const) {
          const lines = picture(ACTIVITY, { ...VIEW, section }, { columns, rows }, plain);
          expect(lines).toHaveLength(rows);
          for (const line of lines) expect(displayWidth(line)).toBeLessThan(columns);
        }
      }
    }
  });

  it('shows all three lists on a small screen, with their sums above', () => {
    const text = picture(ACTIVITY, VIEW, { columns: 60, rows: 20 }, plain).join('\n');
    expect(text).toMatch(/^12:00:00 {2}1 broker, 40 topics by messages, 1 group\n780 msg\/s, 191 MiB\/s, 7 records/);
    for (const head of ['TOPIC', 'GROUP', 'BROKER']) expect(text).toContain(`\n${head}`);
    expect(text).toContain('+12/s');
    expect(text).toContain('q:quit');
  });

  it('tells of a look that has failed', () => {
    const lines = picture(ACTIVITY, { ...VIEW, trouble: 'no broker answers' }, { columns: 60, rows: 20 }, plain);
    expect(lines[1]).toBe('no broker answers');
  });
});

it('topics are in the chosen order', () => {
  const names = (order: 'messages' | 'name') => topicSheet(ACTIVITY.topics, order).rows.map(([name]) => name);
  expect(names('messages')[0]).toMatch(/39$/);
  expect(names('name')).toEqual(ACTIVITY.topics.map(({ topic }) => topic).sort());
});

it('lines are shared out', () => {
  expect(shares([2, 50, 3], 20)).toEqual([2, 15, 3]);
  expect(shares([2, 2], 20)).toEqual([2, 2]);
  expect(shares([9, 9, 9], 4)).toEqual([2, 1, 1]);
});

it('a column gives way, then the last ones go', () => {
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

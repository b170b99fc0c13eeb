/** Chooses the period that a page's charts cover. The choice is the `range` query parameter. */
import type { Range } from '../../server/history-range.ts';
import { defineStrings } from '../language.ts';
import { currentQuery, hrefWith, navigate } from '../router.ts';

const text = defineStrings<{ label: string; ranges: Record<Range, string> }>({
  en: {
    label: 'Time range',
    ranges: {
      '1h': 'Last hour',
      '6h': 'Last 6 hours',
      '24h': 'Last 24 hours',
      '7d': 'Last 7 days',
      all: 'All history',
    },
  },
  zh: {
    label: '时间范围',
    ranges: { '1h': '最近 1 小时', '6h': '最近 6 小时', '24h': '最近 24 小时', '7d': '最近 7 天', all: '全部历史' },
  },
});

export function currentRange(): string {
  return Object.keys(text.ranges).find((range) => range === currentQuery()['range']) ?? '1h';
}

export function RangePicker() {
  return (
    <select
      class="field"
      aria-label={text.label}
      value={currentRange()}
      onChange={(event) => navigate(hrefWith({ range: event.currentTarget.value }))}
    >
      {Object.entries(text.ranges).map(([range, label]) => (
        <option key={range} value={range}>
          {label}
        </option>
      ))}
    </select>
  );
}

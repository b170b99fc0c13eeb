/** Reads a topic to find its columns. */
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import type { Gap } from '../../completeness/gap.ts';
import { type BrowserOptions, RecordBrowser } from '../browser.ts';
import { offsetCount, spansOf } from '../message-page.ts';
import type { RecordView } from '../record-view.ts';
import { ColumnSurvey, type TopicColumn } from './column-survey.ts';

export interface TopicColumnsOptions extends Pick<BrowserOptions, 'decoder' | 'rewrite' | 'waits'> {
  /** Reads only the newest records. By default all are read, so that a field is found wherever it appears. */
  readonly maxRecords?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface TopicColumns {
  readonly columns: readonly TopicColumn[];
  /** The number of records that were read. */
  readonly records: number;
  /** The number of offsets in the topic. */
  readonly total: number;
  /** Whether every record was read and decoded, and every field is listed. */
  readonly isComplete: boolean;
  readonly hasTooManyFields: boolean;
  readonly gaps: readonly Gap[];
}

export async function topicColumns(
  cluster: ClusterClient,
  topic: string,
  { maxRecords = Number.POSITIVE_INFINITY, signal, ...options }: TopicColumnsOptions = {},
): Promise<TopicColumns> {
  const settings = { readCommitted: true, fetchMaxWaitMs: 0 };
  const browser = await RecordBrowser.open(cluster, { ...options, topics: [topic], settings, readsContent: true });
  const progress = { count: 0, stopped: signal?.aborted ?? false };
  const stop = () => Object.assign(progress, { stopped: true });
  signal?.addEventListener('abort', stop);
  try {
    const survey = new ColumnSurvey();
    let records = 0;
    const visit = (record: RecordView) => {
      records++;
      survey.addRecord(record, topic);
    };
    const range = await browser.plan({ from: undefined, to: { kind: 'latest' } });
    const total = offsetCount(spansOf(range, topic));
    const readsAll = total <= maxRecords;
    await (readsAll ? browser.read(range, { progress, visit }) : browser.readNewest(maxRecords, visit, progress));
    // `readNewest` plans again, and so reports the gaps of the plan a second time.
    const gaps = browser.gaps.slice(readsAll ? 0 : range.gaps.length);
    const { columns, hasTooManyFields } = survey;
    const isWhole = (readsAll || records < maxRecords) && !progress.stopped && gaps.length === 0;
    return { columns, records, total, isComplete: isWhole && !hasTooManyFields, hasTooManyFields, gaps };
  } finally {
    signal?.removeEventListener('abort', stop);
    browser.close();
  }
}

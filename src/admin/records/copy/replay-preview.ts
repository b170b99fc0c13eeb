/** Counts the records that a replay would send, by original topic, and finds what would go wrong in the target. */
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import type { RecordBrowser } from '../browser.ts';
import { type OffsetSpan, offsetCount, rangeOf } from '../message-page.ts';
import type { RecordView } from '../record-view.ts';
import type { ScanProgress } from '../scan.ts';
import { readTopicConfigs } from '../topic-settings.ts';
import { originalTopicsOf } from './dead-letters.ts';
import { type CopyCriteria, copySelection, hasOriginalTopic } from './selection.ts';
import { readRetentionMs } from './target.ts';

/** Headers are written by producers, so the number of names that they can add is limited. */
export const MAX_ORIGINAL_TOPICS = 20;

export const REPLAY_WARNINGS = ['other-origin', 'empty', 'compacted', 'no-key', 'expired'] as const;

export interface ReplayPreviewQuery extends CopyCriteria {
  readonly topic: string;
  readonly spans: readonly OffsetSpan[];
  readonly target: string | undefined;
  /** Counts from the first records. After this time, the counts cover only the offsets that were scanned. */
  readonly budgetMs: number;
  readonly progress: ScanProgress;
}

export interface ReplayPreview {
  readonly scanned: number;
  readonly total: number;
  /** The records that match, whatever their original topic. */
  readonly matches: number;
  /** The records that would be sent. */
  readonly selected: number;
  /** The matches by original topic, the most frequent first. Records that name none or several are not counted. */
  readonly origins: { readonly topic: string; readonly count: number }[];
  /** The matches that name several original topics. */
  readonly ambiguous: number;
  readonly warnings: { readonly kind: (typeof REPLAY_WARNINGS)[number]; readonly count: number }[];
}

async function describeTarget(cluster: ClusterClient, target: string | undefined) {
  if (target === undefined) return { isCompacted: false, expiredBeforeMs: Number.NEGATIVE_INFINITY };
  const [configs, retentionMs = Number.POSITIVE_INFINITY] = await Promise.all([
    readTopicConfigs(cluster, target),
    readRetentionMs(cluster, target),
  ]);
  const isCompacted = configs.some(({ name, value }) => name === 'cleanup.policy' && value?.includes('compact'));
  return { isCompacted, expiredBeforeMs: cluster.runtime.clock.nowMs() - retentionMs };
}

/** `browser` must read committed records only. */
export async function previewReplay(browser: RecordBrowser, query: ReplayPreviewQuery): Promise<ReplayPreview> {
  const { topic, spans, target, originalTopic } = query;
  const { cluster } = browser.consumer;
  const { isCompacted, expiredBeforeMs } = await describeTarget(cluster, target);
  const selection = copySelection(browser, { filter: query.filter, positions: query.positions });
  const counts = { matches: 0, selected: 0, ambiguous: 0 };
  const warnings = { 'other-origin': 0, empty: 0, compacted: 0, 'no-key': 0, expired: 0 };
  const origins = new Map<string, number>();
  const count = (record: RecordView) => {
    const named = originalTopicsOf(record);
    const [origin] = named;
    counts.matches++;
    if (named.length > 1) counts.ambiguous++;
    else if (origin !== undefined && (origins.has(origin) || origins.size < MAX_ORIGINAL_TOPICS)) {
      origins.set(origin, (origins.get(origin) ?? 0) + 1);
    }
    if (originalTopic !== undefined && !hasOriginalTopic(record, originalTopic)) return;
    counts.selected++;
    if (target !== undefined && named.length > 0 && !named.includes(target)) warnings['other-origin']++;
    if (record.key === null && record.value === null) warnings.empty++;
    if (isCompacted) warnings[record.key === null ? 'no-key' : 'compacted']++;
    if (record.timestamp >= 0 && record.timestamp < expiredBeforeMs) warnings.expired++;
  };
  const unread = new Map(spans.map((span) => [span.partition, span]));
  const { clock } = cluster.runtime;
  let untilMs: number | undefined;
  const progress = { count: 0, stopped: query.progress.stopped };
  const checkTime = () => {
    progress.stopped = query.progress.stopped || (untilMs !== undefined && clock.monotonicMs() > untilMs);
  };
  await browser.readStored(rangeOf(spans, topic), {
    progress,
    accepts: selection?.accepts,
    visit: count,
    onIdle: checkTime,
    onConsumed: ({ partition }, offset) => {
      const span = unread.get(partition);
      if (span !== undefined) unread.set(partition, { ...span, start: Math.min(span.end, offset) });
      untilMs ??= clock.monotonicMs() + query.budgetMs;
      checkTime();
    },
  });
  const total = offsetCount(spans);
  return {
    ...counts,
    total,
    scanned: progress.stopped ? total - offsetCount([...unread.values()]) : total,
    origins: [...origins].map(([name, n]) => ({ topic: name, count: n })).sort((a, b) => b.count - a.count),
    warnings: REPLAY_WARNINGS.map((kind) => ({ kind, count: warnings[kind] })).filter((one) => one.count > 0),
  };
}

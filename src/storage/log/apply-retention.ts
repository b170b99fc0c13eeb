/** Deletes the segments that `planRetention` selects, and advances the log start offset past them. */
import { expiryTimeMs } from '../../runtime/scheduling/expiry-time.ts';
import { saveBeforeDeletion } from '../producers/producer-history.ts';
import type { ProducerState } from '../producers/producer-state.ts';
import type { LogSegment } from '../segment/log-segment.ts';
import { floorSegment } from '../segment/segment-read.ts';
import type { LocalLog } from './local-log.ts';
import type { LogAppender } from './log-appender.ts';
import { isOffloading } from './log-config.ts';
import type { LogContext } from './log-context.ts';
import type { LogGaps } from './log-gaps.ts';
import type { LogHealth } from './log-health.ts';
import { planRetention, type RetentionLog } from './log-retention.ts';
import type { LogStart } from './log-start.ts';

/** Expired producers take memory only while their own log is being loaded. */
const MAX_EXPIRED_PRODUCERS = 50_000;

interface ExpiringLog extends RetentionLog {
  readonly segments: readonly LogSegment[];
  readonly producers: ProducerState;
  readonly start: LogStart;
  readonly gaps: LogGaps;
  roll(): void;
  updateHighWatermark(offset: number): number;
}

interface RetentionParts {
  readonly context: LogContext;
  readonly local: LocalLog;
  readonly health: LogHealth;
  readonly appender: LogAppender;
}

/** A recovery replays the active segment, and would bring back all of its expired producers at once. */
function needsNewSnapshot({ producers, segments }: ExpiringLog): boolean {
  return producers.expiredCount >= MAX_EXPIRED_PRODUCERS && (segments.at(-1) as LogSegment).size > 0;
}

/** Returns the number of deleted segments. */
export function applyRetention(log: ExpiringLog, { context, local, health, appender }: RetentionParts): number {
  appender.writePending();
  if (health.closed || health.failure !== null || local.isDeleting) return 0;
  const plan = health.reading(() => planRetention(log, expiryTimeMs(context.clock)));
  return health.changing(`deleting old segments of ${log.name}`, () => {
    // The log must always have an active segment. If it cannot roll now, it keeps the last existing segment.
    if ((plan.mustRoll || needsNewSnapshot(log)) && appender.isEmpty) {
      const threaded = appender.switchToThread();
      if (threaded !== null) threaded.startRoll();
      else health.tryWithSpace(() => log.roll());
    }
    if (health.failure !== null) return 0;
    const expired = Math.min(plan.count, log.segments.length - 1);
    if (expired <= 0) return 0;
    const first = (log.segments[expired] as LogSegment).baseOffset;
    const releasedEnd = log.config.isTiered ? Math.max(log.offloadedEnd, log.start.tieredCheckpoint) : first;
    const count = Math.min(expired, floorSegment(log.segments, releasedEnd));
    for (const line of plan.lines.slice(0, count)) context.logger.info(line);
    if (count > 0) {
      saveBeforeDeletion(local, count, log.producers, context);
      local.deleteOldest(count);
    }
    if (isOffloading(log.config)) log.gaps.keepWithin(first);
    else if (first > log.logStartOffset) {
      log.start.advanceTo(first);
      log.gaps.keepWithin(first);
      log.updateHighWatermark(log.highWatermark);
      context.logger.info(`Incremented log start offset of ${log.name} to ${first} due to segment deletion`);
    }
    return count;
  });
}

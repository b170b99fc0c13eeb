/** Finds leaked connections and floods of requests before a limit rejects them. Only kts brokers report these. */
import { CAUSES } from '../causes/all.ts';
import type { Statuses } from '../cluster/broker-status.ts';
import type { Examination } from '../examination.ts';
import { keepsGrowing } from './leak-checks.ts';

const IDLE = CAUSES['connections-leaking'].thresholds;
const LOOKUPS_PER_SECOND = CAUSES['requests-flooding'].thresholds;

export function checkClientLoad(exam: Examination, statuses: Statuses): void {
  if (exam.viewer.isRestricted) return;
  for (const [broker, { clientLoad }] of statuses) {
    if (clientLoad === undefined) exam.skip('client-load', 'unsupported');
    else exam.ran('client-load');
    const { connections, lookups } = clientLoad ?? {};
    const about = (isFault: boolean) =>
      ({ subject: broker, severity: isFault ? 'warning' : 'notice', link: { to: 'brokers' } }) as const;
    if (connections && connections.idle >= Math.max(IDLE.notice, IDLE.minShare * connections.count)) {
      const { ageSeconds, ...evidence } = connections;
      const recentMs = ageSeconds.map((age) => 1000 * age).filter((ms) => ms <= exam.graceMs);
      const isGrowing = keepsGrowing(
        exam,
        recentMs.map((ms) => exam.snapshot.atMs - ms),
      );
      exam.report(
        { cause: 'connections-leaking', broker, ...evidence },
        { ...about(isGrowing && evidence.idle >= IDLE.warning), actions: [{ action: 'reuse-clients' }] },
      );
    }
    if (lookups && lookups.perSecond >= LOOKUPS_PER_SECOND.notice) {
      const isFault = lookups.perSecond >= LOOKUPS_PER_SECOND.warning && lookups.forMs >= exam.graceMs;
      exam.report(
        { cause: 'requests-flooding', broker, ...lookups },
        { ...about(isFault), actions: [{ action: 'cache-lookups' }] },
      );
    }
  }
}

/** Lists the logs that brokers keep on their disks but do not serve. Only kts has this evidence. */
import { shellQuoted } from '../../../base/shell-words.ts';
import type { Examination } from '../examination.ts';
import { DELETES_RECORDS } from '../repair-terms.ts';
import type { Statuses } from './broker-status.ts';

export function checkStrayLogs(exam: Examination, statuses: Statuses): void {
  for (const [broker, { strays }] of statuses) {
    if (strays === undefined) exam.skip('stray-logs', 'unsupported');
    // The paths name topics that are not in the snapshot.
    else if (exam.viewer.isRestricted) exam.skip('stray-logs', 'denied');
    else exam.ran('stray-logs');
    if (strays === undefined || strays.count === 0 || exam.viewer.isRestricted) continue;
    const { directories, ...evidence } = strays;
    const paths = strays.largest.map(({ path }) => path);
    const removeListed = `rm -r ${paths.map(shellQuoted).join(' ')}`;
    const removeAll = `find -H ${directories.map(shellQuoted).join(' ')} -mindepth 1 -maxdepth 1 -name '*-stray' -exec rm -r {} +`;
    const repair = { broker, ...DELETES_RECORDS };
    const isPartial = paths.length < strays.count;
    exam.report(
      { cause: 'stray-logs', broker, ...evidence },
      {
        subject: broker,
        severity: 'notice',
        link: { to: 'broker', broker },
        actions: [
          { action: 'remove-stray-logs', isPartial, hostCommand: removeListed, ...repair },
          ...(isPartial ? [{ action: 'remove-all-stray-logs', hostCommand: removeAll, ...repair } as const] : []),
        ],
      },
    );
  }
}

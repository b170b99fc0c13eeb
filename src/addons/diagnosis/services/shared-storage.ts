/** Finds groups of Connect workers that share their storage topics, and therefore each run every connector. */
import { MAX_PLACES } from '../../../admin/completeness/gap-summary.ts';
import type { Examination } from '../examination.ts';
import type { ConnectorState } from './lookups.ts';

export interface StoredStates {
  readonly states: readonly ConnectorState[];
  /** The status topics that have connectors. */
  readonly usedTopics: number;
  /** The topics that may be status topics, but are unread or have no records yet. */
  readonly otherTopics: number;
}

/** The assignments of all of Apache's and kts's protocols have a connector's name after its length. */
function encodedName(name: string): Buffer {
  const length = Buffer.byteLength(name);
  return Buffer.concat([Buffer.of(length >> 8, length), Buffer.from(name)]);
}

/** Separate clusters may use the same name for a connector, but then each has it in a status topic of its own. */
export async function checkSharedStorage(
  exam: Examination,
  { states, usedTopics, otherTopics }: StoredStates,
): Promise<void> {
  const running = [...exam.snapshot.groups.values()].flatMap(({ id, protocolType, state }) =>
    protocolType === 'connect' && state === 'Stable' ? id : [],
  );
  if (running.length < 2 || states.length === 0 || exam.trends.hasHiddenTopics) return;
  const assignments = await exam.lookUp('workerAssignments', 'connectors', running, String);
  for (const [connector, stored] of Map.groupBy(states, ({ name }) => name)) {
    const name = encodedName(connector);
    const groups = running.filter((id) => assignments.get(id)?.includes(name)).sort();
    if (groups.length <= stored.length + otherTopics) continue;
    exam.report(
      { cause: 'connect-storage-shared', connector, groups: groups.slice(0, MAX_PLACES) },
      {
        // With enough status topics, a new connector may just not have reported yet.
        severity: usedTopics + otherTopics < running.length ? 'warning' : 'notice',
        link: { to: 'connectors' },
        actions: [{ action: 'separate-storage' }],
      },
    );
    return;
  }
}

/** What the learner is looking at. It is kept in the URL, so it survives a reload and each tab has its own. */
import { currentQuery, hrefWith, navigate, queryString } from '../../dashboard/ui/router.ts';
import type { LabState, StateQuery } from '../api-types.ts';
import type { LessonFocus } from '../lessons/lesson-types.ts';

export const VIEWS: readonly LessonFocus['view'][] = ['replicas', 'files', 'groups', 'quorum'];
const LISTED_PARTITIONS = 6;
/** These widths mirror views.css: a record's cell, and everything beside the cells. */
const CELL_PX = 48;
const BESIDE_CELLS_PX = 820;

export interface Selection {
  readonly view: LessonFocus['view'];
  readonly topic: string;
  readonly partition: number;
  readonly partitionCount: number;
  readonly group: string | undefined;
  readonly node: number | undefined;
  /** The start of the view's window. Without it, the window follows the end of the log. */
  readonly from: number | undefined;
  /** `offset` and `timestamp` are the lookup of the Files view. */
  readonly offset: number | undefined;
  readonly timestamp: number | undefined;
}

/** Falls back to the first topic or group if the selected one does not exist. */
export function selectionOf(state: LabState | undefined): Selection {
  const query = currentQuery();
  const number = (name: string) => (/^\d{1,15}$/.test(query[name] ?? '') ? Number(query[name]) : undefined);
  const topics = state?.overview.topics.items ?? [];
  const groups = state?.overview.groups.items ?? [];
  const topic = topics.find(({ name }) => name === query['topic']) ?? topics.find(({ isInternal }) => !isInternal);
  // Without a leader, the metadata log of a running controller says more than that of a dead one.
  const isLeaderless = query['view'] === 'quorum' && state?.quorum?.leader === null;
  const survivor = state?.nodes.find(({ role, isRunning }) => isLeaderless && role === 'controller' && isRunning);
  return {
    view: VIEWS.find((view) => view === query['view']) ?? 'replicas',
    topic: topic?.name ?? 'orders',
    partition: Math.min(number('partition') ?? 0, (topic?.partitions ?? 1) - 1),
    partitionCount: topic?.partitions ?? 0,
    group: groups.find((group) => group === query['group']) ?? groups[0],
    node: state?.nodes.find(({ id }) => id === number('node'))?.id ?? survivor?.id,
    from: number('from'),
    offset: number('offset'),
    timestamp: number('timestamp'),
  };
}

/** Moves to the view of a lesson's step, once, so that the learner can look elsewhere afterwards. */
export function followLesson({ lesson }: LabState): void {
  const step = lesson === null || lesson.busy ? undefined : `${lesson.id}.${lesson.current}`;
  if (step === currentQuery()['step']) return;
  let url = hrefWith({ step });
  if (lesson !== null && step !== undefined) {
    const { lookup, ...focus } = lesson.focus;
    url = queryString({ ...focus, ...lookup, step });
  }
  navigate(url, { replace: true });
}

export function queryOf(selection: Selection): StateQuery {
  const { view, topic, partition, group, node, from, offset, timestamp } = selection;
  if (view === 'quorum') return { quorum: { node, fromOffset: from } };
  if (view === 'groups') return group === undefined ? {} : { group: { group, from } };
  if (view === 'files') {
    return {
      files: { topic, partition, broker: node, fromOffset: from, lookupOffset: offset, lookupTimestamp: timestamp },
    };
  }
  const count = Math.max(8, Math.min(40, Math.floor((innerWidth - BESIDE_CELLS_PX) / CELL_PX)));
  const first = partition - (partition % LISTED_PARTITIONS);
  const length = Math.min(LISTED_PARTITIONS, selection.partitionCount - first);
  return {
    replicas: { topic, partition, fromOffset: from, count },
    files: { topic, partition, fromOffset: from },
    logs: Array.from({ length }, (_, index) => ({ topic, partition: first + index, count: 8 })),
  };
}

/**
 * Renders one frame of `kts top`. A frame has exactly as many lines as the screen, and no line reaches the last column.
 */

import type { ClusterActivity } from '../../admin/cluster/cluster-activity.ts';
import { summarizeGaps } from '../../admin/completeness/gap-summary.ts';
import { lowerBound } from '../../admin/completeness/measured.ts';
import { countText, plural } from '../../base/plural.ts';
import { printable } from '../../base/printable.ts';
import { sizeText } from '../../base/size-text.ts';
import { fitTable, shortened } from '../../cli/show/fit-table.ts';
import { lagCell, measuredText } from '../../cli/show/measured-text.ts';
import type { Paint } from '../../cli/show/paint.ts';
import type { Sheet } from '../../cli/show/shown.ts';
import { brokerSheet, groupSheet, type Order, topicSheet } from './sheets.ts';

export const SECTIONS = ['topics', 'groups', 'brokers'] as const;
export type Section = (typeof SECTIONS)[number];

export interface View {
  /** If undefined, all sections share the screen. */
  readonly section: Section | undefined;
  readonly order: Order;
  readonly isPaused: boolean;
  /** The error from the latest sample, if any. */
  readonly error: string | undefined;
  readonly time: string;
}

export interface Size {
  readonly columns: number;
  readonly rows: number;
}

const MAX_GAP_LINES = 3;
const KEYS = 'q:quit t:topics g:groups b:brokers a:all s:sort p:pause';

/** Distributes the available lines evenly among the tables. Lines that one table does not need go to the others. */
export function distributeLines(wanted: readonly number[], available: number): number[] {
  const given = wanted.map(() => 0);
  let left = available;
  for (let round = 0; left > 0 && given.some((lines, i) => lines < (wanted[i] as number)); round++) {
    const i = round % wanted.length;
    if ((given[i] as number) >= (wanted[i] as number)) continue;
    given[i] = (given[i] as number) + 1;
    left--;
  }
  return given;
}

function counts(list: readonly unknown[], what: string): string {
  return `${list.length} ${what}${plural(list.length)}`;
}

function headline({ topics, groups, brokers, total, lag }: ClusterActivity, { time, order }: View): string[] {
  const unhealthy = topics.reduce((all, topic) => all + topic.unhealthy, 0);
  const messages = topics.length === 0 ? null : measuredText(total.messagesPerSecond, countText);
  const bytes = lowerBound(total.bytesPerSecond) === null ? '' : `, ${measuredText(total.bytesPerSecond, sizeText)}/s`;
  const rates = messages === null ? 'measuring' : `${messages} msg/s${bytes}`;
  const error = unhealthy === 0 ? '' : `, ${unhealthy} under-replicated or offline`;
  const counted = [counts(brokers, 'broker'), `${counts(topics, 'topic')} by ${order}`, counts(groups, 'group')];
  return [`${time}  ${counted.join(', ')}`, `${rates}, ${lagCell(lag, countText)} records behind${error}`];
}

export function renderFrame(activity: ClusterActivity, view: View, size: Size, paint: Paint): string[] {
  const { rows } = size;
  // Clearing to the end of the line would erase a character in the last column.
  const columns = size.columns - 1;
  const [first = '', second = ''] = headline(activity, view).map((line) => shortened(line, columns));
  const isBad = view.error !== undefined || activity.topics.some(({ unhealthy }) => unhealthy > 0);
  const status = view.error === undefined ? second : shortened(view.error, columns);
  const gaps = summarizeGaps(activity.gaps).slice(0, MAX_GAP_LINES);
  const notes = gaps.map(({ message }) => paint('warn', shortened(printable(message), columns)));
  const head = [first, isBad ? paint('bad', status) : status, ...notes];
  const sheets: Readonly<Record<Section, () => Sheet>> = {
    topics: () => topicSheet(activity.topics, view.order, activity),
    groups: () => groupSheet(activity.groups),
    brokers: () => brokerSheet(activity.brokers),
  };
  const shown = view.section === undefined ? SECTIONS : [view.section];
  const tables = shown.map((section) => fitTable(sheets[section](), columns, paint));
  // Each table has an empty line above it, and the last line lists the keys.
  const room = Math.max(0, rows - head.length - 1 - tables.length);
  const lines = distributeLines(
    tables.map((table) => table.length),
    room,
  );
  const body = tables.flatMap((table, i) => ['', ...table.slice(0, lines[i])]);
  const above = [...head, ...body].slice(0, rows - 1);
  const below = Array.from({ length: Math.max(0, rows - 1 - above.length) }, () => '');
  return [...above, ...below, paint('dim', shortened(view.isPaused ? `paused, p resumes  ${KEYS}` : KEYS, columns))];
}

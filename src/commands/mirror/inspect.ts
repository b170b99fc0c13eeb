/** `kts mirror status` and `kts mirror verify`. */
import { type MirrorStatus, mirrorStatus } from '../../addons/mirror/inspect/status.ts';
import { verifyMirror } from '../../addons/mirror/inspect/verify.ts';
import { spanText } from '../../base/duration.ts';
import { EXIT } from '../../base/kts-error.ts';
import { counted, countText } from '../../base/plural.ts';
import { printable } from '../../base/printable.ts';
import type { Column } from '../../cli/show/shown.ts';
import { type Invocation, type Result, report } from './invocation.ts';

const PLACE: readonly Column[] = [
  { head: 'TOPIC', key: 'topic', mark: () => 'name' },
  { head: 'PARTITION', key: 'partition', right: true },
];
const count = (head: string, key: string): Column => ({ head, key, right: true, format: countText });

function headline({ name, phase, reportedAtMs, delivery, groups }: MirrorStatus, nowMs: number): string {
  if (reportedAtMs === null) return `Mirror ${name} has not started.`;
  const ago = `${spanText(Math.max(0, nowMs - reportedAtMs))} ago`;
  const text = {
    running: `is running, and reported ${ago}`,
    silent: `is not responding; it last reported ${ago}`,
    stopped: `was stopped ${ago}`,
    'cut-over': `was cut over ${ago}`,
  };
  return `Mirror ${name} ${text[phase]}. Delivery: ${delivery}. Groups in step: ${groups}.`;
}

export async function status(invocation: Invocation): Promise<Result> {
  const { context, name, target } = invocation;
  const found = await mirrorStatus(await invocation.connectSource(), target.cluster, name);
  const { partitions, problems, unknown, reportedAtMs, ...summary } = found;
  for (const { kind, text } of problems) report(invocation, `${kind}: ${text}`);
  for (const text of unknown) report(invocation, `unknown: ${text}`);
  const title = headline(found, context.runtime.clock.nowMs());
  const rows = partitions.map(({ topic, partition, position, lag, lagMs }) => [
    topic,
    partition,
    position,
    lag,
    lagMs === null ? null : lagMs / 1000,
  ]);
  const columns = [
    ...PLACE,
    count('POSITION', 'position'),
    count('LAG', 'lag'),
    { head: 'LAG SECONDS', key: 'lagSeconds', right: true },
  ];
  const reportedAt = reportedAtMs === null ? null : new Date(reportedAtMs).toISOString();
  const isWhole = unknown.length === 0 && problems.every(({ kind }) => kind === 'note') && found.phase !== 'silent';
  return {
    lines: [
      title,
      ...[columns.map(({ head }) => head), ...rows].map((row) => row.map((cell) => cell ?? 'unknown').join('\t')),
    ],
    shown: {
      data: { ...summary, reportedAt, partitions, problems, unknown },
      sheets: [{ title, columns, rows }],
      empty: title,
    },
    exitCode: isWhole ? EXIT.ok : EXIT.partial,
  };
}

export async function verify(invocation: Invocation): Promise<Result> {
  const comparison = await verifyMirror(await invocation.connectSource(), invocation.target.cluster, invocation.name);
  const { partitions, incomplete } = comparison;
  const sum = (key: 'equal' | 'different' | 'oneSided' | 'pending') =>
    partitions.reduce((total, partition) => total + partition[key], 0);
  const equal = sum('equal');
  const different = sum('different');
  const oneSided = sum('oneSided');
  const pending = sum('pending');
  for (const text of incomplete) report(invocation, `incomplete: ${text}`);
  const lines = [
    `Compared ${counted(partitions.length, 'partition')}: ${counted(equal, 'record')} equal, ${countText(different)} different.`,
    ...partitions.flatMap(({ topic, partition, firstDifference }) =>
      firstDifference === null ? [] : [printable(`${topic}-${partition}: ${firstDifference}`)],
    ),
    ...(oneSided === 0
      ? []
      : [
          `Not compared, because retention, compaction or the mirror's start has left them on one side only: ${counted(oneSided, 'record')}.`,
        ]),
    ...(pending === 0 ? [] : [`Not compared, because they are not copied yet: ${counted(pending, 'offset')}.`]),
  ];
  const columns = [
    ...PLACE,
    count('EQUAL', 'equal'),
    count('DIFFERENT', 'different'),
    count('ONE-SIDED', 'oneSided'),
    count('PENDING', 'pending'),
  ];
  const rows = partitions.map((partition) => [
    partition.topic,
    partition.partition,
    partition.equal,
    partition.different,
    partition.oneSided,
    partition.pending,
  ]);
  const exitCode = different > 0 ? EXIT.failed : incomplete.length > 0 || pending > 0 ? EXIT.partial : EXIT.ok;
  return {
    lines,
    shown: { data: comparison, sheets: [{ columns, rows, note: lines.join('\n') }], empty: lines.join('\n') },
    exitCode,
  };
}

/** The routes that report on the mirrors whose target is the cluster. The mirror's code is loaded on first use. */
import { z } from 'zod';
import { MIRROR_TOPIC_PREFIX } from '../../../../admin/topics/mirror-topic.ts';
import type { PartitionStatus } from '../../../mirror/inspect/status.ts';
import type { Problem } from '../../../mirror/problems.ts';
import { atLeastSchema } from '../gaps.ts';
import { HttpError } from '../http-error.ts';
import { MirrorAccess, type Viewer } from '../mirrors/mirror-access.ts';
import type { MirrorWatch, Reading } from '../mirrors/watch.ts';
import { listParameters, pageOf, pageSchema } from '../paging.ts';
import { defineRoute } from '../route.ts';
import { figure } from '../summaries.ts';

const MAX_REASONS = 10;

const mirrorSchema = z.object({
  name: z.string(),
  phase: z
    .enum(['running', 'silent', 'stopped', 'cut-over', 'unreadable', 'loading'])
    .describe('`unreadable` and `loading` refer to the state topic, and leave everything else unknown'),
  failure: z.string().nullable().describe('Why the state topic is unreadable, if the user may see the reason'),
  reportedAtMs: figure,
  reportAgeMs: figure,
  delivery: z.enum(['exactly-once', 'at-least-once']).nullable(),
  groups: figure.describe('The number of groups in step. It needs a role for all groups'),
  reportedLag: figure.describe('The lag in offsets at the time of the report. It needs a role for all topics'),
  sourceClusterId: z.string().nullable(),
  source: z.string().nullable().describe("The source's name in the dashboard, if the user may see that cluster"),
  problemCounts: z.object({ blocked: z.int(), lost: z.int(), note: z.int() }).nullable(),
});

const partitionSchema = z.object({
  name: z.string().describe('The partition in the target'),
  topic: z.string().nullable().describe('The topic in the source, if the user may see its name'),
  targetTopic: z.string(),
  partition: z.int(),
  position: z.number().describe('The next source offset to copy'),
  lag: figure.describe('In offsets, which include transaction markers'),
  lagMs: figure.describe('The age of the next record to copy'),
  isUncertain: z.boolean().describe('The lag or its age is unknown'),
});

type Partition = z.output<typeof partitionSchema>;

/** A mirror is visible to the users who may see its state topic. */
async function visibleMirrors({ cluster, access }: Viewer): Promise<MirrorWatch[]> {
  const { mirrorsOf } = await import('../mirrors/watch.ts');
  return (await mirrorsOf(cluster.client)).filter(({ stateTopic }) => access.can('view', { topic: stateTopic }));
}

const statusIn = (reading: Reading | undefined) => (reading?.outcome === 'read' ? reading.status : undefined);

function accessTo(viewer: Viewer, { stateTopic }: MirrorWatch, reading: Reading): MirrorAccess {
  return new MirrorAccess(viewer, stateTopic, statusIn(reading)?.sourceClusterId ?? null);
}

function ageOf({ cluster }: Viewer, atMs: number | null): number | null {
  return atMs === null ? null : Math.max(0, cluster.client.runtime.clock.nowMs() - atMs);
}

function summaryOf(viewer: Viewer, mirror: MirrorWatch, reading: Reading): z.output<typeof mirrorSchema> {
  const access = accessTo(viewer, mirror, reading);
  const status = statusIn(reading);
  const reportedAtMs = status?.reportedAtMs ?? null;
  const count = (kind: Problem['kind']) => status?.problems.filter((problem) => problem.kind === kind).length ?? 0;
  return {
    name: mirror.name,
    phase: reading.outcome === 'read' ? reading.status.phase : reading.outcome,
    failure: reading.outcome === 'unreadable' && access.mayRead(reading.reason) ? reading.reason : null,
    reportedAtMs,
    reportAgeMs: ageOf(viewer, reportedAtMs),
    delivery: status?.delivery ?? null,
    groups: viewer.access.can('view', { group: '*' }) ? (status?.groups ?? null) : null,
    reportedLag: viewer.access.can('view', { topic: '*' }) ? (status?.reportedLag ?? null) : null,
    sourceClusterId: status?.sourceClusterId ?? null,
    source: access.source?.name ?? null,
    problemCounts:
      reportedAtMs === null ? null : { blocked: count('blocked'), lost: count('lost'), note: count('note') },
  };
}

function partitionRow(access: MirrorAccess, status: PartitionStatus): Partition {
  const { topic, targetTopic, partition, position } = status;
  const seesSource = access.mayViewInSource(topic);
  const { lag, lagMs } = seesSource ? status : { lag: null, lagMs: null };
  return {
    name: `${targetTopic}-${partition}`,
    topic: topic === targetTopic || seesSource || access.mayRead(topic) ? topic : null,
    ...{ targetTopic, partition, position, lag, lagMs },
    isUncertain: lag === null || lagMs === null,
  };
}

/** `isComplete` is false if the mirror may have partitions that are not among the rows. */
function totalsOf(rows: readonly Partition[], isComplete: boolean) {
  const known = {
    lag: rows.reduce((sum, { lag }) => sum + (lag ?? 0), 0),
    lagMs: rows.reduce((oldest, { lagMs }) => Math.max(oldest, lagMs ?? 0), 0),
  };
  const exact = (field: keyof typeof known) =>
    isComplete && rows.every((row) => row[field] !== null) ? known[field] : null;
  const bound = (field: keyof typeof known) => (exact(field) === null && known[field] > 0 ? known[field] : undefined);
  return { lag: exact('lag'), lagMs: exact('lagMs'), atLeast: { lag: bound('lag'), lagMs: bound('lagMs') } };
}

export const mirrorRoutes = [
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/mirrors',
    summary: 'List the mirrors that write to this cluster, as they have last reported',
    action: 'view',
    isScopedByHandler: true,
    output: z.object({ mirrors: z.array(mirrorSchema) }),
    async handle(request) {
      const summarize = async (mirror: MirrorWatch) => summaryOf(request, mirror, await mirror.summary());
      return { mirrors: await Promise.all((await visibleMirrors(request)).map(summarize)) };
    },
  }),
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/mirrors/:name',
    summary: 'Describe a mirror: its problems, and the position and lag of each partition',
    action: 'view',
    isScopedByHandler: true,
    input: z.object({ name: z.string(), ...listParameters(['name', 'lag', 'lagMs'], '-lag') }),
    output: mirrorSchema.extend({
      problems: z
        .array(z.object({ kind: z.enum(['blocked', 'lost', 'note']), text: z.string() }))
        .describe('Without the problems that may name a topic or group which the user may not see'),
      partitions: pageSchema(partitionSchema),
      isRestricted: z.boolean().describe("The user's roles leave out partitions or their lags"),
      lag: figure.describe('The sum over the partitions that the user may see'),
      lagMs: figure.describe('The maximum over the same partitions'),
      atLeast: atLeastSchema('lag', 'lagMs'),
      measuredAgeMs: figure.describe('The age of the lags. Null without a `source`, and before its first response'),
      unknown: z
        .object({ count: z.int(), reasons: z.array(z.string()).describe('The first ten that the user may see') })
        .describe('Why the source has not given every lag'),
    }),
    async handle(request) {
      const { input } = request;
      request.access.require('view', { topic: `${MIRROR_TOPIC_PREFIX}${input.name}` });
      const mirror = (await visibleMirrors(request)).find(({ name }) => name === input.name);
      if (mirror === undefined) throw new HttpError(404, `mirror '${input.name}' does not exist`);
      const reading = await mirror.positions();
      const access = accessTo(request, mirror, reading);
      const lags = access.source && (await mirror.lags(access.source.client));
      const measured = statusIn(lags);
      const all = (measured ?? statusIn(reading))?.partitions ?? [];
      const visible = all.filter(({ targetTopic }) => access.mayViewInTarget(targetTopic));
      const rows = visible.map((partition) => partitionRow(access, partition));
      const unknown = lags?.outcome === 'unreadable' ? [lags.reason] : (measured?.unknown ?? []);
      const lacksLags = access.source !== undefined && visible.some(({ topic }) => !access.mayViewInSource(topic));
      const isRestricted = visible.length < all.length || lacksLags;
      return {
        ...summaryOf(request, mirror, reading),
        problems: statusIn(reading)?.problems.filter(({ text }) => access.mayRead(text)) ?? [],
        partitions: pageOf(rows, input),
        isRestricted,
        ...totalsOf(rows, measured !== undefined && unknown.length === 0 && (rows.length > 0 || !isRestricted)),
        measuredAgeMs: ageOf(request, lags?.outcome === 'read' ? lags.atMs : null),
        unknown: {
          count: unknown.length,
          reasons: unknown.filter((text) => access.mayReadAboutSource(text)).slice(0, MAX_REASONS),
        },
      };
    },
  }),
] as const;

/** The rates of consumption that several routes return, limited to the topics and groups that the visitor may see. */
import { z } from 'zod';
import type { Snapshot } from '../../../admin/cluster/snapshot.ts';
import { type Measured, sumOf } from '../../../admin/completeness/measured.ts';
import type { Access } from './access.ts';
import { atLeastSchema, boundsSchema, figuresOf } from './gaps.ts';
import type { TrafficMetric } from './history.ts';
import { type HistoryRequest, type Series, seriesInRange, seriesOf } from './history-range.ts';
import { ALL_TOPICS } from './history-series.ts';
import { figure, seriesSchema } from './summaries.ts';

type RatesRequest = HistoryRequest & { readonly access: Access };

export const chartSchema = z.object({ values: seriesSchema, atLeast: boundsSchema });

export const rateSchema = z.object({ perSecond: figure, atLeast: atLeastSchema('perSecond') });

export const outgoingSchema = rateSchema
  .extend({ isOfOwnGroups: z.boolean().describe("Only the groups of the user's roles are counted") })
  .describe('The advance of the committed offsets of all groups, as a mean over about 30 seconds');

export const outgoingChartSchema = chartSchema.nullable().describe('Null unless the user may see all groups');

export function rateOf(perSecond: Measured): z.output<typeof rateSchema> {
  return figuresOf({ perSecond });
}

export function trafficSeries(request: HistoryRequest, metric: TrafficMetric, name: string): Series {
  return seriesInRange(request, metric, name, request.cluster.history.ofTraffic(name, metric));
}

function seesAllGroups(access: Access): boolean {
  return access.can('view', { group: '*' });
}

export function outgoingRate(
  { cluster, access }: Pick<RatesRequest, 'cluster' | 'access'>,
  topics: readonly string[],
): z.output<typeof outgoingSchema> {
  const includesGroup = seesAllGroups(access) ? undefined : (group: string) => access.can('view', { group });
  const rate = sumOf(topics.map((topic) => cluster.history.traffic.outOfTopic(topic, includesGroup)));
  return { ...rateOf(rate), isOfOwnGroups: includesGroup !== undefined };
}

/** The history adds up all groups, so it would reveal the activity of groups that a limited role may not see. */
export function outgoingSeries(request: RatesRequest, topic: string): Series | null {
  return seesAllGroups(request.access) ? trafficSeries(request, 'messagesOut', topic) : null;
}

export const clusterOutgoingSchema = outgoingSchema.extend({ history: outgoingChartSchema });

/** The outgoing rate of the topics of a visible snapshot, without the internal ones. */
export function clusterOutgoing(request: RatesRequest, { topics }: Snapshot): z.output<typeof clusterOutgoingSchema> {
  const { access, cluster } = request;
  const names = [...topics.values()].flatMap(({ name, isInternal }) => (isInternal ? [] : [name]));
  const rate = outgoingRate(request, names);
  if (rate.isOfOwnGroups || access.can('view', { topic: '*' })) {
    return { ...rate, history: outgoingSeries(request, ALL_TOPICS) };
  }
  // The stored total includes every topic, so other users get the last hour of their own topics.
  return { ...rate, history: seriesOf(cluster.history.outgoing((name) => topics.get(name)?.isInternal === false)) };
}

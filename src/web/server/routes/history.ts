/** The stored history of a cluster's rates, sizes and lag. */
import { z } from 'zod';
import { rangeMsOf, rangeSchema, seriesInRange } from '../history-range.ts';
import { defineRoute } from '../route.ts';
import { ALL_TOPICS } from '../stored-history.ts';

const CHARTED_GROUPS = 4;

const points = z.array(z.tuple([z.number(), z.number().nullable()])).describe('Pairs of time in ms and value');

export const historyRoutes = [
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/history',
    summary:
      'Get the stored rates and size of a topic or of all topics, and the lag of a group or of the slowest groups',
    action: 'view',
    input: z.object({
      range: rangeSchema,
      topic: z.string().max(249).optional(),
      group: z.string().max(255).optional(),
    }),
    output: z.object({
      retentionMs: z.number(),
      messagesPerSecond: points,
      bytesPerSecond: points,
      sizeBytes: points,
      groups: z.array(z.object({ name: z.string(), lag: points, behindMs: points })),
    }),
    handle(request) {
      const { cluster, storage, runtime, input } = request;
      const { topic = ALL_TOPICS, group } = input;
      const slowest = () =>
        storage.history.slowestGroups(cluster.name, runtime.clock.nowMs(), rangeMsOf(request), CHARTED_GROUPS);
      const groups = group === undefined ? (topic === ALL_TOPICS ? slowest() : []) : [group];
      return {
        retentionMs: storage.history.retentionMs,
        messagesPerSecond: seriesInRange(request, 'messages', topic),
        bytesPerSecond: seriesInRange(request, 'bytes', topic),
        sizeBytes: seriesInRange(request, 'size', topic),
        groups: groups.map((name) => ({
          name,
          lag: seriesInRange(request, 'lag', name),
          behindMs: seriesInRange(request, 'behindMs', name),
        })),
      };
    },
  }),
] as const;

/** The history of a topic's rates and size. The overview and the group routes include their own history. */
import { z } from 'zod';
import { rangeSchema, seriesInRange } from '../history-range.ts';
import { defineRoute } from '../route.ts';
import { optional } from '../snapshot.ts';
import type { Point } from '../stored-history.ts';
import { seriesSchema } from '../summaries.ts';

export const historyRoutes = [
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/topics/:topic/history',
    summary: 'Get the produce rate and the size of a topic over time',
    action: 'view',
    input: z.object({ topic: z.string().max(249), range: rangeSchema }),
    output: z.object({ messagesPerSecond: seriesSchema, bytesPerSecond: seriesSchema, sizeBytes: seriesSchema }),
    async handle(request) {
      const { topic } = request.input;
      const snapshot = await optional(request.cluster.snapshot());
      const current: Point[] = snapshot ? [[snapshot.atMs, snapshot.topics.get(topic)?.sizeBytes ?? null]] : [];
      const rate = (metric: 'messages' | 'bytes') => {
        const recent = request.cluster.history.series(
          (point) => point.topics.get(topic)?.[metric] ?? point.otherTopics,
        );
        return seriesInRange(request, metric, topic, recent);
      };
      return {
        messagesPerSecond: rate('messages'),
        bytesPerSecond: rate('bytes'),
        sizeBytes: seriesInRange(request, 'size', topic, current),
      };
    },
  }),
] as const;

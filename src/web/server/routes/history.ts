/** The history of a topic's rates and size. The overview and the group routes include their own history. */
import { z } from 'zod';
import { boundsSchema } from '../gaps.ts';
import { type Point, readingOf } from '../history.ts';
import { rangeSchema, seriesInRange } from '../history-range.ts';
import { defineRoute } from '../route.ts';
import { optional } from '../snapshot.ts';
import { seriesSchema } from '../summaries.ts';

export const historyRoutes = [
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/topics/:topic/history',
    summary: 'Get the produce rate and the size of a topic over time',
    action: 'view',
    input: z.object({ topic: z.string().max(249), range: rangeSchema }),
    output: z.object({
      messagesPerSecond: seriesSchema,
      bytesPerSecond: seriesSchema,
      sizeBytes: seriesSchema,
      atLeast: z.object({ messagesPerSecond: boundsSchema, bytesPerSecond: boundsSchema, sizeBytes: boundsSchema }),
    }),
    async handle(request) {
      const { topic } = request.input;
      const snapshot = await optional(request.cluster.snapshot());
      const sizeBytes = snapshot?.topics.get(topic)?.sizeBytes;
      const current: Point[] = snapshot ? [[snapshot.atMs, sizeBytes === undefined ? null : readingOf(sizeBytes)]] : [];
      const rate = (metric: 'messages' | 'bytes') =>
        seriesInRange(request, metric, topic, request.cluster.history.ofTopic(topic, metric));
      const [messages, bytes, size] = [rate('messages'), rate('bytes'), seriesInRange(request, 'size', topic, current)];
      return {
        messagesPerSecond: messages.values,
        bytesPerSecond: bytes.values,
        sizeBytes: size.values,
        atLeast: { messagesPerSecond: messages.atLeast, bytesPerSecond: bytes.atLeast, sizeBytes: size.atLeast },
      };
    },
  }),
] as const;

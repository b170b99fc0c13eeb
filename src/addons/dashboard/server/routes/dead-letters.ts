/** The dead letters of a topic, grouped by error. */
import { z } from 'zod';
import { summarizeGaps } from '../../../../admin/completeness/gap-summary.ts';
import { groupDeadLetters } from '../../../../admin/records/dead-letters/groups.ts';
import { gapsSchema } from '../gaps.ts';
import { failureSchema, topicSchema } from '../messages/message.ts';
import { filterFields, rangeFields } from '../messages/selection.ts';
import { readTopic } from '../messages/topic-reader.ts';
import { defineRoute } from '../route.ts';
import { REPLAY_PREVIEW_MS } from './replays.ts';

const groupSchema = failureSchema.pick({ originalTopic: true, errorType: true, errorMessage: true }).extend({
  id: z.string().describe('Selects the group in the field `error` of searches, exports and replays'),
  count: z.number(),
  replayed: z.number().nullable().describe('How many were replayed to the original topic; null if that is unknown'),
  maxAttempts: z.number().nullable(),
  lastTimestamp: z.number(),
});

export const deadLetterRoutes = [
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/topics/:topic/dead-letters',
    summary: 'Group the committed dead letters of a topic by original topic and error',
    action: 'read-messages',
    input: z.object({
      topic: topicSchema,
      ...filterFields,
      ...rangeFields,
      partition: z.coerce.number().int().min(0).optional(),
    }),
    output: z.object({
      groups: z.array(groupSchema).readonly(),
      ungrouped: z.number().describe('The dead letters that exceed the limit of groups'),
      withoutHeaders: z.number().describe('The messages whose headers name no other topic as their origin'),
      total: z.number().describe('The number of selected offsets'),
      scanned: z.number().describe('If it is below `total`, the counts are lower bounds'),
      gaps: gapsSchema,
    }),
    handle: ({ input, ...request }) =>
      readTopic(
        request,
        input,
        async ({ browser, filter, spans }, progress) => {
          const query = { topic: input.topic, spans, filter, progress, budgetMs: REPLAY_PREVIEW_MS };
          return { ...(await groupDeadLetters(browser, query)), gaps: summarizeGaps(browser.gaps) };
        },
        { readCommitted: true },
      ),
  }),
] as const;

/**
 * Searching, following and exporting messages. The server keeps no state between requests: a search returns
 * after about a second with the offsets that remain, and the client continues or cancels it.
 */

import { z } from 'zod';
import { gapError, summarizeGaps } from '../../../admin/completeness/gap-summary.ts';
import { findMessagePage, type OffsetSpan, offsetCount, rangeOf } from '../../../admin/records/message-page.ts';
import { codecAt } from '../../../protocol/batch/batch.ts';
import { CODEC } from '../../../protocol/compression/compression.ts';
import type { Cluster } from '../cluster.ts';
import { gapsSchema } from '../gaps.ts';
import { HttpError } from '../http-error.ts';
import { exportMessages } from '../messages/export.ts';
import {
  fullMessage,
  messageSchema,
  positionSchema,
  previewer,
  previewSchema,
  topicSchema as topic,
} from '../messages/message.ts';
import { readTopic } from '../messages/topic-reader.ts';
import { defineRoute } from '../route.ts';

const SEARCH_BUDGET_MS = 1_000;

const index = z.int().min(0);
const parameter = z.coerce.number().int().min(0);
const where = z.string().optional().describe('A filter, as in kts grep --where');
const bound = z.string().max(100).optional().describe('An offset, an age or a time, as in kts grep --from');
const timeZone = z
  .string()
  .max(100)
  .optional()
  .describe("The zone of times that name none, such as Asia/Shanghai; by default the server's");
const limit = z.int().min(1).max(500).default(50);
const spanSchema = z.object({ partition: index, start: index, end: index });
const found = {
  messages: z.array(previewSchema),
  terms: z.array(z.string()).describe('The text to highlight'),
  gaps: gapsSchema,
};

const exportSchema = z.object({ topic, where, partition: parameter.optional(), from: bound, to: bound, timeZone });

function intersect(spans: readonly OffsetSpan[], wanted: readonly OffsetSpan[]): OffsetSpan[] {
  const byPartition = new Map(wanted.map((span) => [span.partition, span]));
  return spans.flatMap(({ partition, start, end }) => {
    const other = byPartition.get(partition);
    const common = other && { partition, start: Math.max(start, other.start), end: Math.min(end, other.end) };
    return common !== undefined && common.start < common.end ? [common] : [];
  });
}

/** Returns the groups that have committed an offset in the partition, and whether that offset is past the message. */
async function readersOf(cluster: Cluster, name: string, partition: number, offset: number) {
  const groups = (await cluster.snapshot().catch(() => undefined))?.groups.values() ?? [];
  return [...groups].flatMap(({ id, partitions }) => {
    const committed = partitions.find((one) => one.topic === name && one.partition === partition)?.committed;
    return committed === undefined ? [] : [{ group: id, hasConsumed: committed > offset }];
  });
}

export const messageRoutes = [
  defineRoute({
    method: 'post',
    path: '/clusters/:cluster/topics/:topic/messages/search',
    summary: 'Find a page of messages; to continue, repeat the request with the returned `remaining`',
    action: 'read-messages',
    input: z.object({ topic }),
    body: z.object({
      where,
      partition: index.optional(),
      from: bound,
      to: bound,
      timeZone,
      order: z.enum(['newest', 'oldest']).default('newest'),
      limit,
      remaining: z.array(spanSchema).optional(),
    }),
    output: z.object({
      ...found,
      scanned: z.number(),
      remaining: z.array(spanSchema),
      maxPageSize: z.number().optional().describe('The configured limit for a page without a filter'),
    }),
    handle: ({ input, body, ...request }) =>
      readTopic(request, { ...body, ...input }, async ({ browser, filter, spans: all }, progress) => {
        const spans = intersect(all, body.remaining ?? all);
        const toItem = previewer(input.topic, filter?.terms);
        const maxPageSize = filter === undefined ? request.cluster.policy.previewRecords : undefined;
        const limit = Math.min(body.limit, maxPageSize ?? body.limit);
        const query = { ...body, ...input, limit, spans, filter, toItem, progress, budgetMs: SEARCH_BUDGET_MS };
        const { items, remaining } = await findMessagePage(browser, query);
        const scanned = offsetCount(spans) - offsetCount(remaining);
        return {
          messages: items,
          terms: [...(filter?.terms ?? [])],
          scanned,
          remaining,
          maxPageSize,
          gaps: summarizeGaps(browser.gaps),
        };
      }),
  }),
  defineRoute({
    method: 'post',
    path: '/clusters/:cluster/topics/:topic/messages/tail',
    summary: 'Get the newest messages after `positions`, and the number that did not fit; repeat it to follow a topic',
    action: 'read-messages',
    input: z.object({ topic }),
    body: z.object({
      where,
      timeZone,
      partition: index.optional(),
      limit,
      positions: z.array(positionSchema).optional(),
    }),
    output: z.object({ ...found, skipped: z.number(), positions: z.array(positionSchema) }),
    handle: ({ input, body, ...request }) =>
      readTopic(request, { ...body, ...input }, async ({ browser, filter, spans: all }, progress) => {
        const seen = new Map(body.positions?.map(({ partition, offset }) => [partition, offset]));
        const unseen = all.map((span) => ({ ...span, start: seen.get(span.partition) ?? 0 }));
        const toItem = previewer(input.topic, filter?.terms);
        const query = { ...input, limit: body.limit, spans: intersect(all, unseen), filter, toItem, progress };
        const page = await findMessagePage(browser, { ...query, order: 'newest', budgetMs: SEARCH_BUDGET_MS });
        // A partition that is unavailable keeps its position, so that it continues there when it is back.
        const unavailable = browser.gaps.filter(({ reason }) => reason !== 'records-deleted');
        const unread = new Set(unavailable.map(({ partition }) => partition));
        const reached = all.map(({ partition, end }) => ({ partition, offset: end }));
        return {
          messages: page.items,
          terms: [...(filter?.terms ?? [])],
          skipped: body.positions === undefined ? 0 : offsetCount(page.remaining),
          positions: [
            ...reached.filter(({ partition }) => !unread.has(partition)),
            ...(body.positions ?? []).filter(({ partition }) => unread.has(partition)),
          ],
          gaps: summarizeGaps(browser.gaps),
        };
      }),
  }),
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/topics/:topic/messages/export',
    summary:
      'Download all committed messages that match, as NDJSON for kts import or as CSV; an incomplete download has the header x-kts-gaps',
    action: 'read-messages',
    input: exportSchema.extend({ format: z.enum(['ndjson', 'csv']).default('ndjson') }),
    output: z.string(),
    mediaType: 'application/x-ndjson',
    handle: ({ cluster, input, signal }) => exportMessages(cluster, input, signal),
  }),
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/topics/:topic/messages/export-gaps',
    summary: 'List the messages that an export would lack',
    action: 'read-messages',
    input: exportSchema,
    output: z.object({ gaps: gapsSchema }),
    handle: ({ input, ...request }) =>
      readTopic(request, input, async ({ browser }) => ({ gaps: summarizeGaps(browser.gaps) }), {
        readCommitted: true,
      }),
  }),
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/topics/:topic/messages/:partition/:offset',
    summary: 'Get a whole message, and the groups that have consumed it',
    action: 'read-messages',
    input: z.object({ topic, partition: parameter, offset: parameter }),
    output: messageSchema.extend({
      compression: z.string(),
      groups: z.array(z.object({ group: z.string(), hasConsumed: z.boolean() })),
    }),
    handle: ({ input: { topic: name, partition, offset }, ...request }) =>
      readTopic(request, { topic: name, partition }, async ({ browser, spans }, progress) => {
        let codec = 0;
        let message: z.output<typeof messageSchema> | undefined;
        await browser.read(rangeOf(intersect(spans, [{ partition, start: offset, end: offset + 1 }]), name), {
          progress,
          acceptsBatch: (records, at) => {
            if (message === undefined) codec = codecAt(records, at);
            return true;
          },
          visit: (record) => {
            message = fullMessage(record, partition, name);
          },
        });
        const [gap] = browser.gaps;
        if (gap !== undefined) throw gapError(gap);
        if (message === undefined) {
          const problem = `partition ${partition} of ${name} has no message at offset ${offset}`;
          throw new HttpError(404, problem, 'it may have been deleted or compacted');
        }
        const compression = Object.entries(CODEC).find(([, id]) => id === codec)?.[0] ?? 'none';
        const readers = await readersOf(request.cluster, name, partition, offset);
        return {
          ...message,
          compression,
          groups: readers.filter(({ group }) => request.access.can('view', { group })),
        };
      }),
  }),
] as const;

/** Finds and aborts hanging transactions, and terminates the open transaction of a transactional ID. */

import { z } from 'zod';
import { gapError } from '../../../../admin/completeness/gap-summary.ts';
import { BRIEF_WAITS } from '../../../../admin/completeness/offset-lookup.ts';
import {
  measureTransaction,
  requireOpenAt,
  terminateTransaction,
  transactionIdentity,
} from '../../../../admin/terminate-transaction.ts';
import { findHangingTransactions, type TransactionsClient, transactionAt } from '../../../../admin/transactions.ts';
import { abortTransaction, describeTransaction, fenceProducer } from '../../../../client/admin/transactions.ts';
import { Coordinators } from '../../../../client/cluster/coordinator.ts';
import type { Cluster } from '../cluster.ts';
import { gapsHeader } from '../gaps.ts';
import { HttpError } from '../http-error.ts';
import { defineRoute } from '../route.ts';
import { defineChange, option } from './change.ts';
import { entityName, topicPartition } from './fields.ts';

const recordsField = z.number().nullable().describe('The most records that the abort discards. Null if unknown');

function transactionsClient({ client }: Cluster): TransactionsClient {
  return { cluster: client, coordinators: new Coordinators(client, 'transaction') };
}

export const transactionChanges = [
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/hanging-transactions',
    summary:
      'Find transactions that are open in a partition but unknown to their coordinator; an incomplete search has the header x-kts-gaps',
    action: 'view',
    input: z.object({ minutes: z.coerce.number().int().min(0).default(15).describe('The minimum age') }),
    output: z.array(
      topicPartition.extend({ startOffset: z.number(), producerId: z.number(), lastTimestamp: z.number() }),
    ),
    handle: async ({ input, cluster, access }) => {
      const filter = { olderThanMs: input.minutes * 60_000 };
      const { found, gaps } = await findHangingTransactions(transactionsClient(cluster), filter, {
        waits: BRIEF_WAITS,
      });
      const hanging = found
        .filter(({ topic }) => access.can('view', { topic }))
        .map(({ topic, partition, transactionStartOffset: startOffset, producerId, lastTimestamp }) => {
          return { topic, partition, startOffset, producerId, lastTimestamp };
        });
      const visible = gaps.filter(({ topic }) => topic === undefined || access.can('view', { topic }));
      return Response.json(hanging, { headers: gapsHeader(visible) });
    },
  }),
  defineChange({
    name: 'abort-transaction',
    summary: 'Abort a hanging transaction',
    resources: ({ topic }) => [{ topic }],
    body: z.strictObject({ ...topicPartition.shape, startOffset: z.int().min(0) }),
    details: z.object({ producerId: z.number(), records: recordsField }),
    plan: async ({ topic, partition, startOffset }, cluster) => {
      const place = `offset ${startOffset} of ${topic}-${partition}`;
      const transaction = await transactionAt(cluster.client, { topic, partition }, startOffset);
      if (transaction === undefined) throw new HttpError(404, `no open transaction starts at ${place}`);
      // Aborting one partition of a live transaction would break its atomicity.
      const filter = { topic, partition, olderThanMs: Number.NEGATIVE_INFINITY };
      const { found, gaps } = await findHangingTransactions(transactionsClient(cluster), filter);
      if (!found.some(({ transactionStartOffset }) => transactionStartOffset === startOffset)) {
        if (gaps[0] !== undefined) throw gapError(gaps[0]);
        throw new HttpError(409, `the transaction at ${place} is not hanging`, 'terminate it by its transactional ID');
      }
      const args = [
        ...['transactions', 'abort', ...option('--topic', topic)],
        ...[...option('--partition', partition), ...option('--start-offset', startOffset)],
      ];
      const { producerId } = transaction;
      const { records } = await measureTransaction(cluster.client, { producerId, partitions: [{ topic, partition }] });
      return {
        details: { producerId, records },
        state: [transaction, startOffset],
        commands: [{ args }],
        topics: [topic],
        confirmation: topic,
        apply: () => abortTransaction(cluster.client, transaction),
      };
    },
  }),
  defineChange({
    name: 'terminate-transaction',
    summary: 'Abort the open transaction of a transactional ID and fence its producer',
    body: z.strictObject({
      transactionalId: entityName,
      ifOpenAt: topicPartition
        .extend({ offset: z.int().min(0) })
        .optional()
        .describe('Where the transaction must start'),
    }),
    details: z.object({ state: z.string(), partitions: z.number(), startTimeMs: z.number(), records: recordsField }),
    plan: async ({ transactionalId, ifOpenAt }, cluster, access, pinned) => {
      if (ifOpenAt !== undefined) access.require('view', { topic: ifOpenAt.topic });
      const client = transactionsClient(cluster);
      const transaction = await describeTransaction(cluster.client, client.coordinators, transactionalId);
      if (ifOpenAt !== undefined) await requireOpenAt(cluster.client, transaction, ifOpenAt);
      const { state, partitions, startTimeMs } = transaction;
      const { records, start } = await measureTransaction(cluster.client, transaction);
      const at = ifOpenAt ?? start;
      const args = [
        ...['transactions', 'force-terminate', ...option('--transactional-id', transactionalId)],
        ...option('--if-open-at', at && `${at.topic}:${at.partition}:${at.offset}`),
      ];
      const isBound = pinned !== undefined || ifOpenAt !== undefined;
      return {
        details: { state, partitions: partitions.length, startTimeMs, records },
        state: transactionIdentity(transaction),
        commands: [{ args }],
        topics: partitions.map(({ topic }) => topic),
        confirmation: transactionalId,
        apply: () =>
          isBound
            ? terminateTransaction(client, transaction)
            : fenceProducer(cluster.client, client.coordinators, transactionalId),
      };
    },
  }),
] as const;

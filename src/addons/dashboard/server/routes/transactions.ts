/** The route that lists transactional producers. */

import { z } from 'zod';
import { optional } from '../../../../admin/cluster/snapshot.ts';
import { summarizeGaps } from '../../../../admin/completeness/gap-summary.ts';
import { BRIEF_WAITS } from '../../../../admin/completeness/offset-lookup.ts';
import { listAllTransactions } from '../../../../admin/transactions.ts';
import { describeTransaction } from '../../../../client/admin/transactions.ts';
import { Coordinators } from '../../../../client/cluster/coordinator.ts';
import { gapsSchema } from '../gaps.ts';
import { listParameters, pageOf, pageSchema } from '../paging.ts';
import { defineRoute } from '../route.ts';
import { figure } from '../summaries.ts';

const OPEN_STATE = /^(?:Ongoing|Prepare)/;

const transactionSchema = z.object({
  name: z.string().describe('The transactional id'),
  state: z.string(),
  isOpen: z.boolean(),
  producerId: z.number(),
  coordinator: z.int(),
  openMs: figure,
  timeoutMs: figure,
  topics: z.array(z.string()),
});

export const transactionRoutes = [
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/transactions',
    summary: 'List transactional producers, starting with those that have an open transaction',
    action: 'view',
    input: z.object(listParameters(['name', 'isOpen'], '-isOpen')),
    output: pageSchema(transactionSchema).extend({ openCount: z.int(), gaps: gapsSchema }),
    async handle({ cluster, input, runtime, access }) {
      const { found, gaps } = await listAllTransactions(cluster.client, {}, { waits: BRIEF_WAITS });
      const coordinators = new Coordinators(cluster.client, 'transaction');
      const all = found.map(({ transactionalId, ...rest }) => ({
        ...rest,
        name: transactionalId,
        isOpen: OPEN_STATE.test(rest.state),
      }));
      const page = pageOf(all, input);
      const rows = page.rows.map(async (row) => {
        const details = await optional(describeTransaction(cluster.client, coordinators, row.name));
        const startMs = row.isOpen ? (details?.startTimeMs ?? -1) : -1;
        const topics = new Set(details?.partitions.map(({ topic }) => topic));
        return {
          ...row,
          openMs: startMs < 0 ? null : Math.max(0, runtime.clock.nowMs() - startMs),
          timeoutMs: details?.timeoutMs ?? null,
          topics: [...topics].filter((topic) => access.can('view', { topic })),
        };
      });
      return {
        ...page,
        rows: await Promise.all(rows),
        openCount: all.filter(({ isOpen }) => isOpen).length,
        gaps: summarizeGaps(gaps),
      };
    },
  }),
] as const;

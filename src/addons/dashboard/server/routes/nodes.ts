/** The routes that describe brokers and the metadata quorum. */
import { z } from 'zod';
import { quorumStatus } from '../../../../admin/cluster/quorum.ts';
import { defineRoute } from '../route.ts';
import { brokerSchema, brokerSummaries, figure, visibleSnapshot } from '../summaries.ts';

export const nodeRoutes = [
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/brokers',
    summary: 'List brokers with their replicas and log directories',
    action: 'view',
    isScopedByHandler: true,
    output: z.array(brokerSchema),
    handle: async (request) => brokerSummaries(await visibleSnapshot(request)),
  }),
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/quorum',
    summary: 'Describe the KRaft metadata quorum',
    action: 'view',
    isScopedByHandler: true,
    output: z.object({
      clusterId: z.string(),
      leaderId: z.int(),
      leaderEpoch: z.int(),
      highWatermark: z.number(),
      replicas: z.array(
        z.object({
          nodeId: z.int(),
          status: z.enum(['leader', 'follower', 'observer']),
          endpoints: z.array(z.string()),
          logEndOffset: figure,
          lag: figure,
          lastFetchAgeMs: figure.describe("The time since the last fetch, by the leader's clock"),
        }),
      ),
    }),
    async handle({ cluster, runtime }) {
      const { clusterId, leaderId, leaderEpoch, highWatermark, replicas } = await quorumStatus(cluster.client, false);
      const nowMs = replicas.find(({ status }) => status === 'leader')?.lastFetchTimestamp ?? runtime.clock.nowMs();
      return {
        clusterId,
        leaderId,
        leaderEpoch,
        highWatermark,
        replicas: replicas.map(({ nodeId, status, endpoints, logEndOffset, lag, lastFetchTimestamp }) => ({
          nodeId,
          status,
          endpoints: endpoints.map(({ host, port }) => `${host}:${port}`),
          logEndOffset: logEndOffset < 0 ? null : logEndOffset,
          lag: logEndOffset < 0 ? null : lag,
          lastFetchAgeMs: lastFetchTimestamp < 0 ? null : Math.max(0, nowMs - lastFetchTimestamp),
        })),
      };
    },
  }),
] as const;

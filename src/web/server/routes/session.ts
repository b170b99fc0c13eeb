/** What a page needs before it can show anything: the clusters and the visitor's permissions. */
import { z } from 'zod';
import { defineRoute } from '../route.ts';

export const sessionRoutes = [
  defineRoute({
    method: 'get',
    path: '/session',
    summary: 'List the clusters, and report whether the dashboard is read-only',
    action: 'view',
    output: z.object({
      user: z.string(),
      isReadOnly: z.boolean(),
      clusters: z.array(z.object({ name: z.string(), commandArguments: z.array(z.string()) })),
    }),
    handle: ({ access, clusters, isReadOnly }) => ({
      user: access.user,
      isReadOnly,
      clusters: [...clusters.values()]
        .filter(({ name }) => access.can('view', name))
        .map(({ name, commandArguments }) => ({ name, commandArguments: [...commandArguments] })),
    }),
  }),
] as const;

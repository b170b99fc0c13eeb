/** The routes that show the subjects of a cluster's schema registry. */
import { z } from 'zod';
import { effectiveConfig, ownVersion, summarizeSubjects } from '../../../admin/schemas/subjects.ts';
import { referencedSubject, splitSubject } from '../../../schemas/registry-api.ts';
import { diffSchemas, readableSchema } from '../../../schemas/schema-diff.ts';
import type { Access } from '../access.ts';
import { HttpError } from '../http-error.ts';
import { listParameters, pageOf, pageSchema } from '../paging.ts';
import { defineRoute } from '../route.ts';

const versionParameter = z.coerce.number().int().min(1).optional();
const summarySchema = z.object({
  subject: z.string(),
  version: z.int(),
  id: z.int(),
  schemaType: z.string(),
  compatibility: z.string().nullable(),
});

/** The topic of a subject that is named after one. */
function topicOf(subject: string): string | undefined {
  return /^([\w.-]+)-(?:key|value)$/.exec(splitSubject(subject).name)?.[1];
}

/** A subject that is not named after a topic may be used by any, so it needs the permission for all of them. */
function resourceOf(subject: string): Parameters<Access['can']>[1] {
  return { topic: topicOf(subject) ?? '*' };
}

export const schemaRoutes = [
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/schemas',
    summary: 'List the subjects of the schema registry with their latest versions',
    action: 'view',
    isScopedByHandler: true,
    input: z.object(listParameters(['name'], 'name')),
    output: pageSchema(summarySchema).extend({
      registryUrl: z.string().nullable().describe('Null if the cluster has no schema registry'),
    }),
    async handle({ cluster: { schemaRegistry }, input, access }) {
      const subjects = (await schemaRegistry?.subjects()) ?? [];
      const visible = subjects.flatMap((name) => (access.can('view', resourceOf(name)) ? [{ name }] : []));
      const page = pageOf(visible, input);
      const names = page.rows.map(({ name }) => name);
      const rows = schemaRegistry === undefined ? [] : await summarizeSubjects(schemaRegistry, names);
      return { ...page, rows, registryUrl: schemaRegistry?.url ?? null };
    },
  }),
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/schemas/:subject',
    summary: 'Show a version of a subject, and how it differs from another',
    action: 'view',
    isScopedByHandler: true,
    input: z.object({
      subject: z.string(),
      version: versionParameter.describe('By default the latest version'),
      base: versionParameter.describe('The version to compare with; by default the previous one'),
    }),
    output: summarySchema.extend({
      registryUrl: z.string(),
      topic: z.string().nullable().describe('The topic that the subject is named after, if it exists'),
      versions: z.array(z.int()),
      text: z.string(),
      references: z.array(z.object({ name: z.string(), subject: z.string(), version: z.int() })),
      base: z.int().nullable(),
      diff: z.array(z.object({ change: z.enum(['same', 'added', 'removed']), text: z.string() })),
    }),
    async handle({ cluster, input, access }) {
      const { subject } = input;
      const registry = cluster.schemaRegistry;
      access.require('view', resourceOf(subject));
      if (registry === undefined) throw new HttpError(404, `cluster '${cluster.name}' has no schema registry`);
      const [versions, shown, config] = await Promise.all([
        registry.versions(subject),
        ownVersion(registry, subject, input.version),
        effectiveConfig(registry, subject),
      ]);
      const base = input.base ?? versions.findLast((version) => version < shown.version);
      const topic = topicOf(subject);
      return {
        subject,
        version: shown.version,
        id: shown.id,
        schemaType: shown.schemaType,
        compatibility: config?.compatibilityLevel ?? null,
        registryUrl: registry.url,
        topic: topic !== undefined && cluster.client.metadata.topic(topic) !== undefined ? topic : null,
        versions,
        text: readableSchema(shown),
        references: (shown.references ?? []).map((to) => ({ ...to, subject: referencedSubject(to, subject) })),
        base: base ?? null,
        diff: base === undefined ? [] : diffSchemas(await ownVersion(registry, subject, base), shown),
      };
    },
  }),
] as const;

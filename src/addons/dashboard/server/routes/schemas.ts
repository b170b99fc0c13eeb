/** The routes that show the subjects of a cluster's schema registry. */
import { z } from 'zod';
import { effectiveConfig, ownVersion, summarizeSubjects } from '../../../../admin/schemas/subjects.ts';
import { referencedSubject } from '../../../../schemas/registry-api.ts';
import type { RegistryClient } from '../../../../schemas/registry-client.ts';
import { diffSchemas, readableSchema } from '../../../../schemas/schema-diff.ts';
import { diffSchema, referenceSchema } from '../changes/schemas.ts';
import { registryOf } from '../messages/schemas.ts';
import { listParameters, pageOf, pageSchema } from '../paging.ts';
import { defineRoute } from '../route.ts';
import { resourceOf, topicOf } from '../subject-access.ts';

const versionParameter = z.coerce.number().int().min(1).optional();
const summarySchema = z.object({
  subject: z.string(),
  version: z.int(),
  id: z.int(),
  schemaType: z.string(),
  compatibility: z.string().nullable(),
});

async function listSubjects(registry: RegistryClient, deleted: boolean): Promise<string[]> {
  const live = new Set(await registry.subjects());
  return deleted ? (await registry.subjects({ deleted })).filter((subject) => !live.has(subject)) : [...live];
}

export const schemaRoutes = [
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/schemas',
    summary: 'List the subjects of the schema registry with their latest versions',
    action: 'view',
    isScopedByHandler: true,
    input: z.object({
      ...listParameters(['name'], 'name'),
      deleted: z.enum(['true', 'false']).optional().describe('List the soft-deleted subjects instead'),
    }),
    output: pageSchema(summarySchema).extend({
      registryUrl: z.string().nullable().describe('Null if the cluster has no schema registry'),
      compatibility: z.string().nullable().describe('The global level'),
    }),
    async handle({ cluster: { schemaRegistry }, input, access }) {
      const deleted = input.deleted === 'true';
      const subjects = schemaRegistry === undefined ? [] : await listSubjects(schemaRegistry, deleted);
      const visible = subjects.flatMap((name) => (access.can('view', resourceOf(name)) ? [{ name }] : []));
      const page = pageOf(visible, input);
      const names = page.rows.map(({ name }) => name);
      const rows = schemaRegistry === undefined ? [] : await summarizeSubjects(schemaRegistry, names, { deleted });
      const compatibility = (await schemaRegistry?.config())?.compatibilityLevel ?? null;
      return { ...page, rows, compatibility, registryUrl: schemaRegistry?.url ?? null };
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
      deletedVersions: z.array(z.int()).describe('The soft-deleted versions'),
      text: z.string(),
      references: z.array(referenceSchema),
      base: z.int().nullable(),
      diff: diffSchema,
    }),
    async handle({ cluster, input, access }) {
      const { subject } = input;
      access.require('view', resourceOf(subject));
      const registry = registryOf(cluster);
      const [versions, allVersions, shown, config] = await Promise.all([
        registry.versions(subject),
        registry.versions(subject, { deleted: true }),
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
        deletedVersions: allVersions.filter((version) => !versions.includes(version)),
        text: readableSchema(shown),
        references: (shown.references ?? []).map((to) => ({ ...to, subject: referencedSubject(to, subject) })),
        base: base ?? null,
        diff: base === undefined ? [] : diffSchemas(await ownVersion(registry, subject, base), shown),
      };
    },
  }),
] as const;

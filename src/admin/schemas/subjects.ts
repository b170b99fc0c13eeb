/** Describes and deletes the subjects of a schema registry. */

import { mapConcurrently } from '../../base/map-concurrently.ts';
import { isFromOtherContext } from '../../schemas/contexts.ts';
import {
  RegistryError,
  RegistryErrorCode,
  type RegistrySchema,
  type SubjectConfig,
  type SubjectVersion,
} from '../../schemas/registry-api.ts';
import { ifFound, type RegistryClient } from '../../schemas/registry-client.ts';

const CONCURRENT_REQUESTS = 8;

export interface SubjectSummary extends Pick<SubjectVersion, 'subject' | 'version' | 'id' | 'schemaType'> {
  /** The subject's own level, or else the level that it inherits. */
  readonly compatibility: string | null;
}

/** Maps items to registry requests, with only a few in flight. */
export function mapRequests<In, Out>(items: readonly In[], request: (item: In) => Promise<Out>): Promise<Out[]> {
  return mapConcurrently(items, request, CONCURRENT_REQUESTS);
}

/** Returns a version of exactly this subject. A registry also searches other contexts for a subject of the same name. */
export async function ownVersion(
  client: RegistryClient,
  subject: string,
  version: number | 'latest' = 'latest',
  { deleted = false } = {},
): Promise<SubjectVersion> {
  const found = await client.version(subject, version, { deleted });
  if (!isFromOtherContext(client, subject, found)) return found;
  const wanted = version === 'latest' ? 'version' : `version ${version}`;
  const message = `subject '${subject}' has no ${wanted}; there is one in subject '${found.subject}'`;
  throw new RegistryError(RegistryErrorCode.VERSION_NOT_FOUND, message);
}

/** Registers a schema, and returns the version that has the returned id. */
export async function registerVersion(
  client: RegistryClient,
  subject: string,
  schema: RegistrySchema,
  normalize: boolean,
): Promise<Pick<SubjectVersion, 'id' | 'version'>> {
  const id = await client.register(subject, schema, { normalize });
  const found = await client.lookup(subject, schema, { normalize });
  if (found.id === id) return found;
  // The config has added metadata or rules, and the lookup has found an older version with the same text.
  const users = (await client.versionsWithId(id, found.subject)).filter((user) => user.subject === found.subject);
  return { id, version: Math.max(found.version, ...users.map(({ version }) => version)) };
}

/** Returns the config that applies to a subject: its own, that of its context, or the global one. */
export async function effectiveConfig(client: RegistryClient, subject?: string): Promise<SubjectConfig | undefined> {
  return (await client.config(subject, { defaultToGlobal: true })) ?? client.config();
}

/**
 * Changes settings of a subject, or the global ones. A subject's first config replaces the inherited one as a whole, so
 * it starts as a copy of that. Otherwise setting a policy would silently reset the compatibility level.
 */
export async function updateConfig(
  client: RegistryClient,
  subject: string | undefined,
  update: SubjectConfig,
): Promise<void> {
  const isFirst = subject !== undefined && (await client.config(subject)) === undefined;
  const inherited = isFirst ? await effectiveConfig(client, subject) : undefined;
  const { alias: _, ...settings } = inherited ?? {};
  await client.setConfig(subject, { ...settings, ...update });
}

/** Describes the latest version of each subject. Subjects that have been deleted in the meantime are left out. */
export async function summarizeSubjects(
  client: RegistryClient,
  subjects: readonly string[],
  { deleted = false } = {},
): Promise<SubjectSummary[]> {
  const global = (await client.config())?.compatibilityLevel ?? null;
  const summaries = await mapRequests(subjects, async (subject) => {
    const latest = await ifFound(ownVersion(client, subject, 'latest', { deleted }));
    if (latest === undefined) return [];
    const compatibility = (await client.config(subject, { defaultToGlobal: true }))?.compatibilityLevel ?? global;
    return [{ subject, version: latest.version, id: latest.id, schemaType: latest.schemaType, compatibility }];
  });
  return summaries.flat();
}

/** Deletes a subject or a version, and returns the version numbers. A permanent delete includes the soft delete. */
export async function deleteSubject(
  client: RegistryClient,
  subject: string,
  { version, permanent }: { readonly version: number | undefined; readonly permanent: boolean },
): Promise<number[]> {
  if (!permanent) return client.delete(subject, { version });
  const { SUBJECT_SOFT_DELETED, VERSION_SOFT_DELETED } = RegistryErrorCode;
  await client.delete(subject, { version }).catch((error: unknown) => {
    const code = error instanceof RegistryError ? error.code : undefined;
    if (code !== SUBJECT_SOFT_DELETED && code !== VERSION_SOFT_DELETED) throw error;
  });
  return client.delete(subject, { version, permanent });
}

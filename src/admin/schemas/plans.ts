/** Works out what registering or deleting a schema would do, without changing the registry. */
import { isFromOtherContext } from '../../schemas/contexts.ts';
import type { RegistrySchema } from '../../schemas/registry-api.ts';
import { ifFound, type RegistryClient } from '../../schemas/registry-client.ts';
import { parseSchema } from '../../schemas/schema.ts';
import { type DiffLine, diffSchemas } from '../../schemas/schema-diff.ts';
import { effectiveConfig, ownVersion } from './subjects.ts';

export interface RegistrationPlan {
  /** The version that already has this schema. Registering it again changes nothing. */
  readonly existingVersion: number | null;
  readonly isCompatible: boolean;
  /** The registry's reasons for an incompatibility. */
  readonly problems: string[];
  readonly compatibility: string | null;
  /** Null for a new subject. */
  readonly latestVersion: number | null;
  /** The comparison with the latest version. */
  readonly diff: DiffLine[];
}

/** Rejects if the schema is invalid. It is parsed here, because some registries accept any text for a new subject. */
export async function planRegistration(
  client: RegistryClient,
  subject: string,
  schema: RegistrySchema,
): Promise<RegistrationPlan> {
  const references = (await client.references(schema, subject)).map(({ name, schema }) => ({ name, schema }));
  const parsed = await parseSchema({ type: schema.schemaType, schema: schema.schema, references, isRegistered: true });
  const [latest, config, verdict] = await Promise.all([
    ifFound(ownVersion(client, subject)),
    effectiveConfig(client, subject),
    client.check(subject, schema),
  ]);
  const found = latest && verdict.isCompatible ? await ifFound(client.lookup(subject, schema)) : undefined;
  // A new version inherits the metadata and the rules of the latest one.
  const stored = { ...latest, ...schema, schema: parsed.text() };
  return {
    existingVersion: found === undefined || isFromOtherContext(client, subject, found) ? null : found.version,
    isCompatible: verdict.isCompatible,
    problems: verdict.isCompatible ? [] : [...verdict.messages],
    compatibility: config?.compatibilityLevel ?? null,
    latestVersion: latest?.version ?? null,
    diff: latest === undefined ? [] : diffSchemas(latest, stored),
  };
}

export interface DeletionPlan {
  readonly versions: number[];
  /** The version that is the latest afterwards, or null if none remains. */
  readonly latestVersion: number | null;
  readonly removesLatest: boolean;
}

/** Rejects if there is nothing to delete. Only a permanent delete covers versions that are already soft-deleted. */
export async function planDeletion(
  client: RegistryClient,
  subject: string,
  { version, permanent }: { readonly version: number | undefined; readonly permanent: boolean },
): Promise<DeletionPlan> {
  const versions =
    version === undefined
      ? await client.versions(subject, { deleted: permanent })
      : [(await ownVersion(client, subject, version, { deleted: permanent })).version];
  const live = (await ifFound(client.versions(subject))) ?? [];
  const latestVersion = live.findLast((other) => !versions.includes(other)) ?? null;
  return { versions, latestVersion, removesLatest: latestVersion !== (live.at(-1) ?? null) };
}

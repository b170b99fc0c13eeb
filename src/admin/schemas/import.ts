/** Imports an export into a schema registry with the same ids and versions, and checks that the registry has kept it all. */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { listed } from '../../schemas/errors.ts';
import { mergeMetadata } from '../../schemas/metadata.ts';
import {
  contextOf,
  GLOBAL_CONTEXT,
  qualifySubject,
  RegistryError,
  RegistryErrorCode,
  referencedSubject,
  type SubjectConfig,
  type SubjectVersion,
} from '../../schemas/registry-api.ts';
import { ifFound, type RegistryClient } from '../../schemas/registry-client.ts';
import { hasSameRules } from '../../schemas/rules.ts';
import { type ExportedVersion, maxIdOf, type SchemaExport, scopeOf } from './export.ts';
import { deleteSubject, mapRequests, ownVersion } from './subjects.ts';

/** The subject that holds the highest id of a context for a moment during an import. */
const PLACEHOLDER = 'kts-import-placeholder';

export interface ImportOptions {
  readonly isDryRun: boolean;
  /** Receives one line for each kind of difference between the file and what the registry has stored. */
  readonly warn: (line: string) => void;
}

export interface ImportResult {
  readonly imported: number;
  /** The number of versions that the registry already had. */
  readonly skipped: number;
}

type Entry = ExportedVersion & { readonly subject: string };

const labelOf = ({ subject, version }: Entry): string => `version ${version} of subject '${subject}'`;

function rulesDropped(client: RegistryClient, owner: string): KtsError {
  return new KtsError(`the registry at ${client.url} does not keep the rules of ${owner}`, {
    hint: 'producers would stop encrypting and checking records; pass --drop-rules to import without rules',
    exitCode: EXIT.refused,
  });
}

/** Orders versions by id, except that each follows the versions that it refers to. */
function inDependencyOrder(entries: readonly Entry[]): Entry[] {
  const pending = new Map(entries.map((entry) => [`${entry.version}:${entry.subject}`, entry]));
  const ordered: Entry[] = [];
  const visit = (subject: string, version: number): void => {
    const entry = pending.get(`${version}:${subject}`);
    if (entry === undefined) return;
    pending.delete(`${version}:${subject}`);
    for (const reference of entry.references ?? []) visit(referencedSubject(reference, subject), reference.version);
    ordered.push(entry);
  };
  for (const { subject, version } of entries.toSorted((a, b) => a.id - b.id)) visit(subject, version);
  return ordered;
}

/** Some registries would overwrite a version that has another id, so conflicts are found before anything changes. */
async function existingVersions(
  client: RegistryClient,
  entries: readonly Entry[],
  known: ReadonlySet<string>,
): Promise<Set<Entry>> {
  const usedContexts = new Set([...known].map(contextOf));
  const shared = entries.filter(({ subject }) => usedContexts.has(contextOf(subject)));
  const existing = await mapRequests(shared, async (entry) => {
    const { subject, version, id } = entry;
    const found = known.has(subject)
      ? await ifFound(ownVersion(client, subject, version, { deleted: true }))
      : undefined;
    if (found === undefined) {
      await checkIdIsFree(client, entry);
      return [];
    }
    if (found.id === id && (await isSameSchema(client, entry, found))) return [entry];
    const difference =
      found.id === id && !hasSameRules(entry.ruleSet, found.ruleSet) ? 'other rules' : 'another schema or id';
    throw new KtsError(`${labelOf(entry)} already exists with ${difference}`, {
      hint: 'nothing was imported; delete that subject permanently, or remove it from the file',
      exitCode: EXIT.refused,
    });
  });
  return new Set(existing.flat());
}

/** Subjects may share an id, but only for the same schema. */
async function checkIdIsFree(client: RegistryClient, entry: Entry): Promise<void> {
  const context = contextOf(entry.subject);
  const users = await ifFound(client.versionsWithId(entry.id, scopeOf(context)));
  const holder = users?.find(({ subject }) => contextOf(subject) === context);
  if (holder === undefined) return;
  const found = await client.version(holder.subject, holder.version, { deleted: true });
  if (await isSameSchema(client, entry, found)) return;
  throw new KtsError(
    `${labelOf(entry)} has the id ${entry.id}, which subject '${holder.subject}' uses for another schema`,
    {
      hint: 'nothing was imported; import into an empty registry, or get a new id with kts schemas register',
      exitCode: EXIT.refused,
    },
  );
}

/** Registries print the same schema differently, so only the target can tell whether two texts are equivalent. */
async function isSameSchema(client: RegistryClient, entry: Entry, found: SubjectVersion): Promise<boolean> {
  if (!hasSameRules(entry.ruleSet, found.ruleSet)) return false;
  const identity = ({ schemaType, schema, references = [], metadata }: Entry): string =>
    JSON.stringify([schemaType, schema, references, metadata]);
  if (identity(found) === identity(entry)) return true;
  try {
    const same = await ifFound(client.lookup(found.subject, entry, { deleted: true }));
    return same?.id === entry.id && same.subject === found.subject;
  } catch (error) {
    // The entry refers to a version that the registry does not have, so no schema there can equal it.
    if (error instanceof RegistryError && error.code === RegistryErrorCode.INVALID_SCHEMA) return false;
    throw error;
  }
}

/**
 * Registers one version, and returns it as the registry has stored it. Its subject is in IMPORT mode only meanwhile, so
 * that producers can keep using the others.
 */
async function importVersion(client: RegistryClient, entry: Entry, mode: string | undefined): Promise<SubjectVersion> {
  const { subject, id, version } = entry;
  await client.setMode(subject, 'IMPORT', { force: true });
  try {
    await client.register(subject, entry, { id, version }).catch((error: unknown) => {
      if (!(error instanceof KtsError)) throw error;
      throw new KtsError(`cannot import ${labelOf(entry)}: ${error.message}`, {
        hint: error.hint ?? 'fix the cause and run the import again; it skips the versions that exist',
        exitCode: error.exitCode,
      });
    });
    const stored = await client.version(subject, version, { deleted: true });
    if (hasSameRules(entry.ruleSet, stored.ruleSet)) return stored;
    // Confluent's community edition drops rules without an error.
    await deleteSubject(client, subject, { version, permanent: true });
    throw rulesDropped(client, labelOf(entry));
  } finally {
    // A subject loses its mode with its last version.
    await ifFound(client.setMode(subject, mode));
  }
}

/** With `isSkipped`, the registry's config stays as it is, and rules that it lacks are reported. */
async function importConfig(
  client: RegistryClient,
  scope: string | undefined,
  config: SubjectConfig,
  { isSkipped, warn }: Pick<ImportOptions, 'warn'> & { readonly isSkipped: boolean },
): Promise<void> {
  if (!isSkipped) await client.setConfig(scope, config);
  const keys = (['defaultRuleSet', 'overrideRuleSet'] as const).filter((key) => config[key]);
  const stored = keys.length === 0 ? undefined : await client.config(scope);
  if (keys.every((key) => hasSameRules(config[key], stored?.[key]))) return;
  const owner = scope === undefined ? 'the global config' : `the config of '${scope}'`;
  if (!isSkipped) throw rulesDropped(client, owner);
  warn(`the rules of ${owner} were not imported, because it is in use or read-only; set them with PUT /config`);
}

/** Returns what the registry has changed in a version, apart from the layout of its text. */
function differencesOf(entry: Entry, stored: SubjectVersion): string[] {
  const metadataOf = ({ metadata }: Entry): string => JSON.stringify(mergeMetadata({}, metadata ?? undefined));
  return [
    ...(metadataOf(entry) === metadataOf(stored) ? [] : ['the registry has not kept the metadata of']),
    ...((entry.guid ?? stored.guid) === stored.guid
      ? []
      : ['records that name their schema in a header cannot be decoded, because the GUID has changed for']),
  ];
}

/** The API cannot set the highest id, so a placeholder is imported with that id and deleted again. */
async function raiseMaxId(client: RegistryClient, context: string, id: number): Promise<void> {
  const subject = qualifySubject(PLACEHOLDER, context);
  const schema = JSON.stringify({ type: 'fixed', name: 'KtsImportPlaceholder', size: 1 });
  await importVersion(client, { subject, version: 1, id, schemaType: 'AVRO', schema }, 'READWRITE');
  await deleteSubject(client, subject, { version: undefined, permanent: true });
}

/** Can be run again after a failure. The global config and that of a context are imported only where no subject exists. */
export async function importSchemas(
  client: RegistryClient,
  file: SchemaExport,
  { isDryRun, warn }: ImportOptions,
): Promise<ImportResult> {
  const entries = inDependencyOrder(
    file.subjects.flatMap(({ subject, versions }) =>
      versions.map((entry) => ({ ...entry, schemaType: entry.schemaType ?? 'AVRO', subject })),
    ),
  );
  const known = new Set(await client.subjects({ deleted: true }));
  const existing = await existingVersions(client, entries, known);
  const result = { imported: entries.length - existing.size, skipped: existing.size };
  if (isDryRun) return result;
  const live = await client.subjects();
  if (file.config) await importConfig(client, undefined, file.config, { isSkipped: live.length > 0, warn });
  for (const { context, config } of file.contexts ?? []) {
    const isInUse = live.some((subject) => context === GLOBAL_CONTEXT || contextOf(subject) === context);
    if (config) await importConfig(client, scopeOf(context), config, { isSkipped: isInUse, warn });
  }
  const changed = new Map<string, Set<string>>();
  for (const entry of entries.filter((each) => !existing.has(each))) {
    const mode = await client.mode(entry.subject);
    // An import that was interrupted has left its mode behind.
    const stored = await importVersion(client, entry, mode === 'IMPORT' ? undefined : mode);
    for (const kind of differencesOf(entry, stored))
      changed.set(kind, (changed.get(kind) ?? new Set()).add(entry.subject));
  }
  for (const [kind, subjects] of changed) warn(`${kind} ${listed([...subjects])}`);
  for (const { context, maxId = 0 } of file.contexts ?? []) {
    const isInterrupted = known.has(qualifySubject(PLACEHOLDER, context));
    const current = await maxIdOf(client, context, file.subjects);
    if (maxId > 0 && (isInterrupted || maxId > (current ?? maxId))) await raiseMaxId(client, context, maxId);
  }
  for (const { subject, version, deleted } of entries.toReversed()) {
    const isLive = deleted && (await ifFound(client.versions(subject)))?.includes(version);
    if (isLive) await client.delete(subject, { version });
  }
  for (const { subject, config, mode } of file.subjects) {
    const isLocked = (config || mode) && (await client.mode(subject))?.startsWith('READONLY');
    if (config) await importConfig(client, subject, config, { isSkipped: Boolean(isLocked), warn });
    if (mode && !isLocked) await client.setMode(subject, mode, { force: true });
  }
  return result;
}

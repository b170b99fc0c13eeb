/** Finds subjects, versions and schemas in the state, and reports what is missing with Confluent's error codes. */
import {
  contextOf,
  qualifySubject,
  RegistryError,
  RegistryErrorCode,
  splitSubject,
} from '../../schemas/registry-api.ts';
import type { StoredVersion } from './store/records.ts';
import type { RegistryState } from './store/state.ts';

export type VersionSpec = number | 'latest';
/** Which versions a list includes. */
export type Visibility = 'live' | 'all' | 'deleted';

/** The subject prefix that selects all contexts. */
const ALL_CONTEXTS = ':*:';

export function subjectNotFound(subject: string): RegistryError {
  return new RegistryError(RegistryErrorCode.SUBJECT_NOT_FOUND, `Subject '${subject}' not found.`);
}

export function versionNotFound(version: VersionSpec): RegistryError {
  return new RegistryError(RegistryErrorCode.VERSION_NOT_FOUND, `Version ${version} not found.`);
}

export function schemaNotFound(message: string): RegistryError {
  return new RegistryError(RegistryErrorCode.SCHEMA_NOT_FOUND, message);
}

export function visibleVersions(
  state: RegistryState,
  subject: string,
  visibility: Visibility,
): readonly StoredVersion[] {
  const versions = state.versions(subject, visibility !== 'live');
  return visibility === 'deleted' ? versions.filter(({ isDeleted }) => isDeleted) : versions;
}

/** Returns at least one version. */
export function requireVersions(
  state: RegistryState,
  subject: string,
  visibility: Visibility,
): readonly StoredVersion[] {
  const versions = visibleVersions(state, subject, visibility);
  if (versions.length === 0) throw subjectNotFound(subject);
  return versions;
}

export function requireVersion(
  state: RegistryState,
  subject: string,
  version: VersionSpec,
  visibility: Visibility,
): StoredVersion {
  const versions = requireVersions(state, subject, visibility);
  const found = version === 'latest' ? versions.at(-1) : versions.find((stored) => stored.version === version);
  if (found === undefined) throw versionNotFound(version);
  return found;
}

/**
 * Returns the subjects that a read tries, in order. Serializers name a subject without a context, so the same name in
 * each other context follows it.
 */
export function searchedSubjects(state: RegistryState, subject: string): string[] {
  const { context, name } = splitSubject(subject);
  if (context !== '.' || name === '') return [subject];
  return [subject, ...[...state.contexts].sort().map((other) => qualifySubject(name, other))];
}

/** Like `requireVersion`, but also searches the other contexts. */
export function searchVersion(
  state: RegistryState,
  subject: string,
  version: VersionSpec,
  visibility: Visibility,
): StoredVersion {
  const hasVersion = (each: string): boolean =>
    visibleVersions(state, each, visibility).some((stored) => version === 'latest' || stored.version === version);
  return requireVersion(state, searchedSubjects(state, subject).find(hasVersion) ?? subject, version, visibility);
}

/** Lists the subjects in order. A prefix without a context covers the default context, and `:*:` covers all. */
export function listSubjects(state: RegistryState, prefix: string | undefined, visibility: Visibility): string[] {
  const isAnyContext = prefix === undefined || prefix.startsWith(ALL_CONTEXTS);
  const wanted = splitSubject(isAnyContext ? (prefix ?? '').slice(ALL_CONTEXTS.length) : prefix);
  const matches = (subject: string): boolean => {
    const { context, name } = splitSubject(subject);
    if (!name.startsWith(wanted.name) || (!isAnyContext && context !== wanted.context)) return false;
    return visibility === 'all' || state.versions(subject).length > 0 === (visibility === 'live');
  };
  return state.subjects.filter(matches).sort();
}

/**
 * Returns the versions that have an id; there is at least one, and those of `subject` come first. An id that the subject
 * has in another context is preferred to an unrelated schema of the default context.
 */
export function requireId(state: RegistryState, id: number, subject: string): [StoredVersion, ...StoredVersion[]] {
  const inContextOf = (each: string) => state.withId(contextOf(each), id);
  const hasId = (each: string): boolean => inContextOf(each).some((stored) => stored.subject === each);
  const owner = searchedSubjects(state, subject).find(hasId) ?? subject;
  const rank = (stored: StoredVersion): number => (stored.subject === owner ? -stored.version : 0);
  const [first, ...others] = inContextOf(owner).toSorted((a, b) => rank(a) - rank(b));
  if (first === undefined) throw schemaNotFound(`Schema ${id} not found`);
  return [first, ...others];
}

/** Returns the versions that have a GUID, ordered by context, so that the default context comes first. */
export function requireGuid(state: RegistryState, guid: string): [StoredVersion, ...StoredVersion[]] {
  const byContext = Map.groupBy(state.withGuid(guid.toLowerCase()), ({ subject }) => contextOf(subject));
  const [first, ...others] = [...byContext.keys()].sort().flatMap((context) => byContext.get(context) ?? []);
  if (first === undefined) throw schemaNotFound(`Schema ${guid} not found`);
  return [first, ...others];
}

/** Plans soft and permanent deletes. A soft-deleted version is hidden, but its id still resolves. */
import { RegistryError, RegistryErrorCode } from '../../schemas/registry-api.ts';
import { requireVersion, requireVersions, type VersionSpec } from './queries.ts';
import { checkWritable, settingRecords, tombstones } from './settings.ts';
import { encodeValue, encodeVersion, type LogRecord, type StoredVersion, softDeleted } from './store/records.ts';
import type { Change } from './store/schema-log.ts';
import type { RegistryState } from './store/state.ts';

/** The id of a soft-deleted referrer still resolves, so it prevents a permanent delete. */
function checkUnreferenced(state: RegistryState, versions: readonly StoredVersion[], isPermanent: boolean): void {
  for (const target of versions) {
    const referrer = state
      .referrers(target)
      .find((from) => (isPermanent || !from.isDeleted) && !versions.includes(from));
    if (referrer === undefined) continue;
    throw new RegistryError(
      RegistryErrorCode.REFERENCE_EXISTS,
      `One or more references exist to version ${target.version} of subject '${target.subject}'; ` +
        `delete version ${referrer.version} of subject '${referrer.subject}'${isPermanent ? ' permanently' : ''} first`,
    );
  }
}

/** The config and the mode of a subject are removed with its last version. */
function permanentDelete(state: RegistryState, subject: string, versions: readonly StoredVersion[]): LogRecord[] {
  const isLast = state.versions(subject, true).length === versions.length;
  return [
    ...tombstones(state, versions),
    ...(isLast && state.config(subject) ? settingRecords(state, 'CONFIG', subject, null) : []),
    ...(isLast && state.mode(subject) ? settingRecords(state, 'MODE', subject, null) : []),
  ];
}

export function planSubjectDelete(state: RegistryState, subject: string, isPermanent: boolean): Change<number[]> {
  const all = requireVersions(state, subject, 'all');
  const live = state.versions(subject);
  checkWritable(state, subject);
  if (isPermanent && live.length > 0) {
    const message = `Subject '${subject}' was not deleted first before being permanently deleted`;
    throw new RegistryError(RegistryErrorCode.SUBJECT_NOT_SOFT_DELETED, message);
  }
  if (!isPermanent && live.length === 0) {
    const message = `Subject '${subject}' was soft deleted. Set permanent=true to delete permanently`;
    throw new RegistryError(RegistryErrorCode.SUBJECT_SOFT_DELETED, message);
  }
  const versions = isPermanent ? all : live;
  checkUnreferenced(state, versions, isPermanent);
  const result = versions.map(({ version }) => version);
  if (isPermanent) return { records: permanentDelete(state, subject, all), result };
  // The record replaces an earlier one in compaction, so it must also cover the versions that are already deleted.
  const key = { keytype: 'DELETE_SUBJECT', subject } as const;
  return { records: state.recordsFor(key, encodeValue(key, { version: all.at(-1)?.version })), result };
}

export function planVersionDelete(
  state: RegistryState,
  subject: string,
  wanted: VersionSpec,
  isPermanent: boolean,
): Change<number> {
  const stored = requireVersion(state, subject, wanted, wanted === 'latest' && !isPermanent ? 'live' : 'all');
  const { version } = stored;
  checkWritable(state, subject);
  if (isPermanent && !stored.isDeleted) {
    const message = `Subject '${subject}' Version ${version} was not deleted first before being permanently deleted`;
    throw new RegistryError(RegistryErrorCode.VERSION_NOT_SOFT_DELETED, message);
  }
  if (!isPermanent && stored.isDeleted) {
    const message = `Subject '${subject}' Version ${version} was soft deleted. Set permanent=true to delete permanently`;
    throw new RegistryError(RegistryErrorCode.VERSION_SOFT_DELETED, message);
  }
  checkUnreferenced(state, [stored], isPermanent);
  if (isPermanent) return { records: permanentDelete(state, subject, [stored]), result: version };
  const value = encodeVersion(softDeleted(stored));
  return { records: state.recordsFor({ keytype: 'SCHEMA', subject, version }, value), result: version };
}

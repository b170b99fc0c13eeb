/**
 * The contents of the registry in memory. Only `replay` changes them, so every instance that has read the same records
 * has the same state. Replay gives the same result before and after the topic is compacted.
 */
import { referencedSubject, type SubjectConfig, splitSubject } from '../../../schemas/registry-api.ts';
import { guidsOf } from './identity.ts';
import {
  decodeConfig,
  decodeKey,
  decodePlainKey,
  decodeVersion,
  encodeKey,
  type LogRecord,
  MAX_IDS_KEY,
  MAX_IDS_VERSION,
  type RecordKey,
  type StoredVersion,
  softDeleted,
} from './records.ts';

/** Lists of versions by a key. A key whose list becomes empty is removed. */
class VersionIndex<Key> extends Map<Key, StoredVersion[]> {
  add(key: Key, stored: StoredVersion): StoredVersion[] {
    let list = this.get(key);
    // Most lists keep one element, and pushing onto an empty array would reserve room for 17.
    if (list === undefined) {
      list = [stored];
      this.set(key, list);
    } else list.push(stored);
    return list;
  }

  remove(key: Key, stored: StoredVersion): void {
    const rest = this.get(key)?.filter((other) => other !== stored) ?? [];
    if (rest.length === 0) this.delete(key);
    else this.set(key, rest);
  }
}

const idKey = (context: string, id: number): number | string => (context === '.' ? id : `${id}${context}`);

/** Whether a subject is covered by `scope`: a subject, a context such as `:.c:`, or '' for the default context. */
export function isInScope(subject: string, scope: string): boolean {
  const { context, name } = splitSubject(scope);
  return name === '' ? splitSubject(subject).context === context : subject === scope;
}

export class RegistryState {
  readonly #bySubject = new VersionIndex<string>();
  readonly #byId = new VersionIndex<number | string>();
  /** Built on first use, because hashing every schema would delay the start. */
  #byGuid: VersionIndex<string> | undefined;
  readonly #withReferences = new Set<StoredVersion>();
  readonly #configs = new Map<string, { readonly config: SubjectConfig; readonly inherits: boolean }>();
  readonly #modes = new Map<string, string>();
  readonly #contexts = new Set<string>();
  readonly #maxIds = new Map<string, number>();
  /** Other spellings of a key that the topic contains, by the spelling that kts writes. */
  readonly #keyVariants = new Map<string, Set<string>>();

  /** All subjects, including the soft-deleted ones, in no particular order. */
  get subjects(): string[] {
    return [...this.#bySubject.keys()];
  }

  /** The contexts other than the default one. */
  get contexts(): ReadonlySet<string> {
    return this.#contexts;
  }

  /** The versions of a subject in ascending order. */
  versions(subject: string, includeDeleted = false): readonly StoredVersion[] {
    const all = this.#bySubject.get(subject) ?? [];
    return includeDeleted ? all : all.filter(({ isDeleted }) => !isDeleted);
  }

  /** Returns a version even if it is soft-deleted. */
  version(subject: string, version: number): StoredVersion | undefined {
    const all = this.versions(subject, true);
    return (all.at(-1)?.version ?? 0) < version ? undefined : all.findLast((stored) => stored.version === version);
  }

  withId(context: string, id: number): readonly StoredVersion[] {
    return this.#byId.get(idKey(context, id)) ?? [];
  }

  withGuid(guid: string): readonly StoredVersion[] {
    if (this.#byGuid === undefined) {
      this.#byGuid = new VersionIndex();
      for (const list of this.#bySubject.values()) for (const stored of list) this.#indexGuids(stored);
    }
    return this.#byGuid.get(guid) ?? [];
  }

  /** The versions, including the soft-deleted ones, that refer to `target`. */
  referrers(target: StoredVersion): StoredVersion[] {
    return [...this.#withReferences].filter(({ references = [], subject }) =>
      references.some((to) => to.version === target.version && referencedSubject(to, subject) === target.subject),
    );
  }

  /** The highest id that a context has ever assigned. */
  maxId(context: string): number {
    return this.#maxIds.get(context) ?? 0;
  }

  /** The scopes that have a config, in no particular order. */
  get configScopes(): string[] {
    return [...this.#configs.keys()];
  }

  config(scope: string): SubjectConfig | undefined {
    return this.#configs.get(scope)?.config;
  }

  /** Whether the settings of the next scope apply too: the scope has no config, or one of an earlier release. */
  inheritsConfig(scope: string): boolean {
    return this.#configs.get(scope)?.inherits ?? true;
  }

  mode(scope: string): string | undefined {
    return this.#modes.get(scope);
  }

  /** The records that set or remove a key. Other spellings of the key get tombstones, or compaction would keep them. */
  recordsFor(key: RecordKey, value: string | null): LogRecord[] {
    const text = encodeKey(key);
    const variants = [...(this.#keyVariants.get(text) ?? [])];
    return [...variants.map((variant) => ({ key: variant, value: null })), { key: text, value }];
  }

  /** The record that preserves the highest ids. */
  maxIdsRecord(): LogRecord {
    const value = JSON.stringify({ version: MAX_IDS_VERSION, maxIds: Object.fromEntries(this.#maxIds) });
    return { key: MAX_IDS_KEY, value };
  }

  /** Forgets everything except the highest ids, before the topic is read again. */
  clear(): void {
    const collections = [this.#bySubject, this.#byId, this.#withReferences, this.#configs, this.#modes];
    for (const collection of [...collections, this.#contexts, this.#keyVariants]) collection.clear();
    this.#byGuid = undefined;
  }

  /** Throws, without changing the state, if the record is invalid. */
  replay(text: string, value: string | null, inherits = false): void {
    const plainKey = decodePlainKey(text);
    if (plainKey !== undefined) {
      this.#apply(plainKey, value);
      return;
    }
    if (text === MAX_IDS_KEY) {
      const maxIds: Record<string, number> = JSON.parse(value ?? '{}').maxIds ?? {};
      for (const [context, id] of Object.entries(maxIds)) this.#raiseMaxId(context, id);
      return;
    }
    const key = decodeKey(text);
    if (key === undefined) return;
    this.#apply(key, value, inherits);
    const canonical = encodeKey(key);
    if (canonical === text) return;
    const variants = this.#keyVariants.get(canonical) ?? new Set();
    if (value === null) variants.delete(text);
    else this.#keyVariants.set(canonical, variants.add(text));
  }

  #apply(key: RecordKey, value: string | null, inherits = false): void {
    switch (key.keytype) {
      case 'SCHEMA':
        this.#replace(this.version(key.subject, key.version), value === null ? undefined : decodeVersion(key, value));
        break;
      case 'CONFIG':
        if (value === null) this.#configs.delete(key.subject);
        else this.#configs.set(key.subject, { config: decodeConfig(value), inherits });
        break;
      case 'MODE':
        if (value === null) this.#modes.delete(key.subject);
        else this.#modes.set(key.subject, String(JSON.parse(value).mode));
        break;
      case 'CONTEXT':
        if (value === null) this.#contexts.delete(key.context);
        else this.#contexts.add(key.context);
        break;
      case 'DELETE_SUBJECT':
        if (value !== null) this.#softDelete(key.subject, JSON.parse(value).version);
        break;
      case 'CLEAR_SUBJECT':
        if (value !== null) this.#forgetDeleted(key.subject);
    }
  }

  #softDelete(subject: string, lastVersion: number): void {
    for (const stored of this.versions(subject)) {
      if (stored.version <= lastVersion) this.#replace(stored, softDeleted(stored));
    }
  }

  #forgetDeleted(scope: string): void {
    const versions = this.subjects.flatMap((subject) =>
      isInScope(subject, scope) ? this.versions(subject, true) : [],
    );
    for (const stored of versions) if (stored.isDeleted) this.#replace(stored, undefined);
  }

  #replace(old: StoredVersion | undefined, stored: StoredVersion | undefined): void {
    if (old !== undefined) {
      this.#bySubject.remove(old.subject, old);
      this.#byId.remove(idKey(splitSubject(old.subject).context, old.id), old);
      if (this.#byGuid !== undefined) for (const guid of guidsOf(old)) this.#byGuid.remove(guid, old);
      this.#withReferences.delete(old);
    }
    if (stored === undefined) return;
    const { context } = splitSubject(stored.subject);
    const list = this.#bySubject.add(stored.subject, stored);
    if ((list.at(-2)?.version ?? 0) > stored.version) list.sort((a, b) => a.version - b.version);
    this.#byId.add(idKey(context, stored.id), stored);
    this.#indexGuids(stored);
    if (stored.references !== undefined) this.#withReferences.add(stored);
    this.#raiseMaxId(context, stored.id);
  }

  #indexGuids(stored: StoredVersion): void {
    if (this.#byGuid !== undefined) for (const guid of guidsOf(stored)) this.#byGuid.add(guid, stored);
  }

  #raiseMaxId(context: string, id: number): void {
    if (id > this.maxId(context)) this.#maxIds.set(context, id);
  }
}

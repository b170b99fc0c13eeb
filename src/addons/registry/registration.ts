/** Looks schemas up, tests their compatibility, and plans their registration. */
import { hash } from 'node:crypto';
import { InvalidSchemaError } from '../../schemas/errors.ts';
import {
  RegistryError,
  RegistryErrorCode,
  type RegistrySchema,
  type SchemaReference,
  type SubjectConfig,
  splitSubject,
} from '../../schemas/registry-api.ts';
import { hasSameRules } from '../../schemas/rules.ts';
import type { LookupForm, ParsedSchema } from '../../schemas/schema.ts';
import { addsToContracts, hasContract, inheritedContract, withVersion } from './contract.ts';
import { schemaNotFound, searchedSubjects, subjectNotFound, type VersionSpec, versionNotFound } from './queries.ts';
import { invalidSchema, type SchemaParser } from './schema-parser.ts';
import { checkWritable, effectiveConfig, effectiveMode, notPermitted } from './settings.ts';
import { guidOf, isSameSchema } from './store/identity.ts';
import { encodeValue, encodeVersion, type StoredVersion } from './store/records.ts';
import type { Change } from './store/schema-log.ts';
import type { RegistryState } from './store/state.ts';
import { WorkLimit, type WorkRuntime } from './work-limit.ts';

export const MAX_INT = 0x7fff_ffff;

/** The body of a request that registers, looks up or tests a schema. */
export interface SchemaRequest extends RegistrySchema {
  readonly id: number | undefined;
  readonly version: number | undefined;
  readonly normalize: boolean;
}

/** A requested schema in the form in which it would be stored. */
interface Candidate {
  readonly schema: RegistrySchema;
  readonly parsed: ParsedSchema;
  readonly config: SubjectConfig;
  readonly isNormalized: boolean;
  /** Tests of a version's metadata and rules. A version that passes an earlier test is the better match. */
  readonly contractTests: readonly ((stored: StoredVersion) => boolean)[];
  /** Covers all comparisons of the candidate with stored versions. */
  readonly limit: WorkLimit;
}

interface RegistrationDeps {
  readonly state: RegistryState;
  readonly parser: SchemaParser;
  readonly defaultLevel: string;
  readonly runtime: WorkRuntime;
}

const digestOf = (text: string): string => hash('sha256', text, 'base64');
const isSameJson = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

/** Normalization orders references by subject and version, and drops repeated ones. */
function normalizedReferences(references: readonly SchemaReference[] = []): SchemaReference[] {
  const distinct = new Map(references.map((to) => [JSON.stringify([to.name, to.subject, to.version]), to]));
  return [...distinct.values()].sort((a, b) =>
    a.subject === b.subject ? a.version - b.version : a.subject < b.subject ? -1 : 1,
  );
}

export class Registration {
  readonly #state: RegistryState;
  readonly #parser: SchemaParser;
  readonly #defaultLevel: string;
  readonly #runtime: WorkRuntime;
  /** Every new schema is compared with all versions of its subject, which may not fit in the parser's cache. */
  readonly #digests = new WeakMap<StoredVersion, Record<string, string>>();

  constructor({ state, parser, defaultLevel, runtime }: RegistrationDeps) {
    this.#state = state;
    this.#parser = parser;
    this.#defaultLevel = defaultLevel;
    this.#runtime = runtime;
  }

  /** Also searches the other contexts, in which the references of the schema may be the only valid ones. */
  async lookUp(subject: string, request: SchemaRequest, includeDeleted: boolean): Promise<StoredVersion> {
    let invalid: RegistryError | undefined;
    for (const each of searchedSubjects(this.#state, subject)) {
      const versions = this.#state.versions(each, includeDeleted);
      try {
        const found =
          versions.length > 0 && (await this.#find(versions, await this.#candidate(each, request, 'lookup')));
        if (found) return found;
      } catch (error) {
        if (!(error instanceof RegistryError) || error.code !== RegistryErrorCode.INVALID_SCHEMA) throw error;
        if (each === subject) invalid = error;
      }
    }
    if (invalid !== undefined) throw invalid;
    if (this.#state.versions(subject, includeDeleted).length === 0) throw subjectNotFound(subject);
    throw schemaNotFound(
      `Schema not found under subject '${subject}'; docs, defaults and other properties must match too`,
    );
  }

  /** Returns the incompatibilities with one version, or by default those that would prevent the registration. */
  async test(subject: string, request: SchemaRequest, version: VersionSpec | undefined): Promise<string[]> {
    const live = this.#state.versions(subject);
    const chosen = live.filter((stored) => stored.version === version);
    if (typeof version === 'number' && chosen.length === 0) throw versionNotFound(version);
    const candidate = await this.#candidate(subject, request, 'registration');
    if (version !== undefined)
      return this.#incompatibilities(candidate, version === 'latest' ? live.slice(-1) : chosen);
    return (await this.#find(live, candidate)) ? [] : this.#incompatibilities(candidate, live);
  }

  async plan(subject: string, request: SchemaRequest): Promise<Change<StoredVersion>> {
    const state = this.#state;
    const isImport = effectiveMode(state, subject) === 'IMPORT';
    const candidate = await this.#candidate(subject, request, 'registration');
    const live = state.versions(subject);
    const isRequested = ({ id, version }: StoredVersion): boolean =>
      (!request.id || request.id === id) && (request.version ?? version) === version;
    const existing = await this.#find(live.filter(isRequested), candidate);
    if (existing !== undefined) return { records: [], result: existing };
    checkWritable(state, subject);
    const nextVersion = (state.versions(subject, true).at(-1)?.version ?? 0) + 1;
    if (isImport) return this.#planImport(subject, candidate, request.id, request.version ?? nextVersion);
    if (request.id)
      throw notPermitted(`Subject ${subject} is not in import mode; omit the id, or set the mode to IMPORT`);
    if ((request.version ?? nextVersion) !== nextVersion) {
      throw invalidSchema(`the next version of subject '${subject}' is ${nextVersion}, not ${request.version}`);
    }
    const problems = await this.#incompatibilities(candidate, live);
    if (problems.length > 0) {
      throw new RegistryError(
        RegistryErrorCode.INCOMPATIBLE_SCHEMA,
        `Schema being registered is incompatible with an earlier schema for subject "${subject}", details: ` +
          `[${[...problems, `compatibility: ${candidate.config.compatibilityLevel}`].join('; ')}]`,
      );
    }
    const metadata = withVersion(candidate.schema.metadata, nextVersion, request.version !== undefined);
    const schema = { ...candidate.schema, metadata };
    return this.#store({ ...schema, subject, version: nextVersion, id: this.#idOf(subject, schema), isDeleted: false });
  }

  /** A schema keeps the id that it has under any subject of the context, even if that version is soft-deleted. */
  #idOf(subject: string, schema: RegistrySchema): number {
    const { context } = splitSubject(subject);
    const same = this.#state
      .withGuid(guidOf(schema))
      .find((stored) => splitSubject(stored.subject).context === context && isSameSchema(stored, schema));
    return same?.id ?? this.#state.maxId(context) + 1;
  }

  async #planImport(
    subject: string,
    { schema, parsed }: Candidate,
    id: number | undefined,
    version: number,
  ): Promise<Change<StoredVersion>> {
    if (id === undefined)
      throw notPermitted(`Subject ${subject} is in import mode; give an id, or set the mode to READWRITE`);
    const [holder] = this.#state.withId(splitSubject(subject).context, id);
    // The holder's text is kept, because Confluent's registry ignores a record that gives an id another text.
    const form = { isNormalized: false, isResolved: false };
    const isHeld = holder !== undefined && (await this.#digest(holder, form)) === digestOf(parsed.lookupText(form));
    const text = isHeld ? holder.schema : schema.schema;
    const stored = { ...schema, schema: text, subject, version, id, isDeleted: false };
    if (holder !== undefined && !isSameSchema(holder, stored)) {
      throw notPermitted(
        `Overwrite new schema with id ${id} is not permitted: subject '${holder.subject}' uses that id`,
      );
    }
    const occupant = this.#state.version(subject, version);
    if (occupant !== undefined && occupant.id !== id) {
      throw notPermitted(
        `Version ${version} of subject '${subject}' has the id ${occupant.id}; delete it permanently first`,
      );
    }
    return this.#store(stored);
  }

  #store(stored: StoredVersion): Change<StoredVersion> {
    const { subject, version, id } = stored;
    if (Math.max(id, version) > MAX_INT) throw notPermitted(`Ids and versions cannot exceed ${MAX_INT}`);
    const key = { keytype: 'CONTEXT', context: splitSubject(subject).context } as const;
    const isNewContext = key.context !== '.' && !this.#state.contexts.has(key.context);
    const records = [
      ...(isNewContext ? this.#state.recordsFor(key, encodeValue(key, {})) : []),
      ...this.#state.recordsFor({ keytype: 'SCHEMA', subject, version }, encodeVersion(stored)),
    ];
    return { records, result: stored };
  }

  /** A request without a schema gives the latest version new metadata or rules. */
  async #candidate(subject: string, request: SchemaRequest, purpose: 'lookup' | 'registration'): Promise<Candidate> {
    const config = effectiveConfig(this.#state, subject, this.#defaultLevel);
    const isImport = effectiveMode(this.#state, subject) === 'IMPORT';
    const latest = isImport ? undefined : this.#state.versions(subject).at(-1);
    const source = request.schema.trim() === '' ? latest : request;
    if (source === undefined) throw invalidSchema('the request has no schema');
    // An imported schema must keep its text and its rules as they are, because records may carry its GUID.
    const isNormalized = request.normalize || (config.normalize === true && !isImport);
    const { metadata, ruleSet } = isImport ? request : inheritedContract(request, latest, config);
    const { schemaType } = source;
    const pinned = this.#parser.pinReferences(source.references ?? [], subject);
    const parsed = await this.#parser.parseNew(
      { schemaType, schema: source.schema, references: pinned },
      subject,
      isImport || purpose === 'lookup',
    );
    const references = pinned.length === 0 ? undefined : isNormalized ? normalizedReferences(pinned) : pinned;
    const text = isNormalized ? parsed.normalizedText() : parsed.text();
    const schema = { schemaType, schema: text, references, metadata, ruleSet };
    // A registration must not return a version that lacks what the config adds.
    const mayMatchAsSent = source === request && (purpose === 'lookup' || !(isImport || addsToContracts(config)));
    // A rule set without rules removes those of the latest version. If there are none, it need not match.
    const isRuleSetMoot = !isImport && hasSameRules(ruleSet, undefined) && hasSameRules(latest?.ruleSet, undefined);
    const hasNoContract = request.metadata === undefined && (request.ruleSet === undefined || isRuleSetMoot);
    const contractTests = [
      (stored: StoredVersion) => mayMatchAsSent && hasContract(stored, request, request),
      (stored: StoredVersion) => hasContract(stored, schema, request),
      (stored: StoredVersion) => isRuleSetMoot && hasContract(stored, { metadata }, request),
      // Unlike in Confluent's registry, a producer of an older version keeps finding it when the metadata changes.
      (stored: StoredVersion) => mayMatchAsSent && hasNoContract && hasSameRules(stored.ruleSet, ruleSet),
    ];
    const limit = new WorkLimit(
      this.#runtime,
      `delete old versions of subject '${subject}', or use a compatibility level that is not transitive`,
    );
    return { schema, parsed, config, isNormalized, contractTests, limit };
  }

  /** Returns the newest of the versions that match the candidate best. */
  async #find(versions: readonly StoredVersion[], candidate: Candidate): Promise<StoredVersion | undefined> {
    const { schema, contractTests } = candidate;
    const ranked = Map.groupBy(
      versions.filter(({ schemaType }) => schemaType === schema.schemaType),
      (stored) => contractTests.find((test) => test(stored)),
    );
    for (const test of contractTests) {
      const found = await this.#findText(ranked.get(test) ?? [], candidate);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  async #findText(similar: readonly StoredVersion[], candidate: Candidate): Promise<StoredVersion | undefined> {
    if (similar.length === 0) return undefined;
    const { schema, isNormalized } = candidate;
    const hasReferences = ({ references }: StoredVersion): boolean =>
      isSameJson(references && isNormalized ? normalizedReferences(references) : references, schema.references);
    const exact = similar.findLast((stored) => stored.schema === schema.schema && hasReferences(stored));
    if (exact !== undefined) return exact;
    // Another registry may have printed the text differently, and Java's generated classes inline their references.
    const digests = (isNormalized && schema.schemaType === 'AVRO' ? [false, true] : [false]).map((isLossy) =>
      digestOf(candidate.parsed.lookupText({ isNormalized, isResolved: false, isLossy })),
    );
    let lossy: StoredVersion | undefined;
    for (const stored of similar.toReversed()) {
      const isInlined =
        schema.schemaType === 'AVRO' && schema.references === undefined && stored.references !== undefined;
      if (!isInlined && !hasReferences(stored)) continue;
      await candidate.limit.next();
      const digest = await this.#digest(stored, { isNormalized, isResolved: isInlined });
      if (digest === digests[0]) return stored;
      if (digest !== undefined && digest === digests[1]) lossy ??= stored;
    }
    return lossy;
  }

  /** The digest of a version as kts prints it, or undefined if kts cannot parse it. */
  async #digest(stored: StoredVersion, form: LookupForm): Promise<string | undefined> {
    const digests = this.#digests.get(stored) ?? {};
    this.#digests.set(stored, digests);
    try {
      const key = `${form.isNormalized} ${form.isResolved}`;
      digests[key] ??= digestOf((await this.#parser.parseStored(stored)).lookupText(form));
      return digests[key];
    } catch (error) {
      if (error instanceof RegistryError || error instanceof InvalidSchemaError) return undefined;
      throw error;
    }
  }

  /** Stops at the newest version that is incompatible. */
  async #incompatibilities(candidate: Candidate, versions: readonly StoredVersion[]): Promise<string[]> {
    const { compatibilityLevel: level = '', compatibilityGroup: group } = candidate.config;
    if (level === 'NONE') return [];
    const groupOf = ({ metadata }: RegistrySchema) => (group ? metadata?.properties?.[group] : undefined);
    const wanted = groupOf(candidate.schema);
    const peers = versions.filter((stored) => groupOf(stored) === wanted);
    for (const stored of peers.slice(level.endsWith('_TRANSITIVE') ? 0 : -1).reverse()) {
      await candidate.limit.next();
      const problems = await this.#compare(candidate, stored, level);
      if (problems.length > 0) return problems.map((problem) => `version ${stored.version}: ${problem}`);
    }
    return [];
  }

  async #compare({ parsed, config }: Candidate, stored: StoredVersion, level: string): Promise<string[]> {
    if (stored.schemaType !== parsed.type) {
      return [
        `the format changed from ${stored.schemaType} to ${parsed.type}; use a new subject or compatibility NONE`,
      ];
    }
    const old = await this.#parser.parseStored(stored).catch((error: unknown) => {
      if (error instanceof RegistryError) return error;
      throw error;
    });
    if (old instanceof RegistryError)
      return [`it cannot be parsed (${old.message}); delete it or use compatibility NONE`];
    const lenient = config.compatibilityPolicy === 'LENIENT';
    return [
      ...(level.startsWith('FORWARD') ? [] : parsed.incompatibilities(old, { reader: 'new', lenient })),
      ...(level.startsWith('BACKWARD') ? [] : old.incompatibilities(parsed, { reader: 'old', lenient })),
    ].map(({ rule, message }) => `${message} (${rule})`);
  }
}

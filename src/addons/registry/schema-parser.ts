/** Parses schemas with the references that the state holds. Stored schemas are parsed on first use, and cached. */
import { InvalidSchemaError } from '../../schemas/errors.ts';
import { MAX_REFERENCES } from '../../schemas/limits.ts';
import {
  RegistryError,
  RegistryErrorCode,
  type RegistrySchema,
  referencedSubject,
  type SchemaReference,
} from '../../schemas/registry-api.ts';
import { type ParsedSchema, parseSchema, type ResolvedReference } from '../../schemas/schema.ts';
import type { StoredVersion } from './store/records.ts';
import type { RegistryState } from './store/state.ts';

/** The total length of the texts whose parsed form is kept. A parsed schema is several times larger than its text. */
const CACHE_CHARACTERS = 4 * 1024 * 1024;

export function invalidSchema(reason: string): RegistryError {
  return new RegistryError(RegistryErrorCode.INVALID_SCHEMA, `Invalid schema: ${reason}`);
}

export class SchemaParser {
  readonly #state: RegistryState;
  /** Ordered from the least to the most recently used. */
  readonly #cache = new Map<StoredVersion, { readonly parsed: ParsedSchema; readonly size: number }>();
  #cachedSize = 0;

  constructor(state: RegistryState) {
    this.#state = state;
  }

  /** Checks the references of a new schema of `subject`, and replaces version -1 with the latest version. */
  pinReferences(references: readonly SchemaReference[], subject: string): SchemaReference[] {
    return references.map((reference) => {
      const live = this.#state.versions(referencedSubject(reference, subject));
      const found = live.findLast(({ version }) => version === reference.version || reference.version === -1);
      return { ...reference, version: found?.version ?? reference.version };
    });
  }

  /** Parses a schema from a request. With `allowsDeleted`, it may refer to soft-deleted versions. */
  async parseNew(schema: RegistrySchema, subject: string, allowsDeleted: boolean): Promise<ParsedSchema> {
    for (const reference of allowsDeleted ? [] : (schema.references ?? [])) {
      if (this.#target(reference, subject).isDeleted) throw missingReference(reference);
    }
    return this.#parse(schema, this.#resolve(schema, subject), false);
  }

  async parseStored(stored: StoredVersion): Promise<ParsedSchema> {
    let entry = this.#cache.get(stored);
    if (entry === undefined) {
      const references = this.#resolve(stored, stored.subject);
      const size = references.reduce((sum, { schema }) => sum + schema.length, stored.schema.length);
      entry = { parsed: await this.#parse(stored, references, true), size };
    }
    if (!this.#cache.delete(stored)) this.#cachedSize += entry.size;
    this.#cache.set(stored, entry);
    for (const [oldest, { size }] of this.#cache) {
      if (this.#cachedSize <= CACHE_CHARACTERS) break;
      this.#cache.delete(oldest);
      this.#cachedSize -= size;
    }
    return entry.parsed;
  }

  async #parse(
    { schemaType: type, schema }: RegistrySchema,
    references: readonly ResolvedReference[],
    isRegistered: boolean,
  ): Promise<ParsedSchema> {
    try {
      return await parseSchema({ type, schema, references, isRegistered });
    } catch (error) {
      throw error instanceof InvalidSchemaError ? invalidSchema(error.message) : error;
    }
  }

  #target(reference: SchemaReference, referrer: string): StoredVersion {
    const target = this.#state.version(referencedSubject(reference, referrer), reference.version);
    if (target === undefined) throw missingReference(reference);
    return target;
  }

  /** Lists the direct and indirect references, each after its own. */
  #resolve(schema: RegistrySchema, subject: string): ResolvedReference[] {
    const resolved: ResolvedReference[] = [];
    const seen = new Set<string>();
    const visit = ({ references = [] }: RegistrySchema, referrer: string): void => {
      for (const reference of references) {
        if (seen.has(reference.name)) continue;
        if (seen.add(reference.name).size > MAX_REFERENCES) {
          throw invalidSchema(`it has more than ${MAX_REFERENCES} direct and indirect references`);
        }
        const target = this.#target(reference, referrer);
        visit(target, target.subject);
        resolved.push({ name: reference.name, schema: target.schema });
      }
    };
    visit(schema, subject);
    return resolved;
  }
}

function missingReference({ name, subject, version }: SchemaReference): RegistryError {
  return invalidSchema(`the reference '${name}' needs version ${version} of subject '${subject}'; register that first`);
}

/**
 * An in-memory index of ACLs by resource type and name. The ACLs of one resource pattern are indexed by principal, so a
 * lookup costs the same with ten ACLs as with ten thousand.
 *
 * If several ACLs match, the one reported is the one that Kafka reports. Patterns are searched from the longest name to
 * the shortest, and entries in the order of compareEntries. The first deny wins; otherwise the last allow.
 */

import { type AddressRange, addressRange, isRange } from '../../base/address-range.ts';
import { BoundedMap, getOrCreate } from '../../base/maps.ts';
import { bisect, compareNames } from '../../base/sorted.ts';
import { type Acl, Operation, PatternType, Permission, WILDCARD, WILDCARD_PRINCIPAL } from './acl.ts';

const { ALL, READ, WRITE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS } = Operation;

/** Allowing one of these operations also allows Describe. A deny rule never implies other operations. */
const IMPLIES_DESCRIBE: ReadonlySet<number> = new Set([READ, WRITE, DELETE, ALTER]);

interface Entry {
  readonly id: string;
  readonly acl: Acl;
  /** Null if the host is a single address or the wildcard. */
  readonly range: AddressRange | null;
}

/** The principal, host and operation to authorize, independent of the resource. */
export interface AclQuery {
  /** Includes the type, as in ACLs: `User:bob`. */
  readonly principal: string;
  /** In Java's format; see hostAddress. */
  readonly host: string;
  readonly operation: number;
}

/** NO_ACL means that the resource has no ACLs. NO_MATCH means that it has some, but none matches the query. */
export const NO_ACL: unique symbol = Symbol('no acl');
export const NO_MATCH: unique symbol = Symbol('no match');
export type Finding = Acl | typeof NO_ACL | typeof NO_MATCH;

/** Returns null unless the host of an ACL is a valid range. */
export function rangeOf(host: string): AddressRange | null {
  if (!isRange(host)) return null;
  try {
    return addressRange(host);
  } catch {
    // Kafka before 4.4 accepted any string as a host. An invalid range contains no address.
    return null;
  }
}

function matchesHost({ acl, range }: Entry, host: string): boolean {
  return acl.host === WILDCARD || acl.host === host || range?.contains(host) === true;
}

export function matchesOperation(
  { operation, permissionType }: Pick<Acl, 'operation' | 'permissionType'>,
  requested: number,
): boolean {
  if (operation === ALL || operation === requested) return true;
  if (permissionType !== Permission.ALLOW) return false;
  if (requested === DESCRIBE) return IMPLIES_DESCRIBE.has(operation);
  return requested === DESCRIBE_CONFIGS && operation === ALTER_CONFIGS;
}

/** Orders the entries of one resource pattern. */
function compareEntries({ acl: a }: Entry, { acl: b }: Entry): number {
  return (
    a.operation - b.operation ||
    compareNames(a.principal, b.principal) ||
    compareNames(a.host, b.host) ||
    a.permissionType - b.permissionType
  );
}

const NO_ENTRIES: readonly Entry[] = [];

/** The ACLs of one resource pattern. */
class PatternAcls {
  /** Each principal's entries, sorted by compareEntries. */
  readonly #byPrincipal = new Map<string, Entry[]>();

  get isEmpty(): boolean {
    return this.#byPrincipal.size === 0;
  }

  add(entry: Entry): void {
    const { principal } = entry.acl;
    const entries = this.#byPrincipal.get(principal);
    if (entries === undefined) {
      this.#byPrincipal.set(principal, [entry]);
      return;
    }
    const at = bisect(entries, (other) => compareEntries(other, entry) <= 0);
    entries.splice(at, 0, entry);
  }

  remove({ id, acl: { principal } }: Entry): void {
    const left = this.#entriesOf(principal).filter((entry) => entry.id !== id);
    if (left.length === 0) this.#byPrincipal.delete(principal);
    else this.#byPrincipal.set(principal, left);
  }

  /** Returns this pattern's deciding ACL, or null if none matches. */
  decide(query: AclQuery): Acl | null {
    const own = this.#decide(this.#entriesOf(query.principal), query);
    if (query.principal === WILDCARD_PRINCIPAL) return own?.acl ?? null;
    const everyone = this.#decide(this.#entriesOf(WILDCARD_PRINCIPAL), query);
    if (own === null || everyone === null) return (own ?? everyone)?.acl ?? null;
    const order = compareEntries(own, everyone);
    const denies = own.acl.permissionType === Permission.DENY;
    if (denies !== (everyone.acl.permissionType === Permission.DENY)) return denies ? own.acl : everyone.acl;
    return order < 0 === denies ? own.acl : everyone.acl;
  }

  /**
   * Whether an entry has this permission type for the operation itself or for All. Implied operations do not count
   * here.
   */
  hasPermission(permissionType: number, { principal, host, operation }: AclQuery): boolean {
    const fits = (entry: Entry): boolean => {
      const { acl } = entry;
      const matches = acl.operation === operation || acl.operation === ALL;
      return matches && acl.permissionType === permissionType && matchesHost(entry, host);
    };
    return this.#entriesOf(principal).some(fits) || this.#entriesOf(WILDCARD_PRINCIPAL).some(fits);
  }

  #entriesOf(principal: string): readonly Entry[] {
    return this.#byPrincipal.get(principal) ?? NO_ENTRIES;
  }

  #decide(entries: readonly Entry[], { host, operation }: AclQuery): Entry | null {
    let allows: Entry | null = null;
    for (const entry of entries) {
      if (!matchesOperation(entry.acl, operation) || !matchesHost(entry, host)) continue;
      if (entry.acl.permissionType === Permission.DENY) return entry;
      allows = entry;
    }
    return allows;
  }
}

/** Limits on the number and length of cached names, because clients choose the names. */
const MAX_CACHED_NAMES = 10_000;
const MAX_CACHED_NAME_LENGTH = 249;

/** The ACLs of one resource type. */
class TypeAcls {
  readonly literal = new Map<string, PatternAcls>();
  readonly prefixed = new Map<string, PatternAcls>();
  /** The number of prefixes of each length. */
  readonly #lengthCounts = new Map<number, number>();
  /** The prefix lengths, longest first. A name is looked up once per length. */
  #lengths: readonly number[] = [];
  /**
   * Caches the patterns for each name until a pattern is added or removed, because clients use the same names
   * repeatedly.
   */
  readonly #cache = new BoundedMap<string, readonly PatternAcls[]>(MAX_CACHED_NAMES);

  add(entry: Entry): void {
    const { resourceName, patternType } = entry.acl;
    const patterns = this.#patterns(patternType);
    let acls = patterns.get(resourceName);
    if (acls === undefined) {
      acls = new PatternAcls();
      patterns.set(resourceName, acls);
      this.#cache.clear();
      if (patterns === this.prefixed) this.#countLength(resourceName.length, 1);
    }
    acls.add(entry);
  }

  remove(entry: Entry): void {
    const { resourceName, patternType } = entry.acl;
    const patterns = this.#patterns(patternType);
    const acls = patterns.get(resourceName);
    acls?.remove(entry);
    if (!acls?.isEmpty) return;
    patterns.delete(resourceName);
    this.#cache.clear();
    if (patterns === this.prefixed) this.#countLength(resourceName.length, -1);
  }

  /**
   * The patterns that apply to the resource, in Kafka's search order. As in Kafka, `*` does not match names that
   * themselves start with an asterisk.
   */
  patternsFor(name: string): readonly PatternAcls[] {
    if (name.length > MAX_CACHED_NAME_LENGTH) return this.#findPatterns(name);
    let found = this.#cache.get(name);
    if (found === undefined) {
      found = this.#findPatterns(name);
      this.#cache.set(name, found);
    }
    return found;
  }

  #findPatterns(name: string): PatternAcls[] {
    const found = [this.literal.get(name)];
    for (const length of this.#lengths) {
      if (length <= name.length) found.push(this.prefixed.get(name.slice(0, length)));
    }
    if (!name.startsWith(WILDCARD)) found.push(this.literal.get(WILDCARD));
    return found.filter((acls) => acls !== undefined);
  }

  #patterns(patternType: number): Map<string, PatternAcls> {
    return patternType === PatternType.PREFIXED ? this.prefixed : this.literal;
  }

  #countLength(length: number, change: number): void {
    const before = this.#lengthCounts.get(length) ?? 0;
    const after = before + change;
    if (after > 0) this.#lengthCounts.set(length, after);
    else this.#lengthCounts.delete(length);
    if (before === 0 || after === 0) this.#lengths = [...this.#lengthCounts.keys()].sort((a, b) => b - a);
  }
}

export class AclIndex {
  readonly #byId = new Map<string, Entry>();
  readonly #byType = new Map<number, TypeAcls>();

  get size(): number {
    return this.#byId.size;
  }

  /** Adds the ACL, replacing any ACL with the same id. */
  set(id: string, acl: Acl): void {
    this.delete(id);
    const entry = { id, acl, range: rangeOf(acl.host) };
    const acls = getOrCreate(this.#byType, acl.resourceType, () => new TypeAcls());
    acls.add(entry);
    this.#byId.set(id, entry);
  }

  delete(id: string): void {
    const entry = this.#byId.get(id);
    if (entry === undefined) return;
    this.#byId.delete(id);
    this.#byType.get(entry.acl.resourceType)?.remove(entry);
  }

  /** Returns the deciding ACL, or the reason why there is none. */
  find(resourceType: number, name: string, query: AclQuery): Finding {
    const candidates = this.#byType.get(resourceType)?.patternsFor(name);
    if (candidates === undefined || candidates.length === 0) return NO_ACL;
    let allows: Acl | null = null;
    for (const acls of candidates) {
      const acl = acls.decide(query);
      if (acl === null) continue;
      if (acl.permissionType === Permission.DENY) return acl;
      allows = acl;
    }
    return allows ?? NO_MATCH;
  }

  /** Whether the ACLs allow the operation on at least one name, existing or not, that no deny rule fully covers. */
  allowsSome(resourceType: number, query: AclQuery): boolean {
    const acls = this.#byType.get(resourceType);
    if (acls === undefined) return false;
    const literal = permissions(acls.literal, query);
    const prefixed = permissions(acls.prefixed, query);
    if (literal.denied.has(WILDCARD)) return false;
    if (literal.allowed.has(WILDCARD)) return true;
    const isLeft = (name: string): boolean => !hasPrefixAmong(name, prefixed.denied);
    return (
      [...literal.allowed].some((name) => !literal.denied.has(name) && isLeft(name)) ||
      [...prefixed.allowed].some(isLeft)
    );
  }
}

interface Permissions {
  readonly allowed: ReadonlySet<string>;
  readonly denied: ReadonlySet<string>;
}

function permissions(patterns: ReadonlyMap<string, PatternAcls>, query: AclQuery): Permissions {
  const allowed = new Set<string>();
  const denied = new Set<string>();
  for (const [name, acls] of patterns) {
    if (acls.hasPermission(Permission.ALLOW, query)) allowed.add(name);
    if (acls.hasPermission(Permission.DENY, query)) denied.add(name);
  }
  return { allowed, denied };
}

function hasPrefixAmong(name: string, prefixes: ReadonlySet<string>): boolean {
  if (prefixes.size === 0) return false;
  for (let length = 1; length <= name.length; length++) if (prefixes.has(name.slice(0, length))) return true;
  return false;
}

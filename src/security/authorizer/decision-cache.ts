/**
 * Caches an authorizer's decisions on reading and writing topics, which are checked for every request. The key is
 * everything that a decision depends on besides the ACLs: user, address, operation and topic. The parts are compared
 * separately, so two different keys can never collide. The authorizer clears the cache whenever an ACL changes.
 *
 * Clients choose the names, so entries are limited in number and length. Other operations are checked for whole lists
 * of topics and would only evict the frequent entries.
 */
import type { Principal } from '../principal.ts';
import { Operation, ResourceType } from './acl.ts';
import type { Action } from './authorization.ts';

export const MAX_DECISIONS = 10_000;
/** The maximum length of a topic name. */
const MAX_NAME_LENGTH = 249;
const USER = 'User';
const { READ, WRITE } = Operation;

/** By user name, then address, then topic name. */
type Decisions<Rule> = Map<string, Map<string, Map<string, Rule>>>;

export class DecisionCache<Rule> {
  readonly #reading: Decisions<Rule> = new Map();
  readonly #writing: Decisions<Rule> = new Map();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  find({ type, name }: Principal, address: string, { operation, resource }: Action): Rule | undefined {
    if (type !== USER || resource.type !== ResourceType.TOPIC) return undefined;
    return this.#decisionsFor(operation)?.get(name)?.get(address)?.get(resource.name);
  }

  /** Stores a decision that `find` did not have. */
  keep({ type, name }: Principal, address: string, { operation, resource }: Action, rule: Rule): void {
    if (type !== USER || resource.type !== ResourceType.TOPIC) return;
    if (name.length > MAX_NAME_LENGTH || resource.name.length > MAX_NAME_LENGTH) return;
    const decisions = this.#decisionsFor(operation);
    if (decisions === undefined) return;
    if (this.#size >= MAX_DECISIONS) this.clear();
    const ofUser = decisions.get(name) ?? new Map<string, Map<string, Rule>>();
    const ofAddress = ofUser.get(address) ?? new Map<string, Rule>();
    decisions.set(name, ofUser.set(address, ofAddress.set(resource.name, rule)));
    this.#size++;
  }

  clear(): void {
    if (this.#size === 0) return;
    this.#reading.clear();
    this.#writing.clear();
    this.#size = 0;
  }

  #decisionsFor(operation: number): Decisions<Rule> | undefined {
    if (operation === WRITE) return this.#writing;
    return operation === READ ? this.#reading : undefined;
  }
}

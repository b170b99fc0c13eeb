/**
 * The authorization checks that request handlers make before they act (Kafka's AuthHelper). Every check is synchronous
 * and uses ACLs in memory. Without an authorizer everything is allowed, at the cost of one call.
 */
import { apiOf } from '../../protocol/apis.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { type Principal, THIS_NODE } from '../principal.ts';
import { ACL_OPERATIONS, CLUSTER_NAME, ResourceType, SUPPORTED_OPERATIONS } from './acl.ts';

/** The requester and the API. Every request context has these fields. */
export interface AuthorizableContext {
  readonly apiKey: number;
  readonly principal: Principal;
  readonly clientAddress: string;
}

export interface Resource {
  /** A value of ResourceType. */
  readonly type: number;
  readonly name: string;
}

/** Controls how a decision is logged. */
export interface ActionOptions {
  /** False if allowing the operation grants no access by itself. Defaults to true. */
  readonly logIfAllowed?: boolean;
  /** False if a denial only filters the response and causes no error. Defaults to true. */
  readonly logIfDenied?: boolean;
  /** How often the request names the resource. Defaults to 1. */
  readonly refCount?: number;
}

export interface Action extends ActionOptions {
  /** A value of Operation. */
  readonly operation: number;
  readonly resource: Resource;
}

/** Decides whether a principal may perform an action. */
export interface Authorizer {
  /** Changes whenever a decision may have changed. A broker's fetch sessions depend on it. */
  readonly version?: number;
  authorize(context: AuthorizableContext, action: Action): boolean;
  /** Whether the client may perform the operation on at least one resource of this type, existing or not. */
  authorizeByResourceType(context: AuthorizableContext, operation: number, resourceType: number): boolean;
}

/** The resource names on which an operation is allowed. */
export interface AuthorizedNames {
  has(name: string): boolean;
}

export const EVERY_NAME: AuthorizedNames = { has: () => true };

const NO_NAME: AuthorizedNames = { has: () => false };

class OneName implements AuthorizedNames {
  readonly #name: string;

  constructor(name: string) {
    this.#name = name;
  }

  has(name: string): boolean {
    return name === this.#name;
  }
}

function bitsOf(operations: readonly number[]): number {
  return operations.reduce((bits, operation) => bits | (1 << operation), 0);
}

const SUPPORTED_BITS = SUPPORTED_OPERATIONS.map(bitsOf);
/** For a check that is not the client's own request for the resource. */
export const UNLOGGED: ActionOptions = { logIfAllowed: false, logIfDenied: false };

export class Authorization {
  /** Null if every client may do everything. */
  readonly #authorizer: Authorizer | null;

  constructor(authorizer: Authorizer | null) {
    this.#authorizer = authorizer;
  }

  /** False if every client may do everything. Hot paths check this first to avoid building an action. */
  get isEnforced(): boolean {
    return this.#authorizer !== null;
  }

  /** Changes whenever a decision may have changed. */
  get version(): number {
    return this.#authorizer?.version ?? 0;
  }

  authorize(
    context: AuthorizableContext,
    operation: number,
    resourceType: number,
    name: string,
    options?: ActionOptions,
  ): boolean {
    const authorizer = this.#authorizerFor(context);
    if (authorizer === null) return true;
    const resource = { type: resourceType, name };
    // This runs for every request, usually without options, so avoid the spread.
    if (options === undefined) return authorizer.authorize(context, { operation, resource });
    return authorizer.authorize(context, { ...options, operation, resource });
  }

  /** Throws CLUSTER_AUTHORIZATION_FAILED where the operation on the cluster is not allowed. */
  authorizeCluster(context: AuthorizableContext, operation: number): void {
    if (this.authorize(context, operation, ResourceType.CLUSTER, CLUSTER_NAME)) return;
    const request = `${apiOf(context.apiKey)?.name} of ${context.principal.type}:${context.principal.name}`;
    const message = `Request ${request} needs ${ACL_OPERATIONS[operation]} permission on the cluster.`;
    throw new KafkaError(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, message);
  }

  /**
   * Returns the names of `items` on which the operation is allowed. Each distinct name is checked once, and null names
   * are skipped.
   */
  filterByAuthorized<T>(
    context: AuthorizableContext,
    operation: number,
    resourceType: number,
    items: Iterable<T>,
    nameOf: (item: T) => string | null,
    options?: ActionOptions,
  ): AuthorizedNames {
    const authorizer = this.#authorizerFor(context);
    if (authorizer === null) return EVERY_NAME;
    if (Array.isArray(items) && items.length === 1) {
      const name = nameOf(items[0]);
      return name !== null && this.authorize(context, operation, resourceType, name, options)
        ? new OneName(name)
        : NO_NAME;
    }
    const counts = new Map<string, number>();
    for (const item of items) {
      const name = nameOf(item);
      if (name !== null) counts.set(name, (counts.get(name) ?? 0) + 1);
    }
    const allowed = new Set<string>();
    for (const [name, refCount] of counts) {
      const action = { ...options, refCount, operation, resource: { type: resourceType, name } };
      if (authorizer.authorize(context, action)) allowed.add(name);
    }
    return allowed;
  }

  authorizeByResourceType(context: AuthorizableContext, operation: number, resourceType: number): boolean {
    return this.#authorizerFor(context)?.authorizeByResourceType(context, operation, resourceType) ?? true;
  }

  /** The operations that the client may perform on the resource, as a bit field indexed by operation code (KIP-430). */
  authorizedOperations(context: AuthorizableContext, resource: Resource): number {
    const authorizer = this.#authorizerFor(context);
    if (authorizer === null) return SUPPORTED_BITS[resource.type] ?? 0;
    const supported = SUPPORTED_OPERATIONS[resource.type] ?? [];
    return bitsOf(supported.filter((operation) => authorizer.authorize(context, { ...UNLOGGED, operation, resource })));
  }

  /** Returns null if everything is allowed. A node never denies its own requests. */
  #authorizerFor({ principal }: AuthorizableContext): Authorizer | null {
    return principal === THIS_NODE ? null : this.#authorizer;
  }
}

/** The authorization of a node without an authorizer. */
export const ALLOW_ALL: Authorization = new Authorization(null);

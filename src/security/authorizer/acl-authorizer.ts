/**
 * Authorizes by ACLs as Kafka's StandardAuthorizer does: super users may do everything, a deny rule overrides any allow
 * rule, and a resource without ACLs is denied unless the configuration allows it. Decisions are logged in Kafka's
 * format, for the tools that parse those logs.
 */
import { hostAddress } from '../../base/ip-address.ts';
import type { Logger } from '../../base/logger.ts';
import { unicodeEscape } from '../../base/printable.ts';
import { apiOf } from '../../protocol/apis.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { principalText } from '../principal.ts';
import { ACL_OPERATIONS, type Acl, Operation, PATTERN_TYPES, PERMISSIONS, Permission, RESOURCE_TYPES } from './acl.ts';
import { AclIndex, type AclQuery, type Finding, NO_ACL, NO_MATCH } from './acl-index.ts';
import type { Action, AuthorizableContext, Authorizer, Resource } from './authorization.ts';
import { DecisionCache } from './decision-cache.ts';

/** The logger's name, which is used to set its level. */
export const AUTHORIZER_LOGGER = 'kafka.authorizer.logger';

export interface AclAuthorizerOptions {
  /** Each has the form `User:NAME`. */
  readonly superUsers: ReadonlySet<string>;
  /** `allow.everyone.if.no.acl.found` */
  readonly allowIfNoAcl: boolean;
  readonly logger: Logger;
}

type Rule = Finding | 'SuperUser';

export class AclAuthorizer implements Authorizer {
  version = 0;
  readonly #options: AclAuthorizerOptions;
  readonly #logger: Logger;
  readonly #acls = new AclIndex();
  /** Cached decisions. They depend only on the ACLs, because the options never change. */
  readonly #decided = new DecisionCache<Rule>();
  #isLoaded = false;
  #hasWarned = false;

  constructor(options: AclAuthorizerOptions) {
    this.#options = options;
    this.#logger = options.logger.named(AUTHORIZER_LOGGER);
  }

  get aclCount(): number {
    return this.#acls.size;
  }

  /** Replaces the ACL with this id, or removes it if `acl` is null. */
  update(id: string, acl: Acl | null): void {
    this.version++;
    this.#decided.clear();
    if (acl === null) this.#acls.delete(id);
    else this.#acls.set(id, acl);
  }

  /** Signals that all ACLs in the metadata log are loaded. Until then only super users are authorized. */
  completeInitialLoad(): void {
    this.#isLoaded = true;
  }

  authorize(context: AuthorizableContext, action: Action): boolean {
    const rule = this.#ruleFor(context, action);
    const isAllowed = this.#allows(rule);
    if (isAllowed ? action.logIfAllowed !== false && this.#logsAllowed() : action.logIfDenied !== false) {
      const text = auditText(context, action, isAllowed ? 'Allowed' : 'Denied', ruleText(rule, isAllowed));
      if (isAllowed) this.#logger.debug(text);
      else this.#logger.info(text);
    }
    return isAllowed;
  }

  authorizeByResourceType(context: AuthorizableContext, operation: number, resourceType: number): boolean {
    // A name that no ACL mentions reveals whether the client is a super user or is allowed on all resources.
    const resource = { type: resourceType, name: 'hardcode' };
    if (this.authorize(context, { operation, resource, refCount: 0, logIfDenied: false })) return true;
    return this.#acls.allowsSome(resourceType, queryOf(context, operation));
  }

  #ruleFor(context: AuthorizableContext, action: Action): Rule {
    const { principal, clientAddress } = context;
    let rule = this.#decided.find(principal, clientAddress, action);
    if (rule === undefined) {
      rule = this.#decide(context, action);
      this.#decided.keep(principal, clientAddress, action, rule);
    }
    return rule;
  }

  #decide(context: AuthorizableContext, { operation, resource }: Action): Rule {
    const query = queryOf(context, operation);
    if (this.#options.superUsers.has(query.principal)) return 'SuperUser';
    if (!this.#isLoaded) {
      if (operation === Operation.CLUSTER_ACTION) this.#warnOfDeniedNode(query.principal);
      throw new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, 'The authorizer has not loaded all ACLs yet.');
    }
    return this.#acls.find(resource.type, resource.name, query);
  }

  /** Controllers that deny each other can never load the ACLs. */
  #warnOfDeniedNode(principal: string): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    this.#options.logger.warn(
      `${principal.replace(/[^ -~]/g, '?')} is denied until all ACLs are loaded; if it is a node of this cluster, add it to super.users`,
    );
  }

  #allows(rule: Rule): boolean {
    if (rule === 'SuperUser') return true;
    if (rule === NO_ACL) return this.#options.allowIfNoAcl;
    return rule !== NO_MATCH && rule.permissionType === Permission.ALLOW;
  }

  /** Allowed operations are very frequent, so their log lines are built only if the level enables them. */
  #logsAllowed(): boolean {
    const level = this.#logger.levels?.levelOf(AUTHORIZER_LOGGER);
    return level === 'DEBUG' || level === 'TRACE';
  }
}

function queryOf({ principal, clientAddress }: AuthorizableContext, operation: number): AclQuery {
  return { principal: principalText(principal), host: hostAddress(clientAddress), operation };
}

function auditText(context: AuthorizableContext, action: Action, result: string, rule: string): string {
  const { principal, clientAddress, apiKey } = context;
  const text =
    `Principal = ${principalText(principal)} is ${result} operation = ${ACL_OPERATIONS[action.operation]} ` +
    `from host = ${hostAddress(clientAddress)} on resource = ${resourceText(action.resource)} ` +
    `for request = ${apiOf(apiKey)?.name} with resourceRefCount = ${action.refCount ?? 1} based on rule ${rule}`;
  // Names come from clients and may contain line breaks.
  return text.replace(/[\u0000-\u001f\u007f-\u009f\u2028\u2029]/g, unicodeEscape);
}

function resourceText({ type, name }: Resource): string {
  const words = (RESOURCE_TYPES[type] ?? '').toLowerCase().split('_');
  return `${words.map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join('')}:LITERAL:${name}`;
}

function ruleText(rule: Rule, isAllowed: boolean): string {
  if (rule === 'SuperUser') return rule;
  if (rule === NO_ACL || rule === NO_MATCH) return isAllowed ? 'DefaultAllow' : 'DefaultDeny';
  return `MatchingAcl(acl=${aclText(rule)})`;
}

function aclText(acl: Acl): string {
  return (
    `StandardAcl[resourceType=${RESOURCE_TYPES[acl.resourceType]}, resourceName=${acl.resourceName}, ` +
    `patternType=${PATTERN_TYPES[acl.patternType]}, principal=${acl.principal}, host=${acl.host}, ` +
    `operation=${ACL_OPERATIONS[acl.operation]}, permissionType=${PERMISSIONS[acl.permissionType]}]`
  );
}

/**
 * Works out who may do what on a topic, by the rules of Kafka's StandardAuthorizer. Brokers hide the values of
 * `super.users` and `allow.everyone.if.no.acl.found`, so a result says only whether they are set.
 */

import { withoutBrackets } from '../../base/address-text.ts';
import { hostAddress, isAddress } from '../../base/ip-address.ts';
import { compareNames } from '../../base/sorted.ts';
import type { Acl } from '../../client/admin/acls.ts';
import { describeConfigs, ResourceType } from '../../client/admin/configs.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { Operation, Permission, WILDCARD, WILDCARD_PRINCIPAL } from '../../security/authorizer/acl.ts';
import { matchesOperation, rangeOf } from '../../security/authorizer/acl-index.ts';
import { findAcls } from '../acls.ts';
import type { AdminClient } from '../admin-client.ts';
import { causeOfError } from '../completeness/gap.ts';

/** The operations on a topic that exists. */
export const TOPIC_OPERATIONS = [
  'READ',
  'WRITE',
  'DESCRIBE',
  'ALTER',
  'DELETE',
  'DESCRIBE_CONFIGS',
  'ALTER_CONFIGS',
] as const;

const KAFKA_AUTHORIZERS = [
  'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'kafka.security.authorizer.AclAuthorizer',
];

export interface Decision {
  readonly operation: (typeof TOPIC_OPERATIONS)[number];
  /** `not-allowed` means that no ACL matches, which denies the operation too. */
  readonly result: 'allowed' | 'denied' | 'not-allowed';
  /** The matching ACLs, with those that deny first. */
  readonly acls: readonly Acl[];
}

export interface PrincipalAccess {
  /** `User:*` stands for every principal that has no entry of its own. */
  readonly principal: string;
  /** An address, a range or `*`. Of a principal's entries, the narrowest that contains a client's address applies. */
  readonly host: string;
  readonly decisions: readonly Decision[];
}

/** Whether a broker sets the config. It is `unknown` if the configs of a broker could not be read. */
export type Presence = 'set' | 'unset' | 'unknown';

export interface AuthorizerSettings {
  readonly superUsers: Presence;
  /** `allow.everyone.if.no.acl.found`, which matters only if no ACL applies to the topic. */
  readonly allowEveryone: Presence;
  /** An authorizer that is not Kafka's, and may follow other rules. */
  readonly customAuthorizer: string | null;
}

export interface TopicAccess extends AuthorizerSettings {
  /** Without an authorizer, every client may do everything. */
  readonly hasAuthorizer: boolean;
  /** Empty if no ACL applies to the topic. */
  readonly principals: readonly PrincipalAccess[];
  /** ACLs that match no client, because brokers compare their host with the client's address as text. */
  readonly ineffective: readonly Acl[];
}

function canMatch(host: string): boolean {
  return host === WILDCARD || rangeOf(host) !== null || (isAddress(host) && hostAddress(host) === host);
}

/** Whether an ACL for the host `outer` applies to every address of `inner`. */
function coversHost(outer: string, inner: string): boolean {
  if (outer === WILDCARD || outer === inner) return true;
  const [address = '', length] = inner.split('/');
  const isNarrower = length === undefined || Number(length) >= Number(outer.split('/')[1]);
  return isNarrower && rangeOf(outer)?.contains(withoutBrackets(address)) === true;
}

function decide(acls: readonly Acl[], operation: Decision['operation']): Decision {
  const matching = acls.filter(({ entry }) =>
    matchesOperation(
      { operation: Operation[entry.operation], permissionType: Permission[entry.permission] },
      Operation[operation],
    ),
  );
  const { DENY = [], ALLOW = [] } = Object.groupBy(matching, ({ entry }) => entry.permission);
  const result = DENY.length > 0 ? 'denied' : ALLOW.length > 0 ? 'allowed' : 'not-allowed';
  return { operation, result, acls: [...DENY, ...ALLOW] };
}

/** `acls` are all ACLs whose resource pattern matches the topic. */
export function accessByPrincipal(acls: readonly Acl[]): PrincipalAccess[] {
  if (acls.length === 0) return [];
  const effective = acls.filter(({ entry }) => canMatch(entry.host));
  const byPrincipal = Map.groupBy(effective, ({ entry }) => entry.principal);
  const ofEveryone = byPrincipal.get(WILDCARD_PRINCIPAL) ?? [];
  byPrincipal.delete(WILDCARD_PRINCIPAL);
  return [...[...byPrincipal.keys()].sort(compareNames), WILDCARD_PRINCIPAL].flatMap((principal) => {
    const own = [...(byPrincipal.get(principal) ?? []), ...ofEveryone];
    const hosts = [...new Set(own.map(({ entry }) => entry.host))].filter((host) => host !== WILDCARD);
    return [...hosts.sort(compareNames), WILDCARD].map((host) => {
      const applying = own.filter(({ entry }) => coversHost(entry.host, host));
      return { principal, host, decisions: TOPIC_OPERATIONS.map((operation) => decide(applying, operation)) };
    });
  });
}

/** Brokers list a config that only the authorizer knows if it is set, but as sensitive and so without its value. */
async function authorizerSettings({ cluster }: AdminClient): Promise<AuthorizerSettings> {
  const configs = await Promise.all(
    cluster.metadata.brokers.map(({ id }) =>
      describeConfigs(cluster, [{ type: ResourceType.broker, name: String(id) }]).then(
        ([described]) => described?.entries,
        (error: unknown) => void causeOfError(error),
      ),
    ),
  );
  const entries = configs.flatMap((own) => own ?? []);
  const isComplete = configs.length > 0 && !configs.includes(undefined);
  const presence = (key: string) =>
    entries.some(({ name }) => name === key) ? 'set' : isComplete ? 'unset' : 'unknown';
  const custom = entries.find(
    ({ name, value }) => name === 'authorizer.class.name' && value && !KAFKA_AUTHORIZERS.includes(value),
  );
  return {
    superUsers: presence('super.users'),
    allowEveryone: presence('allow.everyone.if.no.acl.found'),
    customAuthorizer: custom?.value ?? null,
  };
}

/** Rejects if the client may not describe ACLs. */
export async function describeTopicAccess(client: AdminClient, topic: string): Promise<TopicAccess> {
  const filter = { resource: { type: 'TOPIC', name: topic, pattern: 'MATCH' } } as const;
  const acls = await findAcls(client, [filter]).catch((error: unknown) => {
    if (error instanceof KafkaError && error.errorName === 'SECURITY_DISABLED') return undefined;
    throw error;
  });
  return {
    ...(await authorizerSettings(client)),
    hasAuthorizer: acls !== undefined,
    principals: accessByPrincipal(acls ?? []),
    ineffective: (acls ?? []).filter(({ entry }) => !canMatch(entry.host)),
  };
}

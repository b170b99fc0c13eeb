/**
 * The authorizer settings that a ZooKeeper-era broker sends along with each forwarded request. In such a cluster only
 * the brokers' files configure an authorizer, but the controller executes the forwarded requests.
 *
 * The policy travels in the version field of the envelope's principal. A controller that does not know this encoding
 * cannot deserialize the principal and rejects the request, so the request is never executed without authorization.
 */

export interface BrokerPolicy {
  /** Whether the broker's `super.users` contains the principal. */
  readonly isSuperUser: boolean;
  /** The broker's `allow.everyone.if.no.acl.found`. */
  readonly allowIfNoAcl: boolean;
}

/** Far above the versions of Kafka's DefaultPrincipalData. */
const POLICY_VERSION = 0x7000;
const SUPER_USER = 1;
const ALLOW_IF_NO_ACL = 2;

/** Returns the value of the version field that represents the policy. */
export function encodeBrokerPolicy({ isSuperUser, allowIfNoAcl }: BrokerPolicy): number {
  return POLICY_VERSION | (isSuperUser ? SUPER_USER : 0) | (allowIfNoAcl ? ALLOW_IF_NO_ACL : 0);
}

/** Returns undefined if the field holds an ordinary version. */
export function decodeBrokerPolicy(version: number): BrokerPolicy | undefined {
  if ((version & ~(SUPER_USER | ALLOW_IF_NO_ACL)) !== POLICY_VERSION) return undefined;
  return { isSuperUser: (version & SUPER_USER) !== 0, allowIfNoAcl: (version & ALLOW_IF_NO_ACL) !== 0 };
}

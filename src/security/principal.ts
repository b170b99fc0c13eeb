/** Who a connection belongs to (Kafka's KafkaPrincipal): what listeners find out, and what ACLs and quotas name. */
import type { BrokerPolicy } from './authorizer/broker-policy.ts';

export interface Principal {
  /** `User`. */
  readonly type: string;
  /** `ANONYMOUS` on plaintext listeners. */
  readonly name: string;
  /** It logged in with a delegation token, which may not be used to create others. */
  readonly tokenAuthenticated?: boolean;
  /** Set on a controller if a ZooKeeper-era broker with an authorizer forwarded the request. */
  readonly brokerPolicy?: BrokerPolicy;
}

export const ANONYMOUS: Principal = { type: 'User', name: 'ANONYMOUS' };

/** The node itself, when its broker asks the controller of the same process. No connection can get this principal. */
export const THIS_NODE: Principal = { ...ANONYMOUS };

/** `User:alice`, as records and ACLs have it. */
export function principalText({ type, name }: Principal): string {
  return `${type}:${name}`;
}

export function principalOf(text: string): Principal {
  const colon = text.indexOf(':');
  return { type: text.slice(0, colon), name: text.slice(colon + 1) };
}

export function isSamePrincipal(one: Principal, other: Principal): boolean {
  return one.type === other.type && one.name === other.name;
}

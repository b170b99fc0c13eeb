/** A node's authorizer, which holds the ACLs of the metadata log. The node's broker and controller share it. */

import { EXIT, KtsError } from '../../base/kts-error.ts';
import type { Logger } from '../../base/logger.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { usesEnsemble } from '../../config/keys/controller-keys.ts';
import { changedAcls } from '../../metadata/acls.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import type { MetadataPublisher } from '../../metadata/loader.ts';
import { AclAuthorizer, type AclAuthorizerOptions } from '../../security/authorizer/acl-authorizer.ts';
import { Authorization } from '../../security/authorizer/authorization.ts';
import type { BrokerPolicy } from '../../security/authorizer/broker-policy.ts';
import { type Principal, principalText } from '../../security/principal.ts';
import type { QuorumNode } from '../quorum/quorum-node.ts';

/** Parses `User:alice;User:CN=bob,O=kts`. The separator is a semicolon because certificate subjects contain commas. */
export function superUsersOf(text: string): Set<string> {
  const users = new Set<string>();
  for (const user of text.split(';').map((part) => part.trim())) {
    if (user === '') continue;
    if (!/^[^:]+:/.test(user)) {
      throw new KtsError(`super.users entry ${user} has no principal type`, {
        hint: `write User:${user}`,
        exitCode: EXIT.usage,
      });
    }
    users.add(user);
  }
  return users;
}

export interface NodeAuthorizerOptions {
  readonly config: BrokerConfig;
  readonly quorum: Pick<QuorumNode, 'loader' | 'isCaughtUp'>;
  readonly logger: Logger;
}

function authorizerSettings({ values: { given } }: BrokerConfig): Omit<AclAuthorizerOptions, 'logger'> {
  return {
    superUsers: superUsersOf(given.get('super.users') ?? ''),
    allowIfNoAcl: given.get('allow.everyone.if.no.acl.found')?.trim().toLowerCase() === 'true',
  };
}

/** Returns the policy to forward with each request, or undefined unless the controllers replace a ZooKeeper. */
export function brokerPolicyOf(config: BrokerConfig): ((principal: Principal) => BrokerPolicy) | undefined {
  if (!usesEnsemble(config)) return undefined;
  const { superUsers, allowIfNoAcl } = authorizerSettings(config);
  return (principal) => ({ isSuperUser: superUsers.has(principalText(principal)), allowIfNoAcl });
}

export function openAuthorization({ config, quorum, logger }: NodeAuthorizerOptions): Authorization {
  const authorizer = new AclAuthorizer({ ...authorizerSettings(config), logger });
  quorum.loader.addPublisher(new AclPublisher(authorizer, (image) => quorum.isCaughtUp(image)));
  return new Authorization(authorizer);
}

/** Keeps the authorizer in sync with the committed ACLs. */
export class AclPublisher implements MetadataPublisher {
  readonly #authorizer: AclAuthorizer;
  readonly #isCaughtUp: (image: MetadataImage) => boolean;
  #isLoaded = false;

  constructor(authorizer: AclAuthorizer, isCaughtUp: (image: MetadataImage) => boolean) {
    this.#authorizer = authorizer;
    this.#isCaughtUp = isCaughtUp;
  }

  readonly onMetadataUpdate: MetadataPublisher['onMetadataUpdate'] = (delta, image) => {
    for (const [id, acl] of changedAcls(delta)) this.#authorizer.update(id, acl);
    if (this.#isLoaded) return;
    // A starting node replays older metadata first, which may lack a deny rule.
    if (!this.#isCaughtUp(image)) return;
    this.#isLoaded = true;
    this.#authorizer.completeInitialLoad();
  };
}

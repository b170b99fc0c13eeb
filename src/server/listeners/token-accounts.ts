/**
 * Authentication with delegation tokens: SCRAM with the token id as the user name and its base64 HMAC as the password.
 * The keys are derived on a token's first use here, because most of a cluster's tokens never reach this node.
 */

import { getOrCreate } from '../../base/maps.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import type { MetadataRecord } from '../../metadata/records.ts';
import { cryptoModule } from '../../runtime/modules/builtin-modules.ts';
import type { Clock, Random } from '../../runtime/runtime.ts';
import { principalOf } from '../../security/principal.ts';
import { MIN_ITERATIONS, type ScramCredential, type ScramMechanism, scramKeys } from '../../security/sasl/scram.ts';
import type { ScramAccount } from '../../security/sasl/scram-server.ts';
import { hmacOf, isExpired } from '../../security/tokens/delegation-token.ts';

const SALT_BYTES = 16;

export interface TokenAccountsOptions {
  /** delegation.token.secret.key, or null if delegation tokens are disabled. */
  readonly secretKey: string | null;
  readonly image: () => MetadataImage | undefined;
  readonly clock: Clock;
  readonly random: Random;
}

export class TokenAccounts {
  readonly #options: TokenAccountsOptions;
  readonly #credentials = new WeakMap<MetadataRecord, Map<string, ScramCredential>>();

  constructor(options: TokenAccountsOptions) {
    this.#options = options;
  }

  /** Also returns undefined for an expired token, because expired tokens are removed only periodically. */
  find(mechanism: ScramMechanism, tokenId: string): ScramAccount | undefined {
    const { secretKey, image, clock } = this.#options;
    const record = image()?.delegationTokens.get(tokenId);
    if (!secretKey || record?.type !== 'delegationToken' || isExpired(record.value, clock.nowMs())) return undefined;
    return {
      credential: this.#credential(record, mechanism, hmacOf(secretKey, record.value)),
      principal: { ...principalOf(record.value.owner), tokenAuthenticated: true },
      expiresAtMs: record.value.expirationTimestamp,
    };
  }

  #credential(record: MetadataRecord, mechanism: ScramMechanism, hmac: Buffer): ScramCredential {
    const known = getOrCreate(this.#credentials, record, () => new Map<string, ScramCredential>());
    return getOrCreate(known, mechanism.name, () => this.#derive(mechanism, hmac.toString('base64')));
  }

  #derive(mechanism: ScramMechanism, password: string): ScramCredential {
    const salt = this.#options.random.bytes(SALT_BYTES);
    const { hash, keyBytes } = mechanism;
    const salted = cryptoModule().pbkdf2Sync(password, salt, MIN_ITERATIONS, keyBytes, hash);
    return { salt, iterations: MIN_ITERATIONS, ...scramKeys(mechanism, salted) };
  }
}

/**
 * Log-ins with delegation tokens: SCRAM with the token's id as name and its HMAC, in base64, as password. The keys are
 * derived when a token first logs in here, since most tokens of a cluster never come to this node.
 */
import type { MetadataImage } from '../../metadata/image.ts';
import type { MetadataRecord } from '../../metadata/records.ts';
import { cryptoModule } from '../../runtime/builtin-modules.ts';
import type { Clock, Random } from '../../runtime/runtime.ts';
import { principalOf } from '../../security/principal.ts';
import { MIN_ITERATIONS, type ScramCredential, type ScramMechanism, scramKeys } from '../../security/sasl/scram.ts';
import type { ScramAccount } from '../../security/sasl/scram-server.ts';
import { hmacOf, isExpired } from '../../security/tokens/delegation-token.ts';

const SALT_BYTES = 16;

export interface TokenAccountsOptions {
  /** delegation.token.secret.key; null where the cluster has no tokens. */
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

  /** Undefined for tokens that have expired, too: they are removed only now and then. */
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
    const known = this.#credentials.get(record) ?? new Map<string, ScramCredential>();
    this.#credentials.set(record, known);
    const credential = known.get(mechanism.name) ?? this.#derive(mechanism, hmac.toString('base64'));
    known.set(mechanism.name, credential);
    return credential;
  }

  #derive(mechanism: ScramMechanism, password: string): ScramCredential {
    const salt = this.#options.random.bytes(SALT_BYTES);
    const { hash, keyBytes } = mechanism;
    const salted = cryptoModule().pbkdf2Sync(password, salt, MIN_ITERATIONS, keyBytes, hash);
    return { salt, iterations: MIN_ITERATIONS, ...scramKeys(mechanism, salted) };
  }
}

/**
 * SCRAM (RFC 5802) as Kafka implements it: mechanisms, keys and proofs. A server stores two keys derived from the
 * password, never the password itself. Only the client runs the iterations during authentication.
 */
import { cryptoModule } from '../../runtime/modules/builtin-modules.ts';
import type { Random } from '../../runtime/runtime.ts';

export type ScramName = 'SCRAM-SHA-256' | 'SCRAM-SHA-512';

export interface ScramMechanism {
  readonly name: ScramName;
  /** The mechanism's code in requests and records. */
  readonly type: number;
  readonly hash: string;
  readonly keyBytes: number;
}

export const SCRAM_MECHANISMS: readonly ScramMechanism[] = [
  { name: 'SCRAM-SHA-256', type: 1, hash: 'sha256', keyBytes: 32 },
  { name: 'SCRAM-SHA-512', type: 2, hash: 'sha512', keyBytes: 64 },
];

export const MIN_ITERATIONS = 4096;
export const MAX_ITERATIONS = 16384;

export function scramMechanism(name: string): ScramMechanism | undefined {
  return SCRAM_MECHANISMS.find((mechanism) => mechanism.name === name);
}

/** What a server stores for a user's password. */
export interface ScramCredential {
  readonly salt: Uint8Array;
  readonly storedKey: Uint8Array;
  readonly serverKey: Uint8Array;
  readonly iterations: number;
}

/** A random 130-bit number in base 36, like Kafka's salts and nonces. */
export function scramNonce(random: Random): string {
  const bytes = random.bytes(17);
  bytes[0] = (bytes[0] as number) & 3;
  return BigInt(`0x${Buffer.from(bytes).toString('hex')}`).toString(36);
}

export function hmac(mechanism: ScramMechanism, key: Uint8Array, text: Uint8Array | string): Buffer {
  return cryptoModule().createHmac(mechanism.hash, key).update(text).digest();
}

function hashed(mechanism: ScramMechanism, bytes: Uint8Array): Buffer {
  return cryptoModule().createHash(mechanism.hash).update(bytes).digest();
}

/** Runs on the thread pool, because the iterations take milliseconds. */
export function saltPassword(
  mechanism: ScramMechanism,
  password: string,
  { salt, iterations }: Pick<ScramCredential, 'salt' | 'iterations'>,
): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    cryptoModule().pbkdf2(password, salt, iterations, mechanism.keyBytes, mechanism.hash, (error, salted) => {
      if (error === null) resolve(salted);
      else reject(error);
    });
  });
}

/** Derives the keys that a server stores. */
export function scramKeys(
  mechanism: ScramMechanism,
  saltedPassword: Uint8Array,
): Pick<ScramCredential, 'storedKey' | 'serverKey'> {
  return {
    storedKey: hashed(mechanism, hmac(mechanism, saltedPassword, 'Client Key')),
    serverKey: hmac(mechanism, saltedPassword, 'Server Key'),
  };
}

function xor(a: Uint8Array, b: Uint8Array): Buffer {
  return Buffer.from(a.map((byte, index) => byte ^ (b[index] as number)));
}

/** The proof that the client knows the password. For `authMessage` see scram-messages.ts. */
export function clientProof(mechanism: ScramMechanism, saltedPassword: Uint8Array, authMessage: string): Buffer {
  const clientKey = hmac(mechanism, saltedPassword, 'Client Key');
  return xor(clientKey, hmac(mechanism, hashed(mechanism, clientKey), authMessage));
}

/** Whether the proof was made with the password that belongs to the stored key. */
export function isProofOf(
  mechanism: ScramMechanism,
  storedKey: Uint8Array,
  { proof, authMessage }: { readonly proof: Uint8Array; readonly authMessage: string },
): boolean {
  const signature = hmac(mechanism, storedKey, authMessage);
  if (proof.length !== signature.length || storedKey.length !== signature.length) return false;
  return cryptoModule().timingSafeEqual(hashed(mechanism, xor(signature, proof)), storedKey);
}

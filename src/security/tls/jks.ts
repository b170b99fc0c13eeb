/** JKS, Java's own key store format and keytool's default until Java 8. */
import { cryptoModule } from '../../runtime/modules/builtin-modules.ts';
import { derChild, derOctets, readDer } from './der.ts';
import type { StoreEntry, StoreFile } from './key-store.ts';
import { WrongPasswordError } from './wrong-password-error.ts';

export const JKS_MAGIC = 0xfeedfeed;
const DIGEST_BYTES = 20;
/** The constant that Java mixes into the store's digest. */
const WHITENER = 'Mighty Aphrodite';
const PRIVATE_KEY = 1;
const TRUSTED_CERTIFICATE = 2;

class JksReader {
  readonly #bytes: Buffer;
  #at = 4;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  number(): number {
    this.#at += 4;
    return this.#bytes.readUInt32BE(this.#at - 4);
  }

  text(): string {
    const size = this.#bytes.readUInt16BE(this.#at);
    this.#at += 2;
    return this.take(size).toString('utf8');
  }

  take(size: number): Buffer {
    const end = this.#at + size;
    if (end > this.#bytes.length - DIGEST_BYTES) throw new RangeError('the key store is truncated');
    this.#at = end;
    return this.#bytes.subarray(end - size, end);
  }
}

/** Throws a WrongPasswordError, or a RangeError if the file is corrupt. */
export function readJks({ bytes, password, keyPassword, withKeys }: StoreFile): StoreEntry[] {
  if (password !== null) checkDigest(bytes, password);
  const reader = new JksReader(bytes);
  const version = reader.number();
  const certificate = (): Buffer => {
    if (version === 2) reader.text();
    return reader.take(reader.number());
  };
  return Array.from({ length: reader.number() }, (): StoreEntry => {
    const kind = reader.number();
    const alias = reader.text();
    // Skip the creation time.
    reader.take(8);
    if (kind === TRUSTED_CERTIFICATE) return { alias, key: null, certificates: [certificate()] };
    if (kind !== PRIVATE_KEY) throw new RangeError(`unknown entry ${kind} in the key store`);
    const info = reader.take(reader.number());
    const key = withKeys ? recoverKey(info, keyPassword ?? password) : null;
    return { alias, key, certificates: Array.from({ length: reader.number() }, certificate) };
  });
}

const javaChars = (password: string): Buffer => Buffer.from(password, 'utf16le').swap16();

function sha1(...parts: readonly Uint8Array[]): Buffer {
  const hash = cryptoModule().createHash('sha1');
  for (const part of parts) hash.update(part);
  return hash.digest();
}

function checkDigest(bytes: Buffer, password: string): void {
  const end = bytes.length - DIGEST_BYTES;
  const digest = sha1(javaChars(password), Buffer.from(WHITENER), bytes.subarray(0, end));
  if (!digest.equals(bytes.subarray(end))) throw new WrongPasswordError();
}

/**
 * Java XORs a key with a stream of digests. The entry holds the salt, the encrypted key, and a digest of the key as a
 * checksum.
 */
function recoverKey(info: Buffer, password: string | null): Uint8Array {
  if (password === null) throw new WrongPasswordError();
  const hidden = derOctets(derChild(readDer(info), 1));
  const secret = javaChars(password);
  const key = Buffer.from(hidden.subarray(DIGEST_BYTES, hidden.length - DIGEST_BYTES));
  let stream = hidden.subarray(0, DIGEST_BYTES);
  for (let at = 0; at < key.length; at += DIGEST_BYTES) {
    stream = sha1(secret, stream);
    for (let i = 0; i < DIGEST_BYTES && at + i < key.length; i++)
      key[at + i] = (key[at + i] as number) ^ (stream[i] as number);
  }
  if (!sha1(secret, key).equals(hidden.subarray(hidden.length - DIGEST_BYTES))) throw new WrongPasswordError('key');
  return key;
}

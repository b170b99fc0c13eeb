/** HTTP basic authentication against a password file: in Jetty's format, as Confluent's registry uses, or in Kafka Connect's. */
import { createHash, timingSafeEqual } from 'node:crypto';
import { ConfigError } from '../config/config-error.ts';

interface User {
  /** The hash algorithm of `digest`. */
  readonly algorithm: string;
  readonly digest: Buffer;
  readonly roles: readonly string[];
}

export type Verdict = 'allowed' | 'unauthenticated' | 'forbidden';

const digestOf = (algorithm: string, password: string | Buffer): Buffer =>
  createHash(algorithm).update(password).digest();
const NOBODY: User = { algorithm: 'sha256', digest: Buffer.alloc(32), roles: [] };

/** Reverses Jetty's obfuscation: four base-36 digits per byte, after a `U` if the byte is not ASCII. */
function deobfuscate(text: string): Buffer {
  const bytes = [...text.matchAll(/(U?)([0-9a-z]{4})/g)].map(([, isWide, digits]) => {
    const number = Number.parseInt(digits as string, 36);
    return isWide ? number >> 8 : ((number >> 8) + (number & 0xff) - 254) / 2;
  });
  return Buffer.from(bytes);
}

function parsePassword(text: string): Omit<User, 'roles'> | undefined {
  const [, name, hex] = /^(?:MD:)?(MD5|SHA-(?:1|256|384|512)):((?:[0-9a-f]{2})+)$/i.exec(text) ?? [];
  if (name !== undefined && hex !== undefined) {
    const algorithm = name.replace('-', '').toLowerCase();
    const digest = Buffer.from(hex, 'hex');
    return digest.length === digestOf(algorithm, '').length ? { algorithm, digest } : undefined;
  }
  // An unsupported hash must not become a password that anyone who reads the file knows.
  if (text === '' || /^(?:(?:CRYPT|MD5?|PBKDF2|BCRYPT|SHA[\w-]*):|\$\w+\$|\{SHA\})/.test(text)) return undefined;
  const password = /^OBF:(?:U?[0-9a-z]{4})+$/.test(text) ? deobfuscate(text.slice(4)) : text;
  return password === text && text.startsWith('OBF:')
    ? undefined
    : { algorithm: 'sha256', digest: digestOf('sha256', password) };
}

export class BasicAuth {
  readonly #users = new Map<string, User>();
  readonly #roles: readonly string[];

  /**
   * `entries` maps each user to `password[,role…]`, or in the `plain` format to the literal password. A user needs one of
   * `roles`, unless they include `*` or `**`.
   */
  constructor(
    path: string,
    entries: ReadonlyMap<string, string>,
    roles: readonly string[],
    format: 'jetty' | 'plain' = 'jetty',
  ) {
    this.#roles = roles;
    for (const [name, entry] of entries) {
      if (format === 'plain' && entry !== '') {
        this.#users.set(name, { algorithm: 'sha256', digest: digestOf('sha256', entry), roles: [] });
        continue;
      }
      const [password = '', ...userRoles] = entry.split(',').map((part) => part.trim());
      const parsed = parsePassword(password);
      if (parsed === undefined) {
        throw new ConfigError(`${path}: the password of user '${name}' is empty or in an unsupported format`, {
          hint: 'write USER: PASSWORD, where the password is plain text, MD:SHA-256:HEX, MD5:HEX or OBF:…',
        });
      }
      this.#users.set(name, { ...parsed, roles: userRoles });
    }
    if (this.#users.size === 0) throw new ConfigError(`${path} has no users`, { hint: 'add a line USER: PASSWORD' });
  }

  check(authorization: string | undefined): Verdict {
    const credentials = Buffer.from(/^Basic +(\S+)$/i.exec(authorization ?? '')?.[1] ?? '', 'base64');
    const colon = credentials.indexOf(':');
    if (colon < 0) return 'unauthenticated';
    // An unknown user takes as long as a wrong password.
    const user = this.#users.get(credentials.toString('utf8', 0, colon)) ?? NOBODY;
    const matches = timingSafeEqual(digestOf(user.algorithm, credentials.subarray(colon + 1)), user.digest);
    if (!matches || user === NOBODY) return 'unauthenticated';
    const hasRole = this.#roles.some((role) => role === '*' || role === '**' || user.roles.includes(role));
    return hasRole ? 'allowed' : 'forbidden';
  }
}

/** Hashes passwords with scrypt. A hash names its parameters, so they can be raised without invalidating old hashes. */
import { scrypt, timingSafeEqual } from 'node:crypto';
import { EXIT, KtsError } from '../../../../base/kts-error.ts';
import type { Random } from '../../../../runtime/runtime.ts';
import { HttpError } from '../http-error.ts';

export const MIN_PASSWORD_LENGTH = 8;
export const MAX_PASSWORD_LENGTH = 256;
export const MAX_WAITING_HASHES = 32;
/** N, r and p. Each hash takes 32 MiB. */
const COST = [2 ** 15, 8, 3];
const KEY_BYTES = 32;

export function checkNewPassword(password: string, source = 'the password'): void {
  if (password.length >= MIN_PASSWORD_LENGTH && password.length <= MAX_PASSWORD_LENGTH) return;
  throw new KtsError(`${source} must have ${MIN_PASSWORD_LENGTH} to ${MAX_PASSWORD_LENGTH} characters`, {
    exitCode: EXIT.usage,
  });
}

/** Computes one hash at a time, because a node in the same process needs the thread pool for its disk. */
export class Passwords {
  readonly #random: Random;
  #last: Promise<unknown> = Promise.resolve();
  #waiting = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  async hash(password: string): Promise<string> {
    const salt = Buffer.from(this.#random.bytes(16)).toString('base64url');
    return ['scrypt', ...COST, salt, (await this.#derive(password, salt, COST)).toString('base64url')].join('$');
  }

  /** Without a hash this takes as long as with one, so the time does not show which accounts exist. */
  async verify(password: string, hash: string | undefined): Promise<boolean> {
    const [, N, r, p, salt = '', expected = ''] = hash?.split('$') ?? ['', ...COST.map(String)];
    const key = await this.#derive(password, salt, [N, r, p].map(Number));
    return hash !== undefined && timingSafeEqual(key, Buffer.from(expected, 'base64url'));
  }

  async #derive(password: string, salt: string, [N, r, p]: readonly number[]): Promise<Buffer> {
    if (this.#waiting >= MAX_WAITING_HASHES) throw new HttpError(429, 'too many sign-ins at once', 'try again');
    const compute = () =>
      new Promise<Buffer>((resolve, reject) => {
        // Input methods differ in how they compose the same characters.
        scrypt(password.normalize('NFKC'), salt, KEY_BYTES, { N, r, p, maxmem: 256 << 20 }, (error, key) =>
          error ? reject(error) : resolve(key),
        );
      });
    this.#waiting++;
    const result = this.#last.then(compute, compute).finally(() => this.#waiting--);
    this.#last = result;
    return result;
  }
}

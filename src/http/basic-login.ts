/** Basic authentication with a limit on wrong passwords, for the registry and Connect. */
import type { HttpOutgoing } from '../runtime/net/http-server.ts';
import type { LoginLimits, LoginThrottle } from './login-throttle.ts';
import type { RoutedRequest } from './routed-request.ts';

export const MAX_WRONG_PASSWORDS = 20;
/** Clients often share an account, so accounts are never locked. */
export const LOGIN_LIMITS: LoginLimits = { address: MAX_WRONG_PASSWORDS, counters: 10_000 };

interface BasicLogin {
  readonly auth: { check(authorization: string | undefined): 'allowed' | 'unauthenticated' | 'forbidden' };
  readonly realm: string;
  readonly throttle: LoginThrottle;
  readonly warn: (message: string) => void;
  readonly StatusError: new (status: 429, message: string) => Error;
}

/** Throws for a blocked address before it checks the password, so that further guesses reveal nothing. */
export function checkLogin(request: RoutedRequest, response: HttpOutgoing, login: BasicLogin) {
  const { auth, realm, throttle, warn, StatusError } = login;
  const { address } = request;
  const seconds = throttle.waitSeconds({ address });
  if (seconds > 0) {
    response.setHeader('retry-after', seconds);
    throw new StatusError(429, `Too many wrong passwords from this address; try again in ${seconds} seconds`);
  }
  const authorization = request.header('authorization');
  const verdict = auth.check(authorization);
  if (verdict !== 'unauthenticated') return verdict;
  // Clients send their password with every request, so only different passwords are counted.
  if (authorization !== undefined) throttle.recordFailure({ address }, authorization);
  if (throttle.waitSeconds({ address }) > 0) {
    warn(`${address} has tried ${MAX_WRONG_PASSWORDS} wrong passwords, and is blocked for up to five minutes`);
  }
  response.setHeader('www-authenticate', `Basic realm="${realm}", charset="UTF-8"`);
  return verdict;
}

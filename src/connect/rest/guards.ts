/** The checks that every request passes: its host and origin, and its credentials. */
import type { Logger } from '../../base/logger.ts';
import type { LoginLimits, LoginThrottle } from '../../http/login-throttle.ts';
import { checkOrigin, isLocalName } from '../../http/origin-guard.ts';
import type { RoutedRequest } from '../../http/routed-request.ts';
import type { HttpOutgoing } from '../../runtime/net/http-server.ts';
import { RequestError } from '../worker/request-error.ts';
import { ALLOWED_HOSTS, type RestConfig, type RestListener } from './config.ts';

export const MAX_WRONG_PASSWORDS = 20;
/** Programs often share an account, so accounts are never locked. */
export const LOGIN_LIMITS: LoginLimits = { address: MAX_WRONG_PASSWORDS, counters: 10_000 };

export interface Guards {
  readonly config: RestConfig;
  readonly listener: RestListener;
  /** Shared by all listeners. */
  readonly throttle: LoginThrottle;
  readonly logger: Logger;
}

/** Keeps web pages from reading configs or creating connectors, directly or by DNS rebinding. */
export function checkBrowser(request: RoutedRequest, { config, listener }: Guards): void {
  const { auth, advertised, allowedHosts, allowedOrigins } = config;
  // A page under a rebound name has neither the password nor a matching certificate.
  const acceptsAll = auth !== undefined || listener.tls !== undefined || allowedHosts.includes('*');
  const names = [listener.host.toLowerCase(), advertised.host?.toLowerCase(), ...allowedHosts];
  const isExpectedHost = (name: string): boolean =>
    acceptsAll || isLocalName(name) || name.endsWith('.local') || name.endsWith('.svc') || names.includes(name);
  const verdict = checkOrigin(request, { isExpectedHost, allowedOrigins, foreignAccess: 'none' });
  if (verdict === 'unexpected-host') {
    throw new RequestError(403, `The worker does not serve this host name; add the name to ${ALLOWED_HOSTS}`);
  }
  if (verdict === 'foreign-origin') {
    throw new RequestError(403, 'Requests from this web origin are not allowed; see access.control.allow.origin');
  }
}

export function checkCredentials(request: RoutedRequest, response: HttpOutgoing, guards: Guards): void {
  const { config, throttle, logger } = guards;
  if (config.auth === undefined) return;
  const login = { address: request.address };
  const seconds = throttle.waitSeconds(login);
  if (seconds > 0) {
    response.setHeader('retry-after', seconds);
    throw new RequestError(429, `Too many wrong passwords from this address; try again in ${seconds} seconds`);
  }
  const authorization = request.header('authorization');
  if (config.auth.check(authorization) === 'allowed') return;
  if (authorization !== undefined) throttle.recordFailure(login, authorization);
  if (throttle.waitSeconds(login) > 0) {
    logger.warn(
      `${login.address} has tried ${MAX_WRONG_PASSWORDS} wrong passwords, and is blocked for up to five minutes`,
    );
  }
  response.setHeader('www-authenticate', 'Basic realm="Kafka Connect", charset="UTF-8"');
  throw new RequestError(401, 'User cannot access the resource.');
}

/** The checks that every request passes: its host and origin, and its credentials. */
import type { Logger } from '../../../base/logger.ts';
import { checkLogin } from '../../../http/basic-login.ts';
import type { LoginThrottle } from '../../../http/login-throttle.ts';
import { checkOrigin, isLocalName } from '../../../http/origin-guard.ts';
import type { RoutedRequest } from '../../../http/routed-request.ts';
import type { HttpOutgoing } from '../../../runtime/net/http-server.ts';
import { RequestError } from '../worker/request-error.ts';
import { ALLOWED_HOSTS, type RestConfig, type RestListener } from './config.ts';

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
  const warn = (message: string) => logger.warn(message);
  const login = { auth: config.auth, realm: 'Kafka Connect', throttle, warn, StatusError: RequestError };
  if (checkLogin(request, response, login) !== 'allowed')
    throw new RequestError(401, 'User cannot access the resource.');
}

/**
 * Serves HTTP requests: the checks that apply to every request, the routing, and the error responses. It uses Node's
 * server directly, because a framework loads the Fetch API, which would take a third of the registry's start-up time.
 */

import { causeText } from '../../../base/logger.ts';
import { checkLogin } from '../../../http/basic-login.ts';
import { applyCors } from '../../../http/cors.ts';
import type { LoginThrottle } from '../../../http/login-throttle.ts';
import { checkOrigin, isLocalName } from '../../../http/origin-guard.ts';
import type { HttpIncoming, HttpOutgoing } from '../../../runtime/net/http-server.ts';
import { InvalidSchemaError } from '../../../schemas/errors.ts';
import { REGISTRY_CONTENT_TYPE, RegistryError, RegistryErrorCode } from '../../../schemas/registry-api.ts';
import type { RegistryConfig } from '../config.ts';
import { invalidSchema } from '../schema-parser.ts';
import { HttpRequest } from './http-request.ts';
import { type Handler, ROUTES, type RouteDeps } from './routes.ts';

/** Another instance may have registered the missing item a moment ago. */
const MISSING: readonly number[] = [
  RegistryErrorCode.SUBJECT_NOT_FOUND,
  RegistryErrorCode.VERSION_NOT_FOUND,
  RegistryErrorCode.SCHEMA_NOT_FOUND,
];
/** Every route also exists below a context. */
const ROUTE_TABLE = Object.entries(ROUTES).flatMap(([path, handlers]) =>
  [path, `/contexts/:context${path === '/' ? '' : path}`].map((each) => ({ segments: each.split('/'), handlers })),
);

export interface AppOptions
  extends Pick<RegistryConfig, 'auth' | 'openPaths' | 'hostName' | 'allowedOrigins' | 'allowedMethods'> {
  /** Whether the only protection is that the registry listens on a loopback address. */
  readonly reliesOnLoopback: boolean;
  /** Shared by all listeners. */
  readonly throttle: LoginThrottle;
  readonly warn: (message: string) => void;
}

function respond(response: HttpOutgoing, body: unknown, status = 200): void {
  const text = typeof body === 'string' ? body : JSON.stringify(body);
  response
    .writeHead(status, { 'content-type': REGISTRY_CONTENT_TYPE, 'content-length': Buffer.byteLength(text) })
    .end(text);
}

/** Keeps web pages from using a registry that their visitor can reach, directly or by DNS rebinding. */
function checkBrowser(request: HttpRequest, { allowedOrigins, reliesOnLoopback, hostName }: AppOptions): void {
  const isExpectedHost = (name: string): boolean =>
    !reliesOnLoopback || isLocalName(name) || name === hostName?.toLowerCase();
  const verdict = checkOrigin(request, { isExpectedHost, allowedOrigins, foreignAccess: 'get' });
  if (verdict === 'allowed') return;
  const message =
    verdict === 'unexpected-host'
      ? 'The registry does not serve this host name; use localhost, or set host.name'
      : 'Requests from this web origin are not allowed; see access.control.allow.origin';
  throw new RegistryError(403, message);
}

function checkCredentials(request: HttpRequest, response: HttpOutgoing, options: AppOptions): void {
  const { auth, openPaths, throttle, warn } = options;
  const { path } = request;
  const isOpen = (open: string): boolean =>
    open.endsWith('/*') ? `${path}/`.startsWith(open.slice(0, -1)) : path === open;
  if (auth === undefined || openPaths.some(isOpen)) return;
  const login = { auth, realm: 'schema registry', throttle, warn, StatusError: RegistryError };
  const verdict = checkLogin(request, response, login);
  if (verdict === 'allowed') return;
  if (verdict === 'forbidden') throw new RegistryError(403, 'The user has none of the roles in authentication.roles');
  throw new RegistryError(401, 'Unauthorized: the schema registry needs a valid user name and password');
}

function handlerOf(request: HttpRequest, response: HttpOutgoing): Handler {
  const route = ROUTE_TABLE.find(({ segments }) => request.select(segments));
  if (route === undefined) throw new RegistryError(404, 'HTTP 404 Not Found');
  const handler = route.handlers[(request.method === 'HEAD' ? 'GET' : request.method) as 'GET'];
  if (handler !== undefined) return handler;
  response.setHeader('allow', Object.keys(route.handlers).join(', ').replace('GET', 'GET, HEAD'));
  throw new RegistryError(405, 'HTTP 405 Method Not Allowed');
}

async function handle(request: HttpRequest, handler: Handler, deps: RouteDeps): Promise<unknown> {
  try {
    return await handler(request, deps);
  } catch (error) {
    const isMissing = error instanceof RegistryError && MISSING.includes(error.code);
    if (!isMissing || !(await deps.log.refresh())) throw error;
    return handler(request, deps);
  }
}

export function createApp(deps: RouteDeps, options: AppOptions) {
  return async (incoming: HttpIncoming, response: HttpOutgoing): Promise<void> => {
    const request = new HttpRequest(incoming);
    try {
      if (applyCors(request, response, options)) return void response.writeHead(204).end();
      checkBrowser(request, options);
      checkCredentials(request, response, options);
      respond(response, await handle(request, handlerOf(request, response), deps));
    } catch (thrown) {
      // A comparison or a conversion of a schema can exceed a limit.
      const error = thrown instanceof InvalidSchemaError ? invalidSchema(thrown.message) : thrown;
      if (error instanceof RegistryError)
        return respond(response, { error_code: error.code, message: error.message }, error.status);
      options.warn(`${request.method} ${request.path} failed: ${causeText(error)}`);
      respond(response, { error_code: 500, message: "Internal Server Error: see the registry's log" }, 500);
    }
  };
}

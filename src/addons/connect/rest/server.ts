/** Opens the listeners of the REST API, routes requests, and turns errors into Connect's error responses. */
import { addressText } from '../../../base/address-text.ts';
import { KtsError } from '../../../base/kts-error.ts';
import { causeText } from '../../../base/logger.ts';
import { ConfigError } from '../../../config/config-error.ts';
import { LOGIN_LIMITS } from '../../../http/basic-login.ts';
import { applyCors } from '../../../http/cors.ts';
import { LoginThrottle } from '../../../http/login-throttle.ts';
import { serveHttp } from '../../../http/server.ts';
import type { HttpOutgoing } from '../../../runtime/net/http-server.ts';
import { nodeProcesses } from '../../../runtime/process/processes.ts';
import type { ListenerHandle } from '../../../runtime/runtime.ts';
import type { PluginContext } from '../plugin/plugin.ts';
import { failureText } from '../worker/failure-text.ts';
import { RequestError } from '../worker/request-error.ts';
import { isOpenToOtherHosts, type RestConfig, type RestListener } from './config.ts';
import { checkBrowser, checkCredentials, type Guards } from './guards.ts';
import { type Reply, RestRequest } from './request.ts';
import { ROUTES, type RouteDeps, STARTING } from './routes.ts';

const ROUTE_TABLE = Object.entries(ROUTES).map(([path, handlers]) => ({ segments: path.split('/'), handlers }));

export interface RestServer {
  /** The URLs of the listeners, separated by commas. */
  readonly url: string;
  /** The advertised `HOST:PORT`, which names this worker in statuses. */
  readonly workerId: string;
  /** Until this call, every route responds with status 503. */
  serve(deps: RouteDeps): void;
  close(): Promise<void>;
}

function route(request: RestRequest, response: HttpOutgoing, deps: RouteDeps | undefined): Reply | Promise<Reply> {
  const found = ROUTE_TABLE.find(({ segments }) => request.select(segments));
  if (found === undefined) throw new RequestError(404, 'HTTP 404 Not Found');
  const handler = found.handlers[(request.method === 'HEAD' ? 'GET' : request.method) as 'GET'];
  if (handler === undefined) {
    response.setHeader('allow', Object.keys(found.handlers).join(', '));
    throw new RequestError(405, 'HTTP 405 Method Not Allowed');
  }
  if (deps !== undefined) return handler(request, deps);
  if (request.path === '/health') return STARTING;
  throw new RequestError(503, 'Worker is still starting up.');
}

async function reply(request: RestRequest, response: HttpOutgoing, guards: Guards, deps?: RouteDeps): Promise<Reply> {
  try {
    if (applyCors(request, response, guards.config)) return { status: 204 };
    checkBrowser(request, guards);
    checkCredentials(request, response, guards);
    return await route(request, response, deps);
  } catch (error) {
    if (error instanceof RequestError) {
      return { status: error.status, body: { error_code: error.status, message: error.message } };
    }
    const status = error instanceof ConfigError ? 400 : 500;
    const message =
      deps === undefined
        ? causeText(error)
        : failureText(error, deps.host, deps.store.configs.connectors.get(request.name)?.config);
    if (status === 500) guards.logger.warn(`${request.method} ${request.path} failed: ${message}`);
    return { status, body: { error_code: status, message } };
  }
}

function send(response: HttpOutgoing, { status = 200, body, contentType = 'application/json', location }: Reply): void {
  // Configs contain passwords.
  response.setHeader('cache-control', 'no-store');
  if (location !== undefined) response.setHeader('location', location);
  response.statusCode = status;
  if (body === undefined) return void response.end();
  response.setHeader('content-type', contentType);
  response.end(typeof body === 'string' ? body : JSON.stringify(body));
}

function workerIdOf({ advertised }: RestConfig, listeners: readonly RestListener[]): string {
  const { host = '', port = 0 } =
    listeners.find(({ tls }) => Boolean(tls) === advertised.isSecure) ?? listeners[0] ?? {};
  const ownHost = ['0.0.0.0', '::'].includes(host) ? nodeProcesses.hostname : host;
  return addressText({ host: advertised.host ?? ownHost, port: advertised.port || port });
}

export async function openRestServer(config: RestConfig, { runtime, logger }: PluginContext): Promise<RestServer> {
  const throttle = new LoginThrottle(runtime.clock, LOGIN_LIMITS);
  const handles: ListenerHandle[] = [];
  const opened: (RestListener & { readonly url: string })[] = [];
  let deps: RouteDeps | undefined;
  const close = async (): Promise<void> => void (await Promise.all(handles.splice(0).map((handle) => handle.close())));
  for (const listener of config.listeners) {
    const { host, port } = listener;
    const guards = { config, listener, throttle, logger };
    const tls = listener.tls && (await import('../../../runtime/node/node-tls.ts')).httpsOptions(listener.tls);
    const handle = await serveHttp({ host, port, tls }, async (incoming, response) => {
      send(response, await reply(new RestRequest(incoming), response, guards, deps));
    }).catch(async (error: NodeJS.ErrnoException) => {
      await close();
      const reason = error.code === 'EADDRINUSE' ? 'the port is in use' : error.message;
      throw new KtsError(`Kafka Connect cannot listen on ${addressText(listener)}: ${reason}`, {
        hint: 'choose another address, or port 0 for any free port',
        cause: error,
      });
    });
    handles.push(handle);
    const url = `${tls ? 'https' : 'http'}://${addressText({ host, port: handle.port })}`;
    opened.push({ ...listener, port: handle.port, url });
  }
  const url = opened.map((listener) => listener.url).join(',');
  if (isOpenToOtherHosts(config))
    logger.warn(`anyone who can reach ${url} can read passwords: it has no authentication`);
  if (config.auth === undefined && config.allowedOrigins.includes('*')) {
    logger.warn('any web page can read passwords: access.control.allow.origin is *');
  }
  const serve = (given: RouteDeps): void => {
    deps = given;
  };
  return { url, workerId: workerIdOf(config, opened), serve, close };
}

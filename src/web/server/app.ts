/** Assembles the HTTP application: the guards, then the API routes, then the pages. */
import { type Context, Hono } from 'hono';
import type { z } from 'zod';
import { type Access, isChange, sharedAccess } from './access.ts';
import { Assets } from './assets.ts';
import { ROUTES } from './features.ts';
import { originGuard, securityHeaders, tokenGuard } from './guards.ts';
import { describeError, HttpError } from './http-error.ts';
import type { Route, Services } from './route.ts';

export const MAX_BODY_BYTES = 4 * 1024 * 1024;

export interface AppOptions {
  readonly publicUrl: URL | undefined;
  readonly token: string | undefined;
  /** Receives a line for each change and each unexpected error. */
  readonly log: (line: string) => void;
}

function validated<Schema extends z.ZodType>(schema: Schema, value: unknown): z.output<Schema> {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  const { path, message } = result.error.issues[0] as z.core.$ZodIssue;
  throw new HttpError(400, `invalid ${path.length === 0 ? 'request' : `'${path.join('.')}'`}: ${message}`);
}

const tooLarge = () => new HttpError(413, `the request body is larger than ${MAX_BODY_BYTES / 1024 / 1024} MiB`);

async function jsonBody({ req }: Context): Promise<unknown> {
  if (Number(req.header('content-length')) > MAX_BODY_BYTES) throw tooLarge();
  if (!/^application\/json\b/i.test(req.header('content-type') ?? '')) {
    throw new HttpError(415, 'the request body must be JSON', 'send Content-Type: application/json');
  }
  const chunks: Uint8Array[] = [];
  let size = 0;
  // Cancelling the stream would close the connection before the client has read the error.
  for await (const chunk of req.raw.body?.values({ preventCancel: true }) ?? []) {
    size += chunk.length;
    if (size > MAX_BODY_BYTES) throw tooLarge();
    chunks.push(chunk);
  }
  try {
    return JSON.parse(new TextDecoder().decode(Buffer.concat(chunks)));
  } catch {
    throw new HttpError(400, 'the request body is not valid JSON');
  }
}

async function handleRoute(route: Route, context: Context, services: Services, access: Access): Promise<Response> {
  const { req } = context;
  const parameters: Record<string, string | undefined> = { ...req.query(), ...req.param() };
  const name = req.param('cluster');
  const cluster = name === undefined ? undefined : services.clusters.get(name);
  if (name !== undefined && cluster === undefined) throw new HttpError(404, `unknown cluster '${name}'`);
  if (services.isReadOnly && isChange(route.action)) {
    throw new HttpError(403, 'the dashboard is read-only', 'start it without --read-only to make changes');
  }
  if (!access.can(route.action, name, parameters['topic'])) {
    throw new HttpError(403, `user '${access.user}' does not have the permission '${route.action}'`);
  }
  const input = route.input === undefined ? {} : validated(route.input, parameters);
  const body = route.body === undefined ? undefined : validated(route.body, await jsonBody(context));
  // The type of `cluster` depends on the literal path, which this general code does not know.
  const request = { ...services, input, body, cluster: cluster as undefined, access, signal: req.raw.signal };
  const result = await route.handle(request);
  return result instanceof Response ? result : Response.json(result);
}

/** Returns the path prefix without a trailing slash. */
function prefixOf(publicUrl: URL | undefined): string {
  return publicUrl?.pathname.replace(/\/+$/, '') ?? '';
}

export function createApp(services: Services, { publicUrl, token, log }: AppOptions): Hono {
  const prefix = prefixOf(publicUrl);
  const assets = new Assets(services.runtime.files);
  const access = sharedAccess(services.isReadOnly);
  const routes = ROUTES as readonly unknown[] as readonly Route[];
  // Some proxies remove the prefix and others keep it, so both forms are served.
  const getPath = (request: Request) => {
    const { pathname } = new URL(request.url);
    return `${pathname}/`.startsWith(`${prefix}/`) ? pathname.slice(prefix.length) || '/' : pathname;
  };
  const app = new Hono({ getPath });
  app.use(securityHeaders, originGuard(publicUrl));
  if (token !== undefined) app.use(tokenGuard(token, prefix, publicUrl?.protocol === 'https:'));
  for (const route of routes) {
    app.on(route.method.toUpperCase(), `/api${route.path}`, async (context) => {
      const response = await handleRoute(route, context, services, access);
      const isPreview = route.input?.shape['dryRun'] !== undefined && context.req.query('dryRun') === 'true';
      if (isChange(route.action) && !isPreview) log(`${access.user}: ${context.req.method} ${context.req.path}`);
      if (context.req.method !== 'HEAD') return response;
      // Hono drops the body without cancelling it, which would leave an export open.
      await response.body?.cancel();
      return new Response(null, response);
    });
  }
  app.get('/api/openapi.json', async () => {
    const { openApiDocument } = await import('./openapi.ts');
    return Response.json(openApiDocument(routes, prefix));
  });
  app.get('/assets/:name', ({ req }) => {
    const response = assets.response(req.param('name'), /\bgzip\b/.test(req.header('accept-encoding') ?? ''));
    return response ?? Response.json({ error: `no asset '${req.param('name')}'` }, { status: 404 });
  });
  app.notFound((context) => {
    const { method, path } = context.req;
    if (!path.startsWith('/api/') && ['GET', 'HEAD'].includes(method)) return context.html(assets.page(prefix));
    const hint = `the API is described at ${prefix}/api/openapi.json`;
    return Response.json({ error: `no route for ${method} ${path}`, hint }, { status: 404 });
  });
  app.onError((error, { req }) => {
    const known = describeError(error);
    if (known !== undefined) return Response.json(known.body, { status: known.status });
    log(`${req.method} ${req.path} failed: ${error.stack}`);
    return Response.json({ error: 'internal error', hint: "see the dashboard's log" }, { status: 500 });
  });
  return app;
}

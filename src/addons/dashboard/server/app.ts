/** Assembles the HTTP application: the guards, then the API routes, then the pages. */

import { Hono } from 'hono';
import { acceptsGzip } from '../../../http/server.ts';
import { type SenderOptions, senderOf } from './access/sender.ts';
import { Assets } from './assets.ts';
import { ROUTES } from './features.ts';
import { type OriginOptions, originGuard, securityHeaders } from './guards.ts';
import { handleRoute } from './handle-route.ts';
import { describeError } from './http-error.ts';
import type { Route, Services } from './route.ts';

export function createApp(services: Services, options: SenderOptions & OriginOptions): Hono {
  const { prefix } = options;
  const { authenticator, log } = services;
  const assets = new Assets(services.runtime.files);
  const routes = ROUTES as readonly unknown[] as readonly Route[];
  // Some proxies remove the prefix and others keep it, so both forms are served.
  const getPath = (request: Request) => {
    const { pathname } = new URL(request.url);
    return `${pathname}/`.startsWith(`${prefix}/`) ? pathname.slice(prefix.length) || '/' : pathname;
  };
  const app = new Hono({ getPath });
  app.use(securityHeaders, originGuard(options));
  for (const route of routes) {
    app.on(route.method.toUpperCase(), `/api${route.path}`, async (context) => {
      const response = await handleRoute(route, context, services, senderOf(context, options));
      if (context.req.method !== 'HEAD') return response;
      // Hono drops the body without cancelling it, which would leave an export open.
      await response.body?.cancel();
      return new Response(null, response);
    });
  }
  app.get('/api/openapi.json', async (context) => {
    authenticator.identify(senderOf(context, options));
    const { openApiDocument } = await import('./openapi.ts');
    return Response.json(openApiDocument(routes, prefix));
  });
  app.get('/assets/:name', ({ req }) => {
    const response = assets.response(req.param('name'), acceptsGzip(req.header('accept-encoding')));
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

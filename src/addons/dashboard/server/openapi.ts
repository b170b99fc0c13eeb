/** Builds the OpenAPI document from the route definitions. Loaded when the document is first requested. */
import { OpenAPIHono } from '@hono/zod-openapi';
import { z } from 'zod';
import { errorBodySchema } from './http-error.ts';
import type { Action, Route } from './route.ts';

const REQUIREMENTS: Partial<Record<Action, string>> = {
  public: 'Requires no credentials.',
  'signed-in': 'Requires no permission.',
  'manage-access': "Requires the permission 'admin' for all clusters.",
};

export function openApiDocument(routes: readonly Route[], prefix: string): object {
  const app = new OpenAPIHono();
  app.openAPIRegistry.registerComponent('securitySchemes', 'token', { type: 'http', scheme: 'bearer' });
  for (const { method, path, summary, action, input, body, output, mediaType = 'application/json' } of routes) {
    const inPath = [...path.matchAll(/:(\w+)/g)].map(([, name]) => name as string);
    const inQuery = Object.entries(input?.shape ?? {}).filter(([name]) => !inPath.includes(name));
    app.openAPIRegistry.registerPath({
      method,
      path: path.replace(/:(\w+)/g, '{$1}'),
      summary,
      description: REQUIREMENTS[action] ?? `Requires the permission '${action}'.`,
      security: action === 'public' ? [] : [{ token: [] }],
      request: {
        params: z.object(Object.fromEntries(inPath.map((name) => [name, input?.shape[name] ?? z.string()]))),
        query: z.object(Object.fromEntries(inQuery)),
        ...(body === undefined ? {} : { body: { content: { 'application/json': { schema: body } } } }),
      },
      responses: {
        200: { description: 'Success', content: { [mediaType]: { schema: output } } },
        default: { description: 'Error', content: { 'application/json': { schema: errorBodySchema } } },
      },
    });
  }
  const info = { title: 'kts dashboard API', version: '1' };
  return app.getOpenAPI31Document({ openapi: '3.1.0', info, servers: [{ url: `${prefix}/api` }] });
}

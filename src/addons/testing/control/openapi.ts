/** Builds the control API's OpenAPI document from the operations. */
import { z } from 'zod';
import { OPERATION_GROUPS, type Operation } from '../api/operations.ts';

/** As `input`, an object allows fields that it does not list, so a later version can add to a result. */
function json(schema: z.ZodType): object {
  const { $schema: _, ...converted } = z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' });
  return { 'application/json': { schema: converted } };
}

function pathOf(name: string, tag: string, { summary, input, output }: Operation): object {
  const responses = {
    200: { description: 'The operation has taken effect.', content: json(output) },
    default: { $ref: '#/components/responses/error' },
  };
  return { post: { operationId: name, tags: [tag], summary, requestBody: { content: json(input) }, responses } };
}

export function openApiDocument(): object {
  const paths = Object.entries(OPERATION_GROUPS).flatMap(([tag, operations]) =>
    Object.entries(operations as Record<string, Operation>).map(([name, row]) => [`/${name}`, pathOf(name, tag, row)]),
  );
  const description =
    '400: an invalid argument. 401: a wrong token. 404: an unknown broker, topic or group. ' +
    "409: the cluster's state rules the operation out, a wait has timed out, or a fault rule matched no request.";
  return {
    openapi: '3.1.0',
    info: { title: 'kts test cluster control API', version: '1' },
    servers: [{ url: '/v1' }],
    security: [{ token: [] }],
    paths: Object.fromEntries(paths),
    components: {
      securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
      responses: { error: { description, content: json(z.object({ error: z.string() })) } },
    },
  };
}

/**
 * The definition of an HTTP route. Validation, the permission check, read-only mode, the audit hook, the OpenAPI
 * document and the types of the browser code all derive from it.
 */
import type { z } from 'zod';
import type { Runtime } from '../../runtime/runtime.ts';
import type { Access, Action } from './access.ts';
import type { Cluster } from './cluster.ts';
import type { Storage } from './storage.ts';

export type Method = 'get' | 'post' | 'put' | 'delete';

/** The state that all requests share. */
export interface Services {
  readonly runtime: Runtime;
  readonly clusters: ReadonlyMap<string, Cluster>;
  readonly isReadOnly: boolean;
  readonly storage: Storage;
}

export interface RouteRequest<Path extends string, Input, Body> extends Services {
  /** The validated path and query parameters. */
  readonly input: Input;
  readonly body: Body;
  /** The cluster that `:cluster` names. */
  readonly cluster: Path extends `/clusters/:cluster${string}` ? Cluster : undefined;
  /** Lists must omit the topics that `access` does not allow. */
  readonly access: Access;
  /** Aborted when the client disconnects. */
  readonly signal: AbortSignal;
}

export interface Route<
  M extends Method = Method,
  Path extends string = string,
  Input extends z.ZodObject = z.ZodObject,
  Body extends z.ZodType = z.ZodType,
  Output extends z.ZodType = z.ZodType,
> {
  readonly method: M;
  /** Relative to `/api`, with `:name` for parameters. */
  readonly path: Path;
  readonly summary: string;
  /** Checked against the `cluster` and `topic` parameters, where the route has them. */
  readonly action: Action;
  /** The path and query parameters, except `cluster`. They arrive as strings, so numbers need `z.coerce`. */
  readonly input?: Input;
  /** The JSON request body. */
  readonly body?: Body;
  /** The JSON response. For a stream, it describes one item. */
  readonly output: Output;
  /** The media type of a route that returns its own `Response`, such as a download or a stream. */
  readonly mediaType?: string;
  handle(
    request: RouteRequest<Path, z.output<Input>, z.output<Body>>,
  ): Promise<z.output<Output> | Response> | z.output<Output> | Response;
}

export function defineRoute<
  M extends Method,
  Path extends string,
  Output extends z.ZodType,
  Input extends z.ZodObject = z.ZodObject<Record<never, never>>,
  Body extends z.ZodType = z.ZodUndefined,
>(route: Route<M, Path, Input, Body, Output>): Route<M, Path, Input, Body, Output> {
  return route;
}

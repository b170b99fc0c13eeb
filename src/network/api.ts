/**
 * Pairs a request schema with its response schema. Each client file imports only the APIs that it needs, so no others
 * are loaded.
 */
import type { Message } from '../protocol/schema.ts';

export interface Api<ReqIn, ResOut> {
  readonly request: Message<unknown, ReqIn>;
  readonly response: Message<ResOut, unknown>;
}

export function api<ReqOut, ReqIn, ResOut, ResIn>(
  request: Message<ReqOut, ReqIn>,
  response: Message<ResOut, ResIn>,
): Api<ReqIn, ResOut> {
  return { request, response } as Api<ReqIn, ResOut>;
}

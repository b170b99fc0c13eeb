/** Sends CreateTopics from a broker that needs topics for a client or for itself. */

import type { RequestContext } from '../../network/server/handler.ts';
import { createTopicsRequest, createTopicsResponse } from '../../protocol/messages/create-topics.ts';
import type { Decoded, Encodable } from '../../protocol/schema.ts';
import { forwardedRequest } from '../forwarded-request.ts';
import type { ControllerChannel } from '../services.ts';

export type CreatableTopic = Encodable<typeof createTopicsRequest>['topics'][number];

const VERSION = 7;
const TIMEOUT_MS = 30_000;

/** The controller authorizes the given client, or this broker if there is none. */
export function createTopics(
  channel: ControllerChannel,
  topics: readonly CreatableTopic[],
  client: RequestContext | null,
): Promise<Decoded<typeof createTopicsResponse>> {
  const request = { topics: [...topics], timeoutMs: TIMEOUT_MS };
  return client === null
    ? channel.send(createTopicsRequest, createTopicsResponse, VERSION, request)
    : channel.forward(forwardedRequest(client, createTopicsRequest, VERSION, request), createTopicsResponse);
}

/** Builds Produce responses that concern the whole request. */
import { CLOSE_CONNECTION, type HandlerResult, type RequestContext } from '../../network/server/handler.ts';
import type { ProduceRequest, produceResponse } from '../../protocol/messages/produce.ts';
import type { Encodable } from '../../protocol/schema.ts';
import { CurrentLeaders, includesLeader } from '../current-leaders.ts';
import type { BrokerServices } from '../services.ts';
import { type MutablePartitionResponse, rejection } from './produce-partition.ts';

export type Response = Encodable<typeof produceResponse>;

/** The first version whose responses include the new leader and its address (KIP-951). */
const LEADERS_SINCE = 10;

/** A failed acks=0 request closes the connection, which is the only way for such a client to notice the failure. */
export function rejectAll(request: ProduceRequest, code: number, message: string | null): HandlerResult<Response> {
  if (request.acks === 0) return CLOSE_CONNECTION;
  const responses = request.topicData.map((topic) => ({
    name: topic.name,
    topicId: topic.topicId,
    partitionResponses: topic.partitionData.map((data) => rejection(data.index, code, message)),
  }));
  return { responses, throttleTimeMs: 0 };
}

/** Adds the current leader for clients that contacted the wrong broker. Topic ids are first resolved to names. */
export function withLeaders(services: BrokerServices, response: Response, context: RequestContext): Response {
  if (context.apiVersion < LEADERS_SINCE) return response;
  let leaders: CurrentLeaders | null = null;
  for (const topic of response.responses) {
    for (const result of topic.partitionResponses as MutablePartitionResponse[]) {
      if (!includesLeader(result.errorCode)) continue;
      const name = topicName(services, topic, context.apiVersion);
      if (name === null) continue;
      leaders ??= new CurrentLeaders(services, context.listenerName);
      result.currentLeader = leaders.of(name, result.index);
    }
  }
  return leaders === null ? response : { ...response, nodeEndpoints: leaders.nodeEndpoints };
}

/** Returns the topic's name, or null if a request by id (version 13 and later) has an unknown id. */
export function topicName(
  services: BrokerServices,
  topic: { readonly name?: string; readonly topicId?: string },
  version: number,
): string | null {
  if (version < 13) return topic.name ?? null;
  return services.image().topics.byId(topic.topicId ?? '')?.name ?? null;
}

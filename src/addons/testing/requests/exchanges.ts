/** Shows observers every request that a node receives, including those of other nodes, without changing its outcome. */
import {
  type ApiRow,
  awaitable,
  type HandlerResult,
  type Interceptor,
  type RequestContext,
} from '../../../network/server/handler.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { TestNode } from '../nodes/test-node.ts';
import { partitionIn, type Struct, topicIn } from './request-facts.ts';

/** The binary fields of `body` are valid only until the response. */
export interface Exchange {
  readonly node: TestNode;
  readonly api: string;
  readonly row: ApiRow;
  readonly body: Struct;
  readonly context: RequestContext;
  readonly isFromUser: boolean;
}

export interface ExchangeListener {
  /** The handler has returned, and its response will follow later. */
  waiting(): void;
  /** Never called if the node is killed first. */
  ended(result: HandlerResult<Struct>): void;
}

/** Called before the handler. */
export type Observer = (exchange: Exchange) => ExchangeListener | undefined;

export interface ObserverOptions {
  readonly observers: ReadonlySet<Observer>;
  readonly isFromUser: (context: RequestContext) => boolean;
}

export function observed(node: TestNode, { observers, isFromUser }: ObserverOptions, handle: Interceptor): Interceptor {
  return (row, body, context) => {
    if (observers.size === 0) return handle(row, body, context);
    const exchange = { node, api: row.name, row, body: body as Struct, context, isFromUser: isFromUser(context) };
    const listeners = [...observers].flatMap((observe) => observe(exchange) ?? []);
    if (listeners.length === 0) return handle(row, body, context);
    const end = <T>(result: T): T => {
      for (const listener of listeners) listener.ended(result as HandlerResult<Struct>);
      return result;
    };
    const fail = (error: unknown): never => {
      end(
        row.errorResponse(
          body,
          error instanceof KafkaError ? error.code : ErrorCode.UNKNOWN_SERVER_ERROR,
          null,
          context,
        ),
      );
      throw error;
    };
    let result: ReturnType<Interceptor>;
    try {
      result = handle(row, body, context);
    } catch (error) {
      return fail(error);
    }
    const later = awaitable(result);
    if (!(later instanceof Promise)) return end(later);
    for (const listener of listeners) listener.waiting();
    return later.then(end, fail);
  };
}

export interface PartitionFields {
  readonly topic: string;
  readonly partition: number;
  readonly fields: Struct;
}

/** Returns the part for each partition of a request or response that is laid out like Produce or Fetch. */
export function partitionsIn({ parts }: TestNode, { topics, topicData, responses }: Struct): PartitionFields[] {
  const image = () => parts.quorum.loader.image;
  return ((topics ?? topicData ?? responses ?? []) as Struct[]).flatMap((ofTopic) => {
    const { partitions, partitionData, partitionResponses } = ofTopic;
    const topic = topicIn(ofTopic, { image });
    const list = (partitions ?? partitionData ?? partitionResponses ?? []) as Struct[];
    return list.map((fields) => ({ topic, partition: partitionIn(fields) ?? -1, fields }));
  });
}

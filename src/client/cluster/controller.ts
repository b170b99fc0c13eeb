/**
 * Sends requests that only the controller can serve. KRaft brokers forward them; ZooKeeper-mode brokers reject them
 * unless they are the controller, which the metadata names. If the controller has moved, it is looked up again until
 * the deadline.
 */
import type { Api } from '../../network/api.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { errorText, toKafkaError } from '../error-text.ts';
import { NoControllerError } from '../unreachable-error.ts';
import type { CallOptions, ClusterClient } from './cluster-client.ts';

/** A broker that gives up forwarding reports a timeout, and a controller that is not active reports one of the others. */
const NO_CONTROLLER_CODES: readonly number[] = [
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.NOT_CONTROLLER,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
];

/** Builds the error for the top-level error code of a response from the controller. */
export function controllerError(code: number, message: string | null | undefined, operation: string): KafkaError {
  if (!NO_CONTROLLER_CODES.includes(code)) return toKafkaError(code, message);
  const cause = new NoControllerError(`the request failed with ${errorName(code)}`, operation);
  return new KafkaError(code, message || errorText(code), { cause });
}

export interface ControllerCall<Out> {
  readonly operation: string;
  /** Returns the error codes of a response, which are checked for NOT_CONTROLLER. */
  readonly codesOf: (response: Out) => readonly number[];
  /**
   * The first node to try. The default, `any`, saves a request in KRaft clusters. Use `controller` for APIs that do not
   * always return NOT_CONTROLLER.
   */
  readonly first?: CallOptions['node'];
  readonly deadline?: CallOptions['deadline'];
  readonly onNoResponse?: CallOptions['onNoResponse'];
}

export async function callController<In, Out>(
  cluster: ClusterClient,
  which: Api<In, Out>,
  value: In,
  { operation, codesOf, first = 'any', deadline = cluster.deadline(), onNoResponse }: ControllerCall<Out>,
): Promise<Out> {
  for (let attempt = 0, node = first; ; attempt++, node = 'controller') {
    const response = await cluster.call(which, value, { node, deadline, operation, onNoResponse });
    if (!codesOf(response).includes(ErrorCode.NOT_CONTROLLER) || deadline.passed) return response;
    if (attempt > 0) await cluster.pause(attempt, deadline);
    await cluster.refresh([], { deadline, operation });
  }
}

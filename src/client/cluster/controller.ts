/**
 * Calls that only the controller can answer. Brokers of the time of ZooKeeper refuse them unless they are the
 * controller, which the metadata names; KRaft brokers forward them. When the controller has moved it is looked up
 * again, until the deadline.
 */
import type { Api } from '../../network/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { CallOptions, ClusterClient } from './cluster-client.ts';

export interface ControllerCall<Out> {
  readonly doing: string;
  /** Returns the error codes of an answer, among which NOT_CONTROLLER may be. */
  readonly codesOf: (response: Out) => readonly number[];
  /**
   * The first node to ask. The default, `any`, saves a request in KRaft clusters. `controller` is for answers that do
   * not always contain NOT_CONTROLLER.
   */
  readonly first?: CallOptions['node'];
}

export async function callController<In, Out>(
  cluster: ClusterClient,
  which: Api<In, Out>,
  value: In,
  { doing, codesOf, first = 'any' }: ControllerCall<Out>,
): Promise<Out> {
  const deadline = cluster.deadline();
  for (let attempt = 0, node = first; ; attempt++, node = 'controller') {
    const response = await cluster.call(which, value, { node, deadline, doing });
    if (!codesOf(response).includes(ErrorCode.NOT_CONTROLLER) || deadline.passed) return response;
    if (attempt > 0) await cluster.pause(attempt, deadline);
    await cluster.refresh([], { deadline, doing });
  }
}

/**
 * Waits for a response that may take minutes (JoinGroup, SyncGroup), without holding the request's memory. If the
 * connection closes first, the request ends but the member stays, as in Kafka: it may reconnect, and otherwise its session times out.
 */
import { type HandlerResult, NO_RESPONSE, type RequestContext } from '../../../network/server/handler.ts';

export function whileConnected<Result, Response>(
  context: RequestContext,
  groupId: string,
  result: Promise<Result>,
  shape: (result: Result) => Response,
): Promise<HandlerResult<Response>> {
  context.park?.({ groupId });
  return new Promise((resolve, reject) => {
    const removeCloseListener = context.onConnectionClosed(() => resolve(NO_RESPONSE));
    result.then(
      (value) => {
        removeCloseListener();
        resolve(shape(value));
      },
      (error: unknown) => {
        removeCloseListener();
        reject(error);
      },
    );
  });
}

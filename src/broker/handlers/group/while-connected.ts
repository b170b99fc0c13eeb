/**
 * Waits for a response that may take minutes (JoinGroup, SyncGroup). If the connection closes first, the request is
 * released but the member stays, as in Kafka: it may reconnect, and otherwise its session times out.
 */
import { type HandlerResult, NO_RESPONSE, type RequestContext } from '../../../network/server/handler.ts';

export function whileConnected<Result, Response>(
  context: RequestContext,
  result: Promise<Result>,
  shape: (result: Result) => Response,
): Promise<HandlerResult<Response>> {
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

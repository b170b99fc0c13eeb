/** Splits a request that lists many independent items, such as groups, so that other requests are served in between. */
import { awaitInSteps, COSTLY_ITEMS_PER_STEP, oneStep, type PureSteps, type Steps } from '../../base/steps.ts';
import { SlicedResponse } from './handler.ts';

type WithList<Field extends string> = { readonly [Name in Field]?: readonly unknown[] | undefined };
export type PartsResult<Response> = Response | Promise<Response> | SlicedResponse<Response>;

/**
 * Calls `respond` for consecutive parts of `items`, and concatenates the list `field` of the responses. The other fields
 * are those of the first response. A part does not wait for earlier ones. None starts after the client disconnects,
 * so this is only for requests that change nothing.
 */
export function respondInParts<Item, Field extends string, Response extends WithList<Field>>(
  items: readonly Item[],
  field: Field,
  respond: (part: readonly Item[]) => Response | Promise<Response>,
): PartsResult<Response> {
  return items.length <= COSTLY_ITEMS_PER_STEP
    ? respond(items)
    : listInParts(() => oneStep(() => items), field, respond);
}

/** Like `respondInParts`, for items from the node's state. A request that has to wait does not keep its list, but calls `list` again. */
export function listInParts<Item, Field extends string, Response extends WithList<Field>>(
  list: () => PureSteps<readonly Item[]>,
  field: Field,
  respond: (part: readonly Item[]) => Response | Promise<Response>,
): SlicedResponse<Response> {
  function* steps(): Steps<Response> {
    const items = yield* list();
    const pending: (Response | Promise<Response>)[] = [];
    for (let at = 0; at === 0 || at < items.length; at += COSTLY_ITEMS_PER_STEP) {
      const response = respond(items.slice(at, at + COSTLY_ITEMS_PER_STEP));
      // A failure is reported below, but may occur in an earlier turn.
      if (response instanceof Promise) response.catch(() => {});
      pending.push(response);
      yield;
    }
    // A job that waits loses its place in the queue, so it waits only if a part is asynchronous.
    const mustWait = pending.some((response) => response instanceof Promise);
    const responses: Response[] = mustWait ? yield* awaitInSteps(Promise.all(pending)) : (pending as Response[]);
    return { ...(responses[0] as Response), [field]: responses.flatMap((response) => response[field] ?? []) };
  }
  return new SlicedResponse(steps);
}

/** The member ids and transactional ids that clients have sent over connections that are still open. */
import type { RequestContext } from '../../../network/server/handler.ts';
import type { Struct } from './request-facts.ts';

export class LiveIds {
  readonly #byConnection = new Map<string, Set<string>>();

  /** `own` registers a callback for the death of the broker, which reports no closed connections. */
  add({ memberId, transactionalId }: Struct, context: RequestContext, own: (release: () => void) => () => void): void {
    const id = transactionalId ?? memberId;
    if (typeof id !== 'string') return;
    const { connectionId } = context;
    if (!this.#byConnection.has(connectionId)) {
      this.#byConnection.set(connectionId, new Set());
      const forget = (): void => void this.#byConnection.delete(connectionId);
      context.onConnectionClosed(own(forget));
      context.onConnectionClosed(forget);
    }
    this.#byConnection.get(connectionId)?.add(id);
  }

  has(id: string): boolean {
    return this.#byConnection.values().some((ids) => ids.has(id));
  }
}

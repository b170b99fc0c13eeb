/**
 * Stores the limits of one kind of quota by user and client id, and finds the one that applies to a client. The most
 * specific limit wins, in Kafka's order: the user's own, then the default user's, then those for the client id alone.
 */

/** A name, null for the default entity, or undefined if the limit has no such component. */
type Part = string | null | undefined;

export interface FoundLimit {
  readonly limit: number;
  /** Empty if the limit does not distinguish clients by this component. Such clients share the limit. */
  readonly user: string;
  readonly clientId: string;
}

export class QuotaLimits {
  readonly #byUser = new Map<Part, Map<Part, number>>();

  get isEmpty(): boolean {
    return this.#byUser.size === 0;
  }

  /** Null removes the limit. */
  set(user: Part, clientId: Part, limit: number | null): void {
    const byClientId = this.#byUser.get(user) ?? new Map<Part, number>();
    if (limit === null) byClientId.delete(clientId);
    else byClientId.set(clientId, limit);
    if (byClientId.size === 0) this.#byUser.delete(user);
    else this.#byUser.set(user, byClientId);
  }

  /** Returns null if no limit applies to the client. */
  find(user: string, clientId: string): FoundLimit | null {
    return (
      this.#ofUser(user, user, clientId) ?? this.#ofUser(null, user, clientId) ?? this.#ofUser(undefined, '', clientId)
    );
  }

  #ofUser(whose: Part, user: string, clientId: string): FoundLimit | null {
    const limits = this.#byUser.get(whose);
    if (limits === undefined) return null;
    const own = limits.get(clientId) ?? limits.get(null);
    if (own !== undefined) return { limit: own, user, clientId };
    const shared = limits.get(undefined);
    return shared === undefined ? null : { limit: shared, user, clientId: '' };
  }
}

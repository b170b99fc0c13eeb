/**
 * Distinguishes controllers that reject this node from controllers that are absent. A starting broker waits for absent
 * ones, but waiting cannot correct a cluster id, a password or a certificate.
 */
import { KtsError } from '../../base/kts-error.ts';
import { type Address, addressText } from '../../network/address.ts';
import type { TimerHandle, Timers } from '../../runtime/runtime.ts';

/** The time to reach the remaining addresses, because those that reject the node may be out of date. */
const SEARCH_MS = 500;

export class QuorumRejections {
  readonly #timers: Timers;
  readonly #hasLeader: () => boolean;
  /** By the address of each configured controller, the reason why it rejected the last request. */
  readonly #reasons: Map<string, string | undefined>;
  readonly #rejected = Promise.withResolvers<KtsError>();
  #search: TimerHandle | undefined;

  constructor(controllers: readonly Address[], timers: Timers, hasLeader: () => boolean) {
    this.#reasons = new Map(controllers.map((address) => [addressText(address), undefined]));
    this.#timers = timers;
    this.#hasLeader = hasLeader;
  }

  /** Resolves once most of the configured controllers reject this node, and it has found no leader. */
  get whenRejected(): Promise<KtsError> {
    return this.#rejected.promise;
  }

  /** `reason` is undefined if the controller has accepted the request, or has not responded. */
  record(address: Address, reason: string | undefined): void {
    const text = addressText(address);
    if (!this.#reasons.has(text)) return;
    this.#reasons.set(text, reason);
    if (reason === undefined || this.#search !== undefined || this.#error() === undefined) return;
    const decide = (): void => {
      this.#search = undefined;
      const error = this.#error();
      if (error !== undefined) this.#rejected.resolve(error);
    };
    this.#search = this.#timers.after(SEARCH_MS, decide, { unref: true });
  }

  #error(): KtsError | undefined {
    const rejections = [...this.#reasons].filter(([, reason]) => reason !== undefined);
    const [first] = rejections;
    if (first === undefined || 2 * rejections.length <= this.#reasons.size || this.#hasLeader()) return undefined;
    return new KtsError(`The controller at ${first[0]} ${first[1]}`);
  }
}

/** The request faults of a cluster. A rule that has affected no request is reported when it ends. */
import { counted } from '../../../base/plural.ts';
import type { FaultRule, FaultState, LoggedRequest } from '../api/request-types.ts';
import { notFoundError } from '../errors.ts';
import type { RequestLog } from './request-log.ts';
import { matches } from './selector.ts';

export interface ActiveFault {
  readonly id: number;
  readonly rule: FaultRule;
  /** The requests that matched the selector, including skipped ones. */
  seen: number;
  matches: number;
  /** The requests that matched, but whose response had no place for the rule's error. */
  misses: number;
  /** Whether the requests that the rule holds back must not be applied. */
  isDiscarded: boolean;
  /** Ends the rule's delays that are in progress. */
  readonly delays: Set<() => void>;
}

export class FaultRules {
  readonly #log: RequestLog;
  readonly #faults = new Map<number, ActiveFault>();
  #nextId = 1;

  constructor(log: RequestLog) {
    this.#log = log;
  }

  get all(): FaultState[] {
    return Array.from(this.#faults.values(), ({ id, rule, matches }) => ({ id, rule, matches }));
  }

  add(rule: FaultRule): ActiveFault {
    const fault: ActiveFault = {
      id: this.#nextId++,
      rule,
      seen: 0,
      matches: 0,
      misses: 0,
      isDiscarded: false,
      delays: new Set(),
    };
    this.#faults.set(fault.id, fault);
    return fault;
  }

  get(id: number): ActiveFault {
    const fault = this.#faults.get(id);
    if (fault === undefined)
      throw notFoundError(`there is no fault ${id}; it may have been removed, for example by a reset`);
    return fault;
  }

  /** Returns the oldest rule that applies to the request, and counts the match. */
  take(request: LoggedRequest, after: ReadonlySet<ActiveFault> | null = null): ActiveFault | null {
    for (const fault of this.#faults.values()) {
      const { times = Number.POSITIVE_INFINITY, skip = 0 } = fault.rule;
      if (fault.matches >= times || after?.has(fault) || !matches(fault.rule, request) || fault.seen++ < skip) continue;
      fault.matches++;
      return fault;
    }
    return null;
  }

  /** Reverts the last `take`, because the rule has not changed the response. */
  giveBack(fault: ActiveFault): void {
    fault.matches--;
    fault.misses++;
  }

  /** Marks the requests that rules hold back, so that they are dropped. Returns false if there are none. */
  discardDelayed(): boolean {
    const delaying = [...this.#faults.values()].filter(({ delays }) => delays.size > 0);
    for (const fault of delaying) fault.isDiscarded = true;
    return delaying.length > 0;
  }

  /** The rules that exist now, for a later call of `take`. */
  snapshot(): ReadonlySet<ActiveFault> {
    return new Set(this.#faults.values());
  }

  /** Releases the requests that the rule delays. Returns the report if the rule had no effect. */
  remove(fault: ActiveFault): string | null {
    this.#faults.delete(fault.id);
    for (const end of [...fault.delays]) end();
    return fault.matches > 0 || fault.rule.optional
      ? null
      : `the fault ${JSON.stringify(fault.rule)} ${this.missText(fault)}`;
  }

  /** Returns the reports of the rules that had no effect. */
  removeAll(): string[] {
    return [...this.#faults.values()].flatMap((fault) => this.remove(fault) ?? []);
  }

  missText({ rule, seen, matches, misses }: ActiveFault): string {
    if (matches > 0) return `has affected ${counted(matches, 'request')}`;
    if (misses > 0)
      return `affected no request, because no response to the ${misses} that matched had the selected part`;
    if (seen > 0) return `affected no request, because it skipped all ${seen} that matched`;
    const isEarlier = this.#log.recent(rule).length > 0;
    const why = isEarlier ? 'such requests came before the rule, or an older rule took them' : this.#log.seenText(rule);
    return `matched no request (${why})`;
  }
}

/** The most recent requests of the user's clients. A query that may have missed a dropped request fails. */
import { counted } from '../../../base/plural.ts';
import type { LoggedRequest, RequestSelector } from '../api/request-types.ts';
import { listText, stateError } from '../errors.ts';
import { apisOf, matches } from './selector.ts';

/** A request counts once, and once more for each partition that it names. */
export const MAX_LOG_ENTRIES = 50_000;

/** The interceptor completes an entry when the request has its outcome. */
export type LogEntry = { -readonly [Field in keyof LoggedRequest]: LoggedRequest[Field] };

const sizeOf = ({ partitions }: LoggedRequest): number => 1 + partitions.length;

export class RequestLog {
  /** Called with each request, before a fault rule or a handler gets it. */
  readonly listeners: Set<(request: LoggedRequest) => void> = new Set();
  #entries: LogEntry[] = [];
  #size = 0;
  #dropped = 0;

  add(entry: LogEntry): void {
    for (const listener of this.listeners) listener(entry);
    this.#entries.push(entry);
    this.#size += sizeOf(entry);
    if (this.#size <= MAX_LOG_ENTRIES) return;
    let count = 0;
    while (this.#size > 0.9 * MAX_LOG_ENTRIES) this.#size -= sizeOf(this.#entries[count++] as LogEntry);
    this.#entries = this.#entries.slice(count);
    this.#dropped += count;
  }

  clear(): void {
    this.#entries = [];
    this.#size = 0;
    this.#dropped = 0;
  }

  /** Searches the requests that are still in the log. */
  recent(selector: RequestSelector): LoggedRequest[] {
    return this.#entries.filter((entry) => matches(selector, entry));
  }

  /** Returns copies of all matching requests, or of the `last` ones. */
  find(selector: RequestSelector, last = Number.POSITIVE_INFINITY): LoggedRequest[] {
    const found = this.recent(selector);
    if (this.#dropped > 0 && found.length < last) {
      const dropped = `the request log is full and has dropped ${counted(this.#dropped, 'request')}`;
      throw stateError(`${dropped}; clear it before the step that you check, or ask only for the last requests`);
    }
    return found.slice(-last).map((entry) => ({ ...entry }));
  }

  /** Describes what clients sent instead of the selected requests. */
  seenText(selector: RequestSelector): string {
    const ofApi = selector.api === undefined ? this.#entries : this.recent({ api: selector.api });
    if (ofApi.length === 0) {
      const byApi = Map.groupBy(this.#entries, ({ api }) => api);
      const counts = Array.from(byApi, ([api, list]) => `${list.length} ${api}`);
      return counts.length === 0 ? 'no client has sent a request' : `clients sent only ${listText(counts, 20)}`;
    }
    const values = (of: (entry: LogEntry) => readonly (string | number | null)[]) =>
      listText([...new Set(ofApi.flatMap(of))].map(String));
    const seen = {
      topic: () => values(({ partitions }) => partitions.map(({ topic }) => topic)),
      partition: () => values(({ partitions }) => partitions.map(({ partition }) => partition)),
      group: () => values(({ groups }) => groups),
      transactionalId: () => values(({ transactionalIds }) => transactionalIds),
      clientId: () => values(({ clientId }) => [clientId]),
      broker: () => values(({ broker }) => [broker]),
    };
    const fields = Object.entries(seen).flatMap(([name, text]) =>
      selector[name as keyof typeof seen] === undefined ? [] : [`${name} ${text()}`],
    );
    const what = counted(ofApi.length, `${apisOf(selector).join(' or ')} request`.trim());
    return `clients sent ${what}${fields.length === 0 ? '' : ` with ${fields.join('; ')}`}`;
  }
}

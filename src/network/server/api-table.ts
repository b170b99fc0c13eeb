/**
 * The APIs that a listener answers, by their keys. A node starts with the rows that it needs for that, announces the APIs
 * whose code it loads afterwards, and then adds their rows: ApiVersions names all of them from the beginning, and a request
 * for an announced API waits for its row.
 */
import { type Api, advertisedVersions } from '../../protocol/apis.ts';
import type { ApiRow } from './handler.ts';

/** What ApiVersions tells of an API. */
export type ApiRange = Pick<ApiRow, 'apiKey' | 'minVersion' | 'maxVersion'>;

export class ApiTable extends Map<number, ApiRow> {
  readonly #announced = new Map<number, ApiRange>();
  readonly #isServed: () => boolean | Promise<boolean>;
  #waiting: (() => void)[] = [];

  /** `isServed` is asked by each request that has to wait: whether its API will have a row soon. */
  constructor(rows: readonly ApiRow[] = [], isServed: () => boolean | Promise<boolean> = () => true) {
    super(rows.map((row) => [row.apiKey, row]));
    this.#isServed = isServed;
  }

  announce(apis: Iterable<Api>): void {
    for (const api of apis) {
      const { min, max } = advertisedVersions(api);
      if (!this.has(api.key)) this.#announced.set(api.key, { apiKey: api.key, minVersion: min, maxVersion: max });
    }
  }

  /** Adds rows for APIs that have none. */
  add(rows: Iterable<ApiRow>): void {
    for (const row of rows) {
      if (!this.has(row.apiKey)) this.set(row.apiKey, row);
      this.#announced.delete(row.apiKey);
    }
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const go of waiting) go();
  }

  /** No more rows will come: what was announced and has none is no API of this listener. */
  complete(): void {
    this.#announced.clear();
    this.add([]);
  }

  get ranges(): ApiRange[] {
    return [...this.values(), ...this.#announced.values()];
  }

  get isComplete(): boolean {
    return this.#announced.size === 0;
  }

  /**
   * Null where the API has a row, or will never have one. Else resolves when there are more rows, or with false where the
   * client has to look for another broker, because this one does not serve yet.
   */
  whenAdded(apiKey: number): Promise<boolean> | null {
    return this.#announced.has(apiKey) ? this.#whenAdded(apiKey) : null;
  }

  async #whenAdded(apiKey: number): Promise<boolean> {
    if (!(await this.#isServed())) return false;
    if (this.#announced.has(apiKey)) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    return true;
  }
}

/**
 * The APIs that a listener serves, by API key. A node starts with only the rows that it needs, announces the other
 * APIs, and adds their rows once their code is loaded. ApiVersions lists all of them from the start, and a request for
 * an announced API waits for its row.
 */
import { type Api, advertisedVersions } from '../../protocol/apis.ts';
import type { ApiRow } from './handler.ts';

/** What ApiVersions reports for an API. */
export type ApiRange = Pick<ApiRow, 'apiKey' | 'minVersion' | 'maxVersion'>;

export class ApiTable extends Map<number, ApiRow> {
  readonly #announced = new Map<number, ApiRange>();
  readonly #isServed: () => boolean | Promise<boolean>;
  #waiting: (() => void)[] = [];

  /** `isServed` is called for each request that has to wait, and tells whether the API's row will be added soon. */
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

  /** Declares that no more rows will be added. Announced APIs without a row are withdrawn. */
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
   * Returns null if the API has a row or will never have one. Otherwise the promise resolves to true when rows are
   * added, or to false if this broker is not serving yet and the client should try another.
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

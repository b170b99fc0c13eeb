/**
 * Holds client requests until the broker is unfenced. Listeners are bound early, so that a port conflict is noticed
 * before anything is written and an ephemeral port is known when the broker registers. A client that connects in the
 * meantime must not be shown a cluster without brokers. A broker may wait a long time for its controllers, so clients
 * are disconnected after a while and can try another broker.
 */
import type { ApiTable } from '../../network/server/api-table.ts';
import { type ApiRow, awaitable, CLOSE_CONNECTION, handlerTable } from '../../network/server/handler.ts';
import type { Timers } from '../../runtime/runtime.ts';

/** The maximum wait. A normal start takes a fraction of it. */
const MAX_WAIT_MS = 3_000;

export class RequestGate {
  readonly #timers: Timers;
  #isOpen = false;
  readonly #waiting = new Set<() => void>();

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  open(): void {
    this.#isOpen = true;
    for (const go of [...this.#waiting]) go();
  }

  /** For SASL authentication, which needs the cluster's users. Resolves to false after the maximum wait. */
  passed(): boolean | Promise<boolean> {
    return this.#isOpen || this.#opened().then(() => this.#isOpen);
  }

  /** Wraps the rows so that their handlers wait for the gate. */
  guard(rows: readonly ApiRow[]): ApiTable {
    return handlerTable(rows.map((row) => this.#guardRow(row)));
  }

  #guardRow(row: ApiRow): ApiRow {
    return {
      ...row,
      handle: (request, context) => {
        if (this.#isOpen) return row.handle(request, context);
        return this.#opened().then(() => (this.#isOpen ? awaitable(row.handle(request, context)) : CLOSE_CONNECTION));
      },
    };
  }

  /** Resolves when the gate opens or the maximum wait has passed. */
  #opened(): Promise<void> {
    return new Promise((resolve) => {
      const go = (): void => {
        timer.cancel();
        this.#waiting.delete(go);
        resolve();
      };
      const timer = this.#timers.after(MAX_WAIT_MS, go, { unref: true });
      this.#waiting.add(go);
    });
  }
}

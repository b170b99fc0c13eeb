/**
 * Holds requests of clients until the broker is unfenced. The listeners are bound early, so that a taken port is
 * noticed before anything is written, and a port chosen by the system is known when the broker registers. A client that
 * connects in the meantime must not be told of a cluster without brokers. Since a broker may wait for its controllers
 * for long, clients are disconnected after a while: another broker may serve them.
 */
import type { ApiTable } from '../../network/server/api-table.ts';
import { type ApiRow, CLOSE_CONNECTION, handlerTable, LaterAnswer } from '../../network/server/handler.ts';
import type { Timers } from '../../runtime/runtime.ts';

/** The longest wait. A normal start takes a fraction of it. */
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

  /** For a log-in, which needs the users of the cluster. False after the longest wait. */
  passed(): boolean | Promise<boolean> {
    return this.#isOpen || this.#opened().then(() => this.#isOpen);
  }

  /** Returns the same rows, which wait for the gate. */
  guard(rows: readonly ApiRow[]): ApiTable {
    return handlerTable(rows.map((row) => this.#guardRow(row)));
  }

  #guardRow(row: ApiRow): ApiRow {
    return {
      ...row,
      handle: (request, context) => {
        if (this.#isOpen) return row.handle(request, context);
        return this.#opened().then(() => {
          const result = this.#isOpen ? row.handle(request, context) : CLOSE_CONNECTION;
          return result instanceof LaterAnswer ? result.promise() : result;
        });
      },
    };
  }

  /** Resolves when the gate is open, or after the longest wait. */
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

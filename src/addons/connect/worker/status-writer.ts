/** Publishes the states of this worker's jobs. A write that fails is repeated until a newer state replaces it. */
import { causeText } from '../../../base/logger.ts';
import { pause } from '../../../runtime/scheduling/deadline.ts';
import type { PluginContext } from '../plugin/plugin.ts';
import type { StateLog, StateRecord } from './state/state-log.ts';

const RETRY_MS = 1_000;

export class StatusWriter {
  readonly #log: StateLog;
  readonly #context: PluginContext;
  readonly #unwritten = new Map<string, StateRecord>();
  #writing: Promise<void> | undefined;
  #isClosed = false;

  constructor(log: StateLog, context: PluginContext) {
    this.#log = log;
    this.#context = context;
  }

  write(record: StateRecord): void {
    this.#unwritten.set(record[0], record);
    this.#writing ??= this.#writeAll();
  }

  /** Drops the unwritten records, which would overwrite those of a job's next owner. */
  discard(): void {
    this.#unwritten.clear();
  }

  /** Resolves when all records have been written. */
  async flush(): Promise<void> {
    await this.#writing;
  }

  close(): void {
    this.#isClosed = true;
  }

  async #writeAll(): Promise<void> {
    const { runtime, logger } = this.#context;
    let lastFailure: string | undefined;
    do {
      const records = [...this.#unwritten.values()];
      try {
        await this.#log.append(records);
        for (const record of records) if (this.#unwritten.get(record[0]) === record) this.#unwritten.delete(record[0]);
      } catch (error) {
        const failure = causeText(error);
        if (failure !== lastFailure && !this.#isClosed) logger.warn(`cannot write to the status topic: ${failure}`);
        lastFailure = failure;
        await pause(runtime, RETRY_MS, { unref: true });
      }
    } while (this.#unwritten.size > 0 && !this.#isClosed);
    this.#writing = undefined;
  }
}

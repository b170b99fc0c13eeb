/** The warnings and the snapshot progress of one attempt, without secrets and small enough for a record of the status topic. */
import { parseSnapshot } from '../../../admin/connectors/responses.ts';
import { excerpt } from '../../../base/excerpt.ts';
import type { Logger } from '../../../base/logger.ts';
import type { SnapshotProgress } from '../plugin/plugin.ts';
import type { Secrets } from './config/secrets.ts';
import type { Notices } from './task.ts';

export const MAX_TEXT_LENGTH = 2_000;
const MAX_SHOWN_WARNINGS = 20;
const MAX_WARNINGS = 10_000;

export class TaskNotices {
  readonly #secrets: Secrets;
  readonly #logger: Logger;
  readonly #onChange: () => void;
  readonly #warnings = new Map<string, string>();
  #hasOverflowed = false;
  #snapshot: SnapshotProgress | undefined;

  constructor(secrets: Secrets, logger: Logger, onChange: () => void) {
    this.#secrets = secrets;
    this.#logger = logger;
    this.#onChange = onChange;
  }

  get current(): Notices {
    const warnings = [...this.#warnings.values().take(MAX_SHOWN_WARNINGS)];
    if (this.#warnings.size > warnings.length) warnings.push("the worker's log has further warnings");
    if (this.#hasOverflowed)
      warnings.push(`warnings beyond ${MAX_WARNINGS} were dropped; restart the task to see them`);
    return { ...(warnings.length > 0 && { warnings }), ...(this.#snapshot && { snapshot: this.#snapshot }) };
  }

  setWarning(id: string, message: string | null): void {
    const previous = this.#warnings.get(id);
    const text = message == null ? undefined : this.safeText(String(message));
    if (text === previous) return;
    if (text === undefined) {
      this.#warnings.delete(id);
      this.#logger.info(`this warning no longer applies: ${previous}`);
    } else if (previous === undefined && this.#warnings.size >= MAX_WARNINGS) {
      this.#hasOverflowed = true;
    } else {
      this.#warnings.set(id, text);
      this.#logger.warn(text);
    }
    this.#onChange();
  }

  setSnapshot(progress: SnapshotProgress): void {
    this.#snapshot = parseSnapshot(progress, (text) => this.safeText(text));
    this.#onChange();
  }

  safeText(text: string): string {
    return excerpt(this.#secrets.redact(text), MAX_TEXT_LENGTH);
  }
}
